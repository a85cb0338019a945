import { systemRecord, encodeTimerCheckpoint } from '@batonmq/broker/internals';
import { allowErrorLogs } from '../../support/error-logs';
import { OneBroker, bodies, pair } from '../../support/timed-runs';

const SNAPSHOT = '/store/config/state/delayed-messages.snapshot';
const PROGRESS_TOPIC = 'rmq_sys_BATON_PROGRESS_DELAYED_MESSAGES';

/** One message is delivered, and one is waiting. */
async function halfDone(properties: string): Promise<OneBroker> {
  const one = new OneBroker(1, { messageDelayLevel: '20s', messageIndexEnable: 'false' });
  await one.start();
  await one.send('T', 'delivered', properties);
  await one.world.run(35_000);
  await one.send('T', 'waiting', properties);
  await one.world.run(100);
  return one;
}

async function expectEachOnce(one: OneBroker): Promise<void> {
  await one.start();
  await one.world.run(25_000);
  expect(bodies(one.messages('T'))).toEqual(['delivered', 'waiting']);
}

const filesOf = (one: OneBroker) => one.world.machine('broker').boot().files;

it.each([
  ['has a flipped bit', (text: string) => text.replace('{"1":1}', '{"1":3}')],
  ['is cut short', (text: string) => text.slice(0, 20)],
  ['is empty', () => ''],
])('rebuilds a snapshot that %s', async (_how, damage) => {
  const one = await halfDone(pair('DELAY', '1'));
  await one.stop();
  const files = filesOf(one);
  const text = String(files.readAll(SNAPSHOT));
  expect(damage(text)).not.toBe(text);
  files.replace(SNAPSHOT, damage(text));
  await expectEachOnce(one);
  expect(one.world.trace).toContainEqual(expect.stringContaining('snapshot discarded'));
});

it('ignores a progress record that the client of a Java master has sent', async () => {
  const one = await halfDone(pair('DELAY', '1'));
  one.broker?.store.put({ ...systemRecord(PROGRESS_TOPIC, { 1: 2 }, 0), preparedTransactionOffset: 0 });
  await one.world.run(100);
  await expectEachOnce(one);
});

it('appends nothing while there is nothing to do', async () => {
  const one = await halfDone(pair('TIMER_DELAY_SEC', '20'));
  await one.world.run(25_000);
  const end = one.broker?.store.log.maxOffset();
  await one.world.run(120_000);
  expect(one.broker?.store.log.maxOffset()).toBe(end);
});

describe("RocketMQ's files", () => {
  /** A Java broker drops our member of topics.json, and marks the lock as its own. */
  function useByJava(one: OneBroker, path: string, content: Buffer | string): void {
    const files = filesOf(one);
    const { batonSnapshot, ...topics } = JSON.parse(String(files.readAll('/store/config/topics.json'))) as Record<
      string,
      unknown
    >;
    expect(batonSnapshot).toBeDefined();
    files.replace('/store/config/topics.json', JSON.stringify(topics));
    files.replace('/store/lock', 'lock');
    files.replace(path, content);
  }

  it('have the progress after a stop, and are not read back', async () => {
    const one = await halfDone(pair('DELAY', '1'));
    await one.stop();
    const files = filesOf(one);
    expect(String(files.readAll('/store/config/delayOffset.json'))).toMatch(/"offsetTable":\s*\{\s*"?1"?:\s*1\s*\}/);
    files.replace('/store/config/delayOffset.json', '{"offsetTable":{1:2}}');
    await expectEachOnce(one);
  });

  it('are imported after a Java broker has delivered a delayed message', async () => {
    const one = await halfDone(pair('DELAY', '1'));
    await one.stop();
    useByJava(one, '/store/config/delayOffset.json', '{"offsetTable":{1:2}}');
    for (let start = 0; start < 2; start++) await one.start();
    await one.world.run(25_000);
    expect(bodies(one.messages('T'))).toEqual(['delivered']);
    expect(bodies(one.messages(PROGRESS_TOPIC)).at(-1)).toBe('{"1":2}');
  });

  it('are still imported after a start has failed on one of them', async () => {
    allowErrorLogs(/metadata file is damaged/);
    const one = await halfDone(pair('DELAY', '1'));
    await one.stop();
    useByJava(one, '/store/config/delayOffset.json', '{');
    filesOf(one).replace('/store/config/delayOffset.json.bak', '{');
    await expect(one.start()).rejects.toThrow(/delayOffset/);
    filesOf(one).replace('/store/config/delayOffset.json', '{"offsetTable":{1:2}}');
    await one.start();
    await one.world.run(25_000);
    expect(bodies(one.messages('T'))).toEqual(['delivered']);
  });

  it.each([true, false])('a delay of just the roll window is delivered once (Java took over: %s)', async (isByJava) => {
    const one = new OneBroker(1, { timerRollWindowSlot: '100', messageIndexEnable: 'false' });
    await one.start();
    await one.send('T', 'a', pair('TIMER_DELAY_SEC', '101'));
    if (isByJava) {
      // Java has not rolled it, and has passed the slot in which we would.
      await one.stop();
      await one.world.run(80_000);
      const version = { stateVersion: 0, timestamp: 0, counter: 0 };
      const check = { readTimeMs: one.wallMs, timerLogEnd: 52, position: 1, handled: 1, version };
      useByJava(one, '/store/config/timercheck', encodeTimerCheckpoint(check));
      await one.start();
    }
    await one.world.run(110_000);
    expect(bodies(one.messages('T'))).toEqual(['a']);
  });

  it('are imported after a Java broker has delivered a timer message', async () => {
    const one = await halfDone(pair('TIMER_DELAY_SEC', '20'));
    await one.stop();
    await one.world.run(60_000);
    const version = { stateVersion: 0, timestamp: 0, counter: 0 };
    const check = { readTimeMs: one.wallMs, timerLogEnd: 104, position: 2, handled: 2, version };
    useByJava(one, '/store/config/timercheck', encodeTimerCheckpoint(check));
    await one.start();
    await one.world.run(5000);
    expect(bodies(one.messages('T'))).toEqual(['delivered']);
  });
});

it('delivers the other timer messages while one is damaged, and that one after its repair', async () => {
  const one = new OneBroker(1);
  await one.start();
  await one.send('T', 'damaged', pair('TIMER_DELAY_SEC', '2'));
  await one.send('T', 'intact', pair('TIMER_DELAY_SEC', '3'));
  const { store } = one.broker!;
  const offset = store.logOffsetOf('rmq_sys_wheel_timer', 0, 0);
  const read = store.recordAtTrustedOffset.bind(store);
  const damage = jest
    .spyOn(store, 'recordAtTrustedOffset')
    .mockImplementation((at) => (at === offset ? undefined : read(at)));
  await one.world.run(100_000);
  expect(bodies(one.messages('T'))).toEqual(['intact']);
  damage.mockRestore();
  await one.world.run(130_000);
  expect(bodies(one.messages('T'))).toEqual(['intact', 'damaged']);
});
