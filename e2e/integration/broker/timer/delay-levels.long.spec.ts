import { OneBroker, bodies, runGroup, runOneBroker, verdict } from '../../support/timed-runs';
import { Group } from '../../support/replica-group';
import { seeds } from '../../support/depth';

const delaying = 'level' as const;

describe('messages delayed by a level', () => {
  it('are delivered once each by a broker that stops and starts', async () => {
    for (const seed of seeds(1, 4)) {
      const run = await runOneBroker(seed, 'stop', { delaying });
      expect([seed, verdict(run)]).toEqual([seed, { lost: [], twice: [] }]);
    }
  });

  // Offsets of delivered messages must not be on the disk before the messages are.
  it.each([
    ['kill', false],
    ['kill', true],
    ['crash', false],
    ['crash', true],
  ] as const)('are all delivered in spite of a %s (ASYNC_FLUSH: %s)', async (end, async) => {
    for (const seed of seeds(3, 6)) {
      const { lost } = verdict(await runOneBroker(seed, end, { delaying, async }));
      expect([seed, lost]).toEqual([seed, []]);
    }
  });

  it.each(['kill', 'crash'] as const)('are all delivered when masters are lost (%s)', async (end) => {
    for (const seed of seeds(1, 2)) {
      expect([seed, verdict(await runGroup(seed, end, delaying)).lost]).toEqual([seed, []]);
    }
  });
});

it('a new master does not deliver again what the previous one has just delivered', async () => {
  const group = await Group.start({ messageDelayLevel: '1s' });
  await group.send('Orders', 5, { DELAY: '1', UNIQ_KEY: 'reused' });
  await group.cluster.until('the deliveries', 5000, () => group.count('Orders') === 5);
  await group.send('Orders', 2, { DELAY: '1', UNIQ_KEY: 'reused' });
  await group.failOver();
  await group.cluster.world.run(5000);
  expect(group.count('Orders')).toBe(7);
});

it('the pending messages of a level that was removed wait as long as the highest one', async () => {
  const keys = { messageDelayLevel: '1s 20s 1h 2h' };
  const one = new OneBroker(1, keys);
  await one.start();
  await one.send('Orders', 'later', 'DELAY\u00014\u0002');
  await one.stop();
  keys.messageDelayLevel = '1s 20s';
  await one.start();
  await one.world.run(10_000);
  expect(bodies(one.messages('Orders'))).toEqual([]);
  await one.world.run(15_000);
  expect(bodies(one.messages('Orders'))).toEqual(['later']);
});

it('delayed and timer messages go to a queue that is read if their own was removed', async () => {
  const group = await Group.start({ messageDelayLevel: '5s', fileReservedTime: '72' }, { brokers: 1 });
  await group.createTopic('Orders', '', 4);
  for (const delay of [{ DELAY: '1' }, { TIMER_DELAY_SEC: '5' }]) await group.send('Orders', 1, delay, { queueId: 3 });
  await group.createTopic('Orders', '', 1);
  await group.cluster.world.run(8000);
  expect(group.count('Orders')).toBe(2);
});
