import { Group } from '../../support/replica-group';

async function start(): Promise<Group> {
  const keys = { allAckInSyncStateSet: 'true', minInSyncReplicas: '2', fileReservedTime: '72' };
  const group = await Group.start(keys, { brokers: 3, pace: 'default', network: { lossRate: 0 } });
  await group.createTopic('Orders');
  return group;
}

/** Sends for `ms`. @returns the longest time that a send took */
async function slowestSendMs(group: Group, ms: number): Promise<number> {
  const { world } = group.cluster;
  let slowestMs = 0;
  for (const endMs = world.now() + ms; world.now() < endMs; await world.run(50)) {
    const beganMs = world.now();
    await group.send('Orders');
    slowestMs = Math.max(slowestMs, world.now() - beganMs);
  }
  return slowestMs;
}

it('sends are fast again within 5 s of one slave becoming 300 ms late, and the slave returns when it is fast', async () => {
  const group = await start();
  const { cluster, master, slave } = group;
  const { syncStateSetEpoch } = cluster.groupState()!;
  cluster.world.slowLink(master.name, slave.name, 150);
  expect(await slowestSendMs(group, 5000)).toBeGreaterThan(300);
  expect(await slowestSendMs(group, 40_000)).toBeLessThan(100);
  cluster.heal();
  await slowestSendMs(group, 5000);
  expect(cluster.groupState()).toMatchObject({ syncStateSet: [1, 2, 3], syncStateSetEpoch: syncStateSetEpoch + 2 });
});

it('a late slave returns when the other slave dies', async () => {
  const group = await start();
  const { cluster, master, slave } = group;
  cluster.world.slowLink(master.name, slave.name, 150);
  await slowestSendMs(group, 5000);
  expect(cluster.groupState()?.syncStateSet).toHaveLength(2);
  cluster.brokers.find((node) => node !== master && node !== slave)?.kill();
  await cluster.world.run(1000);
  expect(await slowestSendMs(group, 10_000)).toBeGreaterThan(300);
});

it('no slave leaves if the master is late for all', async () => {
  const group = await start();
  const { cluster, master } = group;
  const before = cluster.groupState()?.syncStateSetEpoch;
  for (const node of cluster.brokers) if (node !== master) cluster.world.slowLink(master.name, node.name, 150);
  await slowestSendMs(group, 20_000);
  expect(cluster.groupState()?.syncStateSetEpoch).toBe(before);
});
