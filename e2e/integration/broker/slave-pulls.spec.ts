import { ResponseCode } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';
import { RawClient, startOrders } from '../support/raw-client';

const retryAt = (offset: number) => ({
  code: ResponseCode.PULL_RETRY_IMMEDIATELY,
  extFields: { nextBeginOffset: String(offset), suggestWhichBrokerId: '0' },
});

describe('a pull outside the log of a slave', () => {
  let cluster: SimulatedCluster;
  let master: RawClient;
  let slave: RawClient;
  beforeEach(async () => {
    cluster = await startOrders();
    master = new RawClient(cluster);
    slave = new RawClient(cluster, 'slave');
    await master.pull(0);
    await cluster.world.run(1000);
  });

  it.each([0, 5])('keeps its offset beyond a queue of %i messages; the master corrects it', async (count) => {
    for (let i = 0; i < count; i++) await master.send('order');
    await cluster.world.run(1000);
    expect(await slave.pull(100)).toMatchObject(retryAt(100));
    expect(await master.pull(100)).toMatchObject({
      code: ResponseCode.PULL_OFFSET_MOVED,
      extFields: { nextBeginOffset: String(count) },
    });
  });

  it.each(['OFFSET_TOO_SMALL', 'OFFSET_FOUND_NULL', 'MESSAGE_WAS_REMOVING'] as const)(
    'keeps its offset when the log starts later (%s)',
    async (status) => {
      for (const { core } of cluster.brokers.flatMap(({ service }) => service ?? [])) {
        const read = core.queues.read.bind(core.queues);
        jest
          .spyOn(core.queues, 'read')
          .mockImplementation((...args) => ({ ...read(...args), status, nextBeginOffset: 50 }));
      }
      expect(await slave.pull(3)).toMatchObject(retryAt(3));
    },
  );

  it('keeps its offset at a deposed master that is unaware of its successor', async () => {
    const deposed = cluster.master;
    if (deposed === undefined) throw new Error('no master');
    cluster.partition(
      [deposed.name],
      cluster.nodes.filter((node) => node !== deposed).map(({ name }) => name),
    );
    await cluster.until('another master', 10_000, () => cluster.master !== deposed);
    await master.send('order');
    expect(deposed.service?.role.isMaster).toBe(true);
    jest.spyOn(cluster, 'master', 'get').mockReturnValue(deposed);
    expect(await master.pull(1)).toMatchObject(retryAt(1));
  });

  it('is suspended briefly, so that the client does not spin', async () => {
    const begunMs = cluster.world.now();
    expect(await slave.pull(100, { sysFlag: '6', suspendTimeoutMillis: '15000' })).toMatchObject(retryAt(100));
    expect(cluster.world.now() - begunMs).toBeGreaterThanOrEqual(500);
    expect(cluster.world.now() - begunMs).toBeLessThan(1500);
  });
});
