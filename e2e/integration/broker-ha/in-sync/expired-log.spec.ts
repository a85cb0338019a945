import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../../support/error-logs';
import { settle } from '../../support/raw-client';
import { COMPACTED, Group, type BrokerNode } from '../../support/replica-group';

const logged = ({ cluster }: Group, text: string): boolean => cluster.world.trace.some((line) => line.includes(text));

/** Expires the log while one replica is down. */
async function withAbsent(role: 'master' | 'slave', keys: Record<string, string> = {}) {
  const group = await Group.start(keys);
  await group.createTopic('Prices', COMPACTED);
  for (const topic of ['Orders', 'Prices']) await group.send(topic, 2);
  await group.send('Later', 1, { TIMER_DELAY_SEC: '8' });
  await group.cluster.world.run(6000);
  const absent = group[role];
  absent.kill();
  await group.inSync(1);
  for (const topic of ['Orders', 'Prices']) await group.send(topic);
  await group.cluster.world.run(4000);
  await group.expireLog();
  return { group, absent };
}

async function expectToTakeOver(group: Group): Promise<void> {
  await group.send('Timed', 1, { TIMER_DELAY_SEC: '4' });
  await group.failOver();
  await group.cluster.world.run(6000);
  expect(['Prices', 'Timed', 'Later'].map((topic) => group.count(topic))).toEqual([3, 1, 0]);
  expect(await group.send('Orders')).toMatchObject({ queueOffset: '3' });
}

describe('a replica that was away for longer than the retention', () => {
  it.each(['slave', 'master'] as const)('starts over by itself as a former %s', async (role) => {
    const { group, absent } = await withAbsent(role);
    // Long enough for the master to prune its epochs.
    await group.cluster.world.run(11_000);
    absent.start();
    const { local, metrics, core } = absent.service!;
    const client = new RemotingClient(core.host, { local });
    const maxOffset = { code: RequestCode.GET_MAX_OFFSET, header: { topic: 'Orders', queueId: '0' } };
    await settle(
      group.cluster,
      client.invoke(local.address, maxOffset, 5000).catch(() => {}),
    );
    await expectToTakeOver(group);
    await group.cluster.world.run(100);
    // The proxy and the metrics exporter of the same process reach the new store.
    const { extFields } = await settle(group.cluster, client.invoke(local.address, maxOffset, 5000));
    expect(Number(extFields['offset'])).toBe(4);
    const series = metrics.find(({ name }) => name === 'rocketmq_messages_in_total')!.read() as Iterable<unknown>;
    expect([...series]).not.toEqual([]);
  });

  it('does not wait for the clients whose requests it forwards', async () => {
    const { group, absent } = await withAbsent('slave');
    const host = group.cluster.client('stale-route');
    const commit = {
      code: RequestCode.UPDATE_CONSUMER_OFFSET,
      header: { consumerGroup: 'billing', topic: 'Orders', queueId: '0', commitOffset: '3' },
    };
    absent.start();
    const { local, core } = absent.service!;
    // The first client is there before the slave starts over, and the second one stays.
    const near = new RemotingClient(core.host, { local });
    const far = new RemotingClient(host);
    core.host.timers.every(5, () => void near.invoke(local.address, commit, 1000).catch(() => {}));
    host.timers.every(200, () => void far.invoke(absent.address, commit, 1000).catch(() => {}));
    const startMs = host.clock.monotonicMs();
    await group.inSync(2);
    expect(host.clock.monotonicMs() - startMs).toBeLessThan(15_000);
  });

  it.each(['commitlog/0', 'compaction/', 'checkpoint', 'discarding'])(
    'finishes after a power loss while it removes %s',
    async (name) => {
      const { group, absent } = await withAbsent('slave');
      let hasCrashed = false;
      absent.onCreated(({ core }) => {
        const { files } = core.host;
        const remove = files.remove.bind(files);
        const rename = files.rename.bind(files);
        const removed = (path: string): void => {
          if (hasCrashed || !path.includes(`/store/${name}`)) return;
          const marker = `${core.config.storePathRootDir}/discarding`;
          if (path !== marker && files.stat(marker) === undefined) return;
          hasCrashed = true;
          core.host.timers.endOfTick(() => absent.crash());
        };
        files.remove = (path) => {
          remove(path);
          removed(path);
        };
        files.rename = (from, to) => {
          rename(from, to);
          if (to.includes('/discarded/')) removed(from);
        };
      });
      absent.start();
      await group.cluster.until('the power loss', 20_000, () => !absent.machine.running);
      absent.start();
      await expectToTakeOver(group);
    },
  );

  it.each([
    ['not expired', '72', {}],
    ['held', '0', { TIMER_DELAY_SEC: '600' }],
  ])(
    'keeps compacted queues and files that are %s until the disk fills up',
    async (_, fileReservedTime, properties) => {
      allowErrorLogs(/disk full/);
      const group = await Group.start({ fileReservedTime, cleanFileForciblyEnable: 'true' });
      const { cluster, master, slave } = group;
      const fillDisk = (node: BrokerNode): void => {
        const { files } = node.service!.core.host;
        const usage = files.diskUsage('/store');
        files.diskUsage = () => ({ ...usage, usedBytes: 9e9, availableBytes: 1e9 });
      };
      await group.createTopic('Prices', COMPACTED);
      await group.send('Prices');
      await group.send('Orders', 1, properties, { body: 'the only copy' });
      await group.fill();
      await cluster.world.run(6000);
      await settle(cluster, slave.stop());
      await group.inSync(1);
      fillDisk(master);
      await group.expireLog();
      slave.start();
      await group.inSync(2);
      const { files } = slave.service!.core.host;
      const backups = async (): Promise<string[]> => {
        await settle(cluster, slave.service!.store.deleteExpired());
        const parents = ['/store/commitlog/discarded', '/store/compaction/discarded'];
        return parents.flatMap((parent) => files.list(parent).map((name) => `${parent}/${name}`));
      };
      const [log, compacted] = await backups();
      expect(files.readAll(`${log}/${'0'.repeat(20)}`)?.includes('the only copy')).toBe(true);
      expect(files.list(`${compacted}/compactionLog`)).toEqual(['Prices']);
      fillDisk(slave);
      expect(await backups()).toEqual([]);
    },
  );

  it("keeps its log if the master's is from another installation with equal epochs", async () => {
    const { group, absent } = await withAbsent('slave');
    group.master.service!.core.metadata.historyId = 'other';
    absent.start();
    await group.cluster.world.run(5000);
    expect(logged(group, 'move its store directory aside')).toBe(true);
    expect(absent.service!.store.getMessages('Orders', 0, 0, 32, 1 << 20).count).toBe(2);
  });
});

it.each([false, true])('a copying replica joins although the log expires; full disk: %s', async (isFull) => {
  const group = await Group.start({ haFlowControlEnable: 'true', maxHaTransferByteInSecond: '20000' });
  const { cluster, slave, store } = group;
  for (let i = 0; i < 4; i++) await group.fill();
  await cluster.world.run(6000);
  await group.replaceDisk();
  await cluster.until('the copy begins', 10_000, () => slave.service!.store.log.maxOffset() > 0);
  const { files } = group.master.service!.core.host;
  const usage = files.diskUsage('/store');
  if (isFull) files.diskUsage = () => ({ ...usage, usedBytes: 9e9, availableBytes: 1e9 });
  await settle(cluster, store.deleteExpired());
  await group.send('Orders');
  await group.inSync(2);
  expect([store.status().heldFilesDeleted > 0, logged(group, 'copying again')]).toEqual([isFull, isFull]);
});
