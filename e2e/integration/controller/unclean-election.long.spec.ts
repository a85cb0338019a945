import { Admin } from '@batonmq/admin';
import { allowErrorLogs } from '../support/error-logs';
import { Group, removeFiles, type BrokerNode } from '../support/replica-group';
import { settle } from '../support/traffic';

describe.each(['true', 'false'])('enableElectUncleanMaster, with allAckInSyncStateSet=%s', (allAckInSyncStateSet) => {
  let group: Group;
  /** It has six messages, and is the only member. */
  let complete: BrokerNode;
  /** It has three. */
  let lagging: BrokerNode;
  let completeEnd: number;

  beforeEach(async () => {
    const options = { pace: 'default', controllerProperties: { enableElectUncleanMaster: 'true' } } as const;
    group = await Group.start({ fileReservedTime: '72', allAckInSyncStateSet }, options);
    complete = group.master;
    lagging = group.slave;
    await group.send('Orders', 3);
    await group.cluster.world.run(1000);
    await settle(group.cluster, lagging.stop());
    await group.send('Orders', 3);
    completeEnd = group.store.log.maxOffset();
    await settle(group.cluster, complete.stop());
    await group.cluster.world.run(15_000);
  });

  async function electLagging(): Promise<void> {
    lagging.start();
    await group.cluster.until('an unclean election', 11_000, () => group.cluster.master === lagging);
  }

  it('waits for a replica that is restarting too', async () => {
    lagging.start();
    await group.cluster.world.run(8000);
    complete.start();
    await group.inSync(2);
    expect(group.count('Orders')).toBe(6);
  });

  it('lets a replica that returns later back up its tail and rejoin', async () => {
    await electLagging();
    await group.send('Orders');
    complete.start();
    await group.inSync(2);
    expect(group.count('Orders')).toBe(4);
    expect(complete.service!.core.host.files.list('/store/cut-tail')).toHaveLength(1);
  });

  it('truncates nothing while the backup fails', async () => {
    allowErrorLogs(/simulated/);
    await electLagging();
    complete.machine.disk.failWrites('DISK_FULL', (path) => path.includes('cut-tail'));
    complete.start();
    await group.cluster.world.run(10_000);
    expect(complete.service!.store.log.maxOffset()).toBe(completeEnd);
    complete.machine.disk.heal();
    await group.inSync(2);
    expect(complete.service!.core.host.files.list('/store/cut-tail')).toHaveLength(1);
  });

  it('truncates nothing for an emptied store', async () => {
    removeFiles(lagging, '/store', (name) => name !== 'brokerIdentity');
    await electLagging();
    await group.send('Other');
    complete.start();
    await group.cluster.world.run(15_000);
    expect(complete.service!.store.log.maxOffset()).toBe(completeEnd);
    expect(complete.service!.core.topics.get('Orders')).toBeDefined();
  });

  it('previews no loss in bytes for a longer log that has diverged', async () => {
    const { cluster } = group;
    await electLagging();
    await group.send('Orders');
    cluster.partition([complete.name], [lagging.name]);
    complete.start();
    await cluster.world.run(3000);
    const admin = new Admin({
      host: cluster.client('admin'),
      nameServers: cluster.namesrvAddress,
      controllers: cluster.controllerAddress,
    });
    const { candidates } = await settle(cluster, admin.electionImpact('broker-a'));
    const diverged = candidates.find(({ address }) => address === complete.address);
    expect([diverged?.maxOffset, diverged?.lostBytes]).toEqual([completeEnd, undefined]);
  });
});
