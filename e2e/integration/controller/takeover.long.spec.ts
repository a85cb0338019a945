import { sleep } from '@batonmq/host/internals';
import { RequestCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../support/error-logs';
import { Group, type BrokerNode } from '../support/replica-group';
import { settle } from '../support/raw-client';

const DEFAULTS = { allAckInSyncStateSet: 'false', fileReservedTime: '72' };
const ALL_ACK = { ...DEFAULTS, allAckInSyncStateSet: 'true' };

async function started(keys: Record<string, string>, brokers: number): Promise<Group> {
  const group = await Group.start(keys, { brokers, pace: 'default' });
  await group.createTopic('Orders');
  await group.send('Orders', 5);
  await group.inSync(brokers);
  await group.cluster.world.run(5000);
  return group;
}

const slavesOf = (group: Group): BrokerNode[] => group.cluster.brokers.filter((node) => node !== group.master);

it('a master that was replaced while sends waited can be elected again', async () => {
  const group = await started(DEFAULTS, 2);
  const { cluster, master: former, slave: successor } = group;
  allowErrorLogs(/moved a segment past the log end/);
  former.machine.freeze(2500);
  await Promise.allSettled(Array.from({ length: 20 }, () => group.trySend('Orders', {}, { body: 'x'.repeat(1000) })));
  await cluster.until('replaced', 10_000, () => cluster.master === successor);
  await group.inSync(2);
  await cluster.world.run(5000);
  const { log } = former.service!.store;
  expect(log.confirmOffset()).toBeLessThanOrEqual(log.maxOffset());
  successor.kill();
  await cluster.until('the former master serves', 2000, () => cluster.master === former);
  await group.send('Orders');
});

type Breakage = (node: BrokerNode) => void;
const never = (): Promise<never> => new Promise(() => {});
const BREAKAGES: Record<string, Breakage> = {
  'dispatch hangs': ({ service }) => {
    service!.store.whenDispatched = never;
  },
  'a step keeps failing': ({ service }) => {
    service!.core.offsets.clampTo = () => {
      throw new Error('injected');
    };
  },
  'a step keeps failing after writes were enabled': ({ service }) => {
    service!.core.topics.enterEpoch = () => {
      throw new Error('injected');
    };
  },
};

describe.each([
  ['default settings', DEFAULTS],
  ['allAckInSyncStateSet', ALL_ACK],
])('with %s, an elected broker', (_name, keys) => {
  /** Kills the master, and waits until the successor has given way to the third replica. */
  async function failOverTwice(breakage: Breakage, elected = (_group: Group, _broken: BrokerNode): void => {}) {
    const group = await started(keys, 3);
    const { cluster, master } = group;
    const [broken, healthy] = slavesOf(group) as [BrokerNode, BrokerNode];
    allowErrorLogs(/role change failed; retrying.*injected/);
    // The broken replica has the longer log, so it is elected first and must later truncate.
    cluster.world.partition([master.name], [healthy.name]);
    const end = master.service!.store.log.maxOffset();
    const pending = group.trySend('Orders', {});
    cluster.world.after(100, () => master.kill());
    broken.service!.core.host.timers.after(99, () => {
      broken.service!.replication!['parts'].session.heartbeat();
      breakage(broken);
    });
    await pending.catch(() => {});
    await cluster.until(
      'elected',
      2000,
      () => cluster.groupState()?.masterBrokerId === broken.service!.core.role.replicaId,
    );
    expect(broken.service!.store.log.maxOffset()).toBeGreaterThan(end);
    elected(group, broken);
    await cluster.until('the other replica serves', 8000, () => cluster.master === healthy);
    return { group, broken };
  }

  it.each(Object.entries(BREAKAGES))('gives way to another if %s, and follows it', async (_what, breakage) => {
    const { group } = await failOverTwice(breakage);
    await group.inSync(2);
    await group.send('Orders');
    expect(group.count('Orders')).toBe(6);
  });

  it('follows its successor also if it restarts first', async () => {
    const { group, broken } = await failOverTwice(BREAKAGES['a step keeps failing']!, (one, node) =>
      one.cluster.world.partition(
        [node.name],
        one.cluster.brokers.filter((other) => other !== node).map(({ name }) => name),
      ),
    );
    await settle(group.cluster, broken.stop());
    broken.start();
    group.cluster.world.heal();
    await group.inSync(2);
  });

  it('keeps its election while a long catch-up makes progress', async () => {
    const group = await started(keys, 3);
    const { cluster } = group;
    for (const { service } of slavesOf(group)) {
      const { store, core } = service!;
      const { clock, timers } = core.host;
      const startMs = clock.monotonicMs();
      const end = store.log.dispatchedOffset();
      store.log.dispatchedOffset = () => Math.min(end, Math.floor((clock.monotonicMs() - startMs) / 1000));
      store.whenDispatched = () => sleep(timers, 60_000);
    }
    const { masterEpoch } = cluster.groupState()!;
    group.master.kill();
    await cluster.until('a master serves', 70_000, () => cluster.master !== undefined);
    expect(cluster.groupState()!.masterEpoch).toBe(masterEpoch + 1);
  });
});

it('the only candidate is given more time after each attempt', async () => {
  const group = await started(DEFAULTS, 2);
  const { store, core } = group.slave.service!;
  store.whenDispatched = () => sleep(core.host.timers, 12_000);
  group.master.kill();
  await group.cluster.until('a master serves', 30_000, () => group.cluster.master !== undefined);
  expect(group.count('Orders')).toBe(5);
});

describe.each([
  ['default settings', DEFAULTS],
  ['no watchdog', { ...DEFAULTS, controllerHeartBeatTimeoutMills: '10000' }],
  ['inSyncReplicas=2', { ...DEFAULTS, inSyncReplicas: '2' }],
  ['allAckInSyncStateSet', ALL_ACK],
])('with %s', (_name, keys) => {
  it('sends continue without a controller', async () => {
    const group = await started(keys, 3);
    const { cluster, master } = group;
    for (const controller of cluster.controllers) controller.kill();
    for (let second = 0; second < 30; second++) {
      await cluster.world.run(1000);
      await group.send('Orders');
    }
    expect([cluster.master, group.count('Orders')]).toEqual([master, 35]);
  });

  it('a master that keeps one of two slaves but no controller acknowledges nothing, and shows nothing new', async () => {
    const group = await started({ ...keys, haContinueWhenCutOff: 'false' }, 3);
    const { cluster, master } = group;
    const [kept, other] = slavesOf(group) as [BrokerNode, BrokerNode];
    const rest = [other, ...cluster.controllers].map(({ name }) => name);
    cluster.world.partition([master.name, kept.name], rest);
    // One of three is too few for an election with inSyncReplicas=2. The master cannot know that.
    const isReplaced = !('inSyncReplicas' in keys);
    if (!isReplaced) allowErrorLogs(/could not be accepted/);
    expect(await cluster.world.run(20_000, () => other.service!.core.role.isMaster)).toBe(isReplaced);
    const header = { a: 'shop', b: 'Orders', c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0' };
    const send = async (): Promise<number> =>
      (await group.invoke(RequestCode.SEND_MESSAGE_V2, header, 'm', master.address)).code;
    for (let attempt = 0; attempt < 6; attempt++) expect(await send()).not.toBe(0);
    expect(master.service!.store.maxOffsetInQueue('Orders', 0)).toBe(5);
    // By now it rejects sends instead of storing them.
    const end = master.service!.store.log.maxOffset();
    await send();
    expect(master.service!.store.log.maxOffset()).toBe(end);
  });
});

it('a sole member continues without a controller', async () => {
  const group = await started(DEFAULTS, 1);
  for (const controller of group.cluster.controllers) controller.kill();
  await group.cluster.world.run(30_000);
  await group.send('Orders');
});
