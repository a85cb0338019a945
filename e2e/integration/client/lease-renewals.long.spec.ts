import { abortCodeOf } from '../support/client-fixture';
import { workerFixture } from './worker-fixture';

const DEFAULTS = {
  brokers: 2,
  pace: 'default',
  brokerProperties: { allAckInSyncStateSet: undefined, flushDiskType: undefined, haMaxTimeSlaveNotCatchup: undefined },
} as const;

/** Ten jobs of 25 s, whose renewals are spread over time. */
async function withLongJobs(count = 10) {
  const at = await workerFixture(DEFAULTS, 4);
  const codes: string[] = [];
  await at.work('one', { concurrency: 20 }, (_, { signal }) => {
    void abortCodeOf(signal).then((code) => codes.push(code));
    return at.sleep(25_000);
  });
  for (let job = 0; job < count; job++) {
    await at.send(`${job}`);
    await at.cluster.world.run(200);
  }
  await at.cluster.world.run(4500);
  return { ...at, abortCodes: codes };
}

it.each(['failover', 'reset'])('a job runs once although the response to a renewal is lost in a %s', async (fault) => {
  const { cluster, starts } = await withLongJobs(1);
  const master = cluster.master!;
  const { store } = cluster.brokers.find((node) => node !== master)!.service!;
  const renewals = () => master.service!.store.maxOffsetInQueue('rmq_sys_wheel_timer', 0);
  const before = renewals();
  await cluster.world.run(5000, () => renewals() > before);
  await cluster.world.run(1000);
  const end = master.service!.store.log.maxOffset();
  const hasRenewal = () => store.log.maxOffset() > end + 500;
  expect(await cluster.world.run(5000, hasRenewal)).toBe(true);

  if (fault === 'failover') master.kill();
  else cluster.world.machine('one').resetConnections([master.name]);
  await cluster.world.run(45_000);
  expect(starts).toEqual(['one 0 1']);
});

it('no job is disturbed by 7 s without a master', async () => {
  const { cluster, starts, abortCodes } = await withLongJobs();
  cluster.master!.machine.stall(7000);
  await cluster.world.run(45_000);
  expect([starts.length, abortCodes]).toEqual([10, []]);
});

it('the signal fires when the lease ends', async () => {
  const { cluster, abortCodes } = await withLongJobs();
  cluster.partition(['one'], ['broker-1', 'broker-2']);
  await cluster.world.run(10_001);
  expect(abortCodes).toHaveLength(10);
});
