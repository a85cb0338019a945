import { RequestCode } from '@batonmq/remoting';
import { Group, type BrokerNode } from '../support/replica-group';

describe.each(['10000', '30000'])('with one copy and controllerHeartBeatTimeoutMills=%s', (timeoutMs) => {
  const keys = { allAckInSyncStateSet: 'false', controllerHeartBeatTimeoutMills: timeoutMs };
  const start = () => Group.start(keys, { controllers: 3, pace: 'default', network: { lossRate: 0 } });

  it.each([
    ['the close of its connection to the controller', 0],
    ['the close of its connection to the successor', 0],
    ['neither', 1000],
  ])('a replaced master that sees %s acknowledges nothing after %i ms', async (seen, windowMs) => {
    const group = await start();
    await group.send('Orders');
    const { cluster, master, slave } = group;
    const controllers = cluster.controllers.map(({ name }) => name);
    cluster.partition([master.name], seen.endsWith('successor') ? controllers : [...controllers, slave.name]);
    for (const { machine } of cluster.controllers) machine.resetConnections([master.name]);
    if (seen.endsWith('controller')) master.machine.resetConnections(controllers);
    await cluster.until('the successor serves', 200, () => cluster.master === slave);
    await cluster.world.run(windowMs);
    expect(await group.trySend('Orders', {}, { address: master.address })).toMatchObject({ code: 12 });
  });

  it('a master serves without controllers while its members run', async () => {
    const group = await start();
    for (const node of group.cluster.controllers) node.kill();
    await group.send('Orders', 3);
    await group.cluster.world.run(40_000);
    group.slave.start();
    await group.send('Orders', 3);
  });

  it('the death of a slave delays a send only by a poll', async () => {
    const group = await start();
    await group.send('Orders');
    const { world } = group.cluster;
    const startMs = world.now();
    group.slave.kill();
    await group.send('Orders', 5);
    expect(world.now() - startMs).toBeLessThan(100);
  });
});

describe.each([3000, 10_000])('with a heartbeat timeout of %i ms, the master keeps its role', (timeoutMs) => {
  it.each(['paused', 'down'])('while the only controller is %s for about that long', async (how) => {
    const { cluster } = await Group.start({ controllerHeartBeatTimeoutMills: String(timeoutMs) }, { pace: 'default' });
    const controller = cluster.controllers[0]!;
    for (let ms = timeoutMs - 1000; ms < timeoutMs + 3500; ms += 330) {
      if (how === 'paused') controller.machine.freeze(ms);
      else controller.kill();
      await cluster.world.run(ms);
      if (how === 'down') controller.start();
      await cluster.world.run(6000);
    }
    expect(cluster.groupState()?.masterEpoch).toBe(1);
  });
});

// Regression: the notification stalled the connection on which the controller probes a new member (seed 122000238).
it('a slave that a role notification did not reach rejoins soon after a long partition', async () => {
  const group = await Group.start({}, { brokers: 3, pace: 'default', network: { maxBackoffMs: 120_000 } });
  const { cluster, master, slave } = group;
  const [cutOff] = cluster.brokers.filter((node) => node !== master && node !== slave) as [BrokerNode];
  const others = cluster.nodes.filter((node) => node !== cutOff).map(({ name }) => name);

  // The controller has just probed this slave, so it keeps their connection for the notification.
  cluster.partition([cutOff.name], others);
  const brokerId = String(cluster.brokerIdOf(slave.name));
  const designation = { clusterName: 'DefaultCluster', brokerName: 'broker-a', brokerId, designateElect: 'true' };
  await group.invoke(RequestCode.CONTROLLER_ELECT_MASTER, designation, '', cluster.controllerAddress);
  await cluster.world.run(60_000);
  cluster.heal();

  await cluster.until('the slave is in sync', 10_000, () => cluster.groupState()?.syncStateSet.length === 3);
});
