import { Group, type BrokerNode } from '../support/replica-group';
import { settle } from '../support/traffic';

describe.each<Record<string, string>>([
  { allAckInSyncStateSet: 'true' },
  { allAckInSyncStateSet: 'false' },
  { allAckInSyncStateSet: 'false', inSyncReplicas: '2' },
])('%j', (keys) => {
  let group: Group;
  beforeEach(async () => {
    group = await Group.start({ fileReservedTime: '72', ...keys }, { brokers: 3, pace: 'default' });
    await group.send('Orders', 3);
  });

  /** The slave that an election prefers, and the other one. */
  function slaves(): [BrokerNode, BrokerNode] {
    const { cluster, master } = group;
    const idOf = ({ name }: BrokerNode): number => cluster.brokerIdOf(name)!;
    return cluster.brokers.filter((node) => node !== master).sort((a, b) => idOf(a) - idOf(b)) as [
      BrokerNode,
      BrokerNode,
    ];
  }

  it.each(['at once', 'provisional', 'accepted', 'serving'])(
    'the replica that stays becomes master if the successor is stopped too: %s',
    async (when) => {
      const { cluster, master } = group;
      const [successor, staying] = slaves();
      const stopped = master.stop();
      await cluster.until(when, 5000, () => {
        const { masterEpoch, phase } = cluster.controllers[0]!.service!.groups.get('broker-a')!;
        return when === 'at once' || (masterEpoch > 1 && phase.kind === when);
      });
      await settle(cluster, Promise.all([stopped, successor.stop()]));
      await cluster.until('a master', 1000, () => cluster.master === staying);
      expect(group.count('Orders')).toBe(3);
    },
  );

  it('the role reaches the healthy slave if the preferred one has just lost power', async () => {
    const { cluster, master } = group;
    const [preferred, healthy] = slaves();
    await cluster.world.run(1000);
    preferred.crash({ silent: true });
    await settle(cluster, master.stop());
    await cluster.until('a master', 1000, () => cluster.master === healthy);
  });

  it.each(['with', 'without'])('a whole group stops within 5 s, %s its controller', async (how) => {
    const { cluster } = group;
    if (how === 'without') cluster.controllers[0]!.kill();
    const startMs = cluster.world.now();
    await settle(cluster, Promise.all(cluster.brokers.map((node) => node.stop())));
    expect(cluster.world.now() - startMs).toBeLessThan(5000);
  });
});

it('a master without other replicas stops at once', async () => {
  const { cluster, master } = await Group.start({}, { brokers: 1, pace: 'default' });
  const startMs = cluster.world.now();
  await settle(cluster, master.stop());
  expect(cluster.world.now() - startMs).toBeLessThan(500);
});
