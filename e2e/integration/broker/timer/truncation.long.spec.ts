import { RequestCode } from '@batonmq/remoting';
import { OneBroker, bodies, pair } from '../../support/timed-runs';

afterEach(() => jest.restoreAllMocks());

const logOf = (one: OneBroker) => one.broker!.store.log;

/** A restarted broker whose saved progress covers three messages from `offset` on. */
async function withProgress(properties: string): Promise<{ one: OneBroker; offset: number }> {
  const one = new OneBroker(1);
  await one.start();
  await one.send('T', 'kept', '');
  const offset = logOf(one).maxOffset();
  for (let i = 0; i < 3; i++) await one.send('T', 'lost', properties);
  await one.world.run(16_000);
  one.kill();
  await one.start();
  return { one, offset };
}

describe.each([
  ['timer', pair('TIMER_DELAY_SEC', '3600'), pair('TIMER_DELAY_SEC', '5')],
  ['delayed', pair('DELAY', '2'), pair('DELAY', '2')],
])('%s messages at the queue offsets of lost ones', (_kind, lost, later) => {
  async function expectDeliveryAfterKill(one: OneBroker): Promise<void> {
    await one.world.run(5);
    for (const body of ['a', 'b', 'c']) await one.send('T', body, later);
    one.kill();
    await one.start();
    await one.world.run(10_000);
    expect(bodies(one.messages('T'))).toEqual(['kept', 'a', 'b', 'c']);
    await one.stop();
  }

  it('are delivered if the broker is killed just after a truncation', async () => {
    const { one, offset } = await withProgress(lost);
    await one.wait(logOf(one).truncate(offset));
    await expectDeliveryAfterKill(one);
  });

  it('are delivered if the broker is killed just after recovery has shortened the log', async () => {
    const { one, offset } = await withProgress(lost);
    const end = logOf(one).maxOffset();
    one.kill();
    const { files } = one.world.machine('broker').boot();
    // With these, the zeros would be damage, which is kept.
    files.remove('/store/checkpoint');
    files.removeTree('/store/checksums');
    const file = files.open(`/store/commitlog/${'0'.repeat(20)}`, 'create');
    file.writeSync(Buffer.alloc(end - offset), 0, end - offset, offset);
    file.close();
    one.kill();
    await one.start();
    await expectDeliveryAfterKill(one);
  });
});

it('keeps the log if a snapshot that reflects it cannot be removed', async () => {
  const { one, offset } = await withProgress(pair('TIMER_DELAY_SEC', '3600'));
  const end = logOf(one).maxOffset();
  jest.spyOn(one.broker!.core.host.files, 'remove').mockImplementationOnce(() => {
    throw new Error('no space');
  });
  await expect(one.wait(logOf(one).truncate(offset))).rejects.toThrow('no space');
  expect(logOf(one).maxOffset()).toBe(end);
  await one.stop();
});

it('discards a saved lock table before the records that it reflects are truncated', async () => {
  const one = new OneBroker(1);
  await one.start();
  await one.send('T', 'kept', '');
  const offset = logOf(one).maxOffset();
  const lock = { consumerGroup: 'g', clientId: 'c', mqSet: [{ topic: 'T', brokerName: 'broker-a', queueId: 0 }] };
  await one.invoke(RequestCode.LOCK_BATCH_MQ, {}, Buffer.from(JSON.stringify(lock)));
  await one.world.run(21_000);
  const saved = () => one.broker!.core.host.files.stat('/store/config/state/queue-locks.snapshot');
  expect(saved()).toBeDefined();
  await one.wait(logOf(one).truncate(offset));
  expect(saved()).toBeUndefined();
  await one.stop();
});
