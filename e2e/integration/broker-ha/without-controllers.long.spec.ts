import { RequestCode } from '@batonmq/remoting';
import { Group } from '../support/replica-group';

const DEFAULTS = { allAckInSyncStateSet: 'false' };
const ALL_ACK = { allAckInSyncStateSet: 'true' };

async function started(keys: Record<string, string>, controllers = 1) {
  const group = await Group.start(
    { fileReservedTime: '72', ...keys },
    { controllers, pace: 'default', network: { lossRate: 0 } },
  );
  const { cluster, master, slave } = group;
  await group.createTopic('Orders');
  await group.send('Orders');
  await cluster.world.run(3000);
  /** The ids under which the name server lists the master. */
  const routedIds = async (): Promise<string[]> => {
    const { body } = await group.invoke(
      RequestCode.GET_ROUTEINFO_BY_TOPIC,
      { topic: 'Orders' },
      '',
      cluster.namesrvAddress,
    );
    return [...String(body).matchAll(/"?(\d+)"?:"([\d.:]+)"/g)]
      .filter((match) => match[2] === master.address)
      .map((match) => match[1]!);
  };
  const stopControllers = (): void => cluster.controllers.forEach((node) => node.kill());
  return { group, cluster, world: cluster.world, master, slave, routedIds, stopControllers };
}

describe('a slave that restarts while no controller runs', () => {
  it.each([
    ['allAckInSyncStateSet', { ...ALL_ACK, minInSyncReplicas: '2' }, 1],
    ['default settings and three controllers', DEFAULTS, 3],
  ])('follows its last master, with %s', async (_name, keys, controllers) => {
    const { group, cluster, world, slave, stopControllers } = await started(keys, controllers);
    stopControllers();
    await world.run(15_000);
    slave.start();
    await group.send('Orders', 3);
    expect(slave.service!.store.log.maxOffset()).toBe(group.store.log.maxOffset());
    for (const node of cluster.controllers) node.start();
    await group.inSync(2);
  });

  it('does not follow a master that it knows to be replaced', async () => {
    const { cluster, world, master, slave, stopControllers } = await started(ALL_ACK);
    world.partition([master.name], [cluster.controllers[0]!.name]);
    await cluster.until('an election', 5000, () => slave.service!.core.role.isMaster);
    stopControllers();
    slave.crash();
    slave.start();
    await world.run(10_000);
    expect([master.service!.core.role.isMaster, slave.service!.core.role.current]).toEqual([true, 'none']);
  });
});

describe('a master that reaches neither a controller nor its slave', () => {
  it('G2: goes on serving if there is only one controller, but confirms no administrative change', async () => {
    const { group, world, slave, routedIds, stopControllers } = await started(DEFAULTS);
    stopControllers();
    slave.crash({ silent: true });
    for (let seconds = 0; seconds < 20; seconds++) {
      await world.run(1000);
      await group.send('Orders');
    }
    await expect(group.createTopic('Invoices')).rejects.toThrow();
    await group.send('Orders');
    await world.run(10);
    expect([group.count('Orders'), await routedIds()]).toEqual([22, ['0']]);
  });

  it('otherwise rejects sends, names the key, and leaves the route until it serves again', async () => {
    const { group, world, master, slave, routedIds, stopControllers } = await started(DEFAULTS, 3);
    stopControllers();
    slave.kill();
    await world.run(11_000);
    expect(await routedIds()).toEqual(['0']);
    expect((await group.trySend('Orders', {})).remark).toMatch(/haContinueWhenCutOff=true/);
    await world.run(5000);
    expect([await routedIds(), group.count('Orders')]).toEqual([[String(master.service!.core.role.replicaId)], 1]);
    expect(await group.invoke(RequestCode.GET_MAX_OFFSET, { topic: 'Orders', queueId: '0' })).toMatchObject({
      code: 0,
    });
    expect(await group.invoke(RequestCode.UPDATE_BROKER_CONFIG, {}, 'haContinueWhenCutOff=true')).toMatchObject({
      code: 0,
    });
    await world.run(500);
    await group.send('Orders');
    expect(await routedIds()).toEqual(['0']);
  });
});

it('a master that is cut off from the only controller, but reaches its successor, acknowledges nothing', async () => {
  const { group, cluster, world, master } = await started(DEFAULTS);
  world.partition([master.name], [cluster.controllers[0]!.name]);
  await world.run(1500);
  const header = { a: 'shop', b: 'Orders', c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0' };
  for (let attempt = 0; attempt < 5; attempt++) {
    expect((await group.invoke(RequestCode.SEND_MESSAGE_V2, header, 'm', master.address)).code).not.toBe(0);
  }
});

describe('the slave with the second copy', () => {
  it('stays in the SyncStateSet during a short silence, and succeeds a master that fails then', async () => {
    const { group, cluster, world, master, slave } = await started(ALL_ACK);
    world.partition([master.name], [slave.name]);
    expect((await group.trySend('Orders', {})).code).not.toBe(0);
    master.crash({ silent: true });
    await cluster.until('the slave is master', 3000, () => slave.service!.core.role.isMaster);
  });

  it('leaves after haMaxTimeSlaveNotCatchup', async () => {
    const { group, cluster, world, master, slave } = await started({ ...ALL_ACK, haMaxTimeSlaveNotCatchup: '5000' });
    world.partition([master.name], [slave.name]);
    await group.trySend('Orders', {});
    await cluster.until('the set shrinks', 2500, () => cluster.groupState()?.syncStateSet.length === 1);
    await group.send('Orders');
  });
});
