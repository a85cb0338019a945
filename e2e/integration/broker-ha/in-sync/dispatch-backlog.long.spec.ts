import type { Broker } from '@batonmq/broker';
import { pair } from '@batonmq/message';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../../support/error-logs';
import { settle } from '../../support/raw-client';
import { COMPACTED, Group, type BrokerNode } from '../../support/replica-group';

const MIB = 1 << 20;

async function start(keys: Record<string, string> = {}): Promise<Group> {
  const files = { mappedFileSizeCommitLog: `${8 * MIB}`, maxMessageSize: `${2 * MIB}`, fileReservedTime: '72' };
  const group = await Group.start({ ...files, ...keys }, { pace: 'default' });
  await group.createTopic('Orders');
  return group;
}

/**
 * Dispatch takes no virtual time, so it is suspended instead, also in later processes.
 * @returns a function that resumes it
 */
function suspendDispatch(node: BrokerNode): () => void {
  let isSuspended = true;
  const suspend = ({ store }: Broker): void => {
    const service = store['services'].dispatchService as { run(): void };
    const run = service.run.bind(service);
    service.run = () => isSuspended || run();
  };
  node.onCreated(suspend);
  if (node.service !== undefined) suspend(node.service);
  return () => {
    isSuspended = false;
  };
}

const send = (group: Group, mib: number) => group.send('Orders', mib, {}, { body: 'x'.repeat(MIB) });

const undispatchedMib = ({ service }: BrokerNode): number =>
  (service!.store.log.maxOffset() - service!.store.dispatchedOffset()) / MIB;

it.each(['restart', 'pause'])(
  'a replica that copies a backlog after a %s joins once it is dispatched',
  async (fault) => {
    const group = await start({ haMaxTimeSlaveNotCatchup: '2000' });
    const { cluster, master, slave } = group;
    if (fault === 'restart') slave.kill();
    else cluster.partition([master.name], [slave.name]);
    await send(group, 90);
    await group.inSync(1);
    const resume = suspendDispatch(slave);
    if (fault === 'restart') slave.start();
    else cluster.heal();
    expect(await cluster.world.run(10_000, () => cluster.groupState()?.syncStateSet.length === 2)).toBe(false);
    expect(slave.service!.store.log.maxOffset()).toBe(group.store.log.maxOffset());
    expect(slave.service!.core.admission.missing()).toContain('dispatch');
    resume();
    await group.inSync(2);
    expect(undispatchedMib(slave)).toBeLessThan(17);
  },
);

it('a new replica does not join on the strength of having dispatched its empty log', async () => {
  const group = await start();
  const { cluster, slave } = group;
  await send(group, 30);
  const resume = suspendDispatch(slave);
  await group.replaceDisk();
  expect(await cluster.world.run(5000, () => cluster.groupState()?.syncStateSet.length === 2)).toBe(false);
  expect(slave.service!.core.admission.missing()).toEqual(['dispatch']);
  resume();
  await group.inSync(2);
});

describe('a replica joins once its derived state has caught up', () => {
  /**
   * Each read of the topic returns one message and takes `readMs`, also in later processes.
   * @returns the last offset read
   */
  function slowReads(node: BrokerNode, topic: string, readMs: number): () => number {
    let position = -1;
    node.onCreated(({ store }) => {
      const scan = store.scan.bind(store);
      store.scan = (name, queueId, offset, count, ...rest) => {
        if (name !== topic) return scan(name, queueId, offset, count, ...rest);
        position = offset;
        node.machine.freeze(readMs);
        return scan(name, queueId, offset, 1, ...rest);
      };
    });
    return () => position;
  }

  async function restartWithout(group: Group, node: BrokerNode, paths: readonly string[]): Promise<void> {
    await group.cluster.world.run(2000);
    node.kill();
    await group.inSync(1);
    const { files } = node.machine.boot();
    for (const path of paths) files.removeTree(`/store/${path}`);
    node.start();
    await group.inSync(2);
  }

  it('compacted queues', async () => {
    const group = await start();
    const { slave } = group;
    await group.createTopic('Prices', COMPACTED);
    await group.send('Prices', 800);
    const position = slowReads(slave, 'Prices', 10);
    await restartWithout(group, slave, ['compaction']);
    expect(position()).toBe(799);
  });

  /** Reads of timer messages return nothing, also in later processes. @returns a function that resumes them */
  function stallTimerReads(node: BrokerNode): () => void {
    allowErrorLogs(/rmq_sys_wheel_timer is damaged/);
    let isStalled = true;
    const stall = ({ store }: Broker): void => {
      const scan = store.scan.bind(store);
      store.scan = (topic, queueId, offset, ...limits) => {
        const found = scan(topic, queueId, offset, ...limits);
        return isStalled && topic === 'rmq_sys_wheel_timer'
          ? { ...found, chunks: [], count: 0, nextBeginOffset: offset }
          : found;
      };
    };
    node.onCreated(stall);
    stall(node.service!);
    return () => {
      isStalled = false;
    };
  }

  /** Sends 100 messages at a time, so that they share their writes and their replication. */
  async function sendTimerBacklog({ cluster, master }: Group): Promise<void> {
    const client = new RemotingClient(cluster.client('producer'));
    const sendTimer = async (key: string): Promise<number> => {
      const i = pair('UNIQ_KEY', key) + pair('KEYS', key) + pair('TIMER_DELAY_SEC', '3600');
      const header = { a: 'shop', b: 'Orders', c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0', i };
      const request = { code: RequestCode.SEND_MESSAGE_V2, header, body: Buffer.from('m') };
      return (await client.invoke(master.address, request, 10_000)).code;
    };
    for (let sent = 0; sent <= 10_000; sent += 100) {
      const sends = Array.from({ length: 100 }, (_, index) => sendTimer(`timer-${sent + index}`));
      const codes = await settle(cluster, Promise.all(sends));
      expect(new Set(codes)).toEqual(new Set([0]));
    }
  }

  async function expectToJoinAfter(resume: () => void, group: Group, node: BrokerNode): Promise<void> {
    const { cluster } = group;
    expect(await cluster.world.run(10_000, () => cluster.groupState()?.syncStateSet.length === 2)).toBe(false);
    expect(node.service!.core.admission.missing()).toEqual([expect.stringMatching(/^timer/)]);
    resume();
    await group.inSync(2);
  }

  it('timer wheel', async () => {
    const group = await start();
    const { cluster, slave } = group;
    const resume = stallTimerReads(slave);
    await sendTimerBacklog(group);
    await cluster.world.run(4000);
    slave.kill();
    await group.inSync(1);
    slave.start();
    await expectToJoinAfter(resume, group, slave);
  });

  it('timer wheel, which a truncation has invalidated', async () => {
    const group = await start({ allAckInSyncStateSet: 'false' });
    const { cluster, master, slave } = group;
    await sendTimerBacklog(group);
    await cluster.world.run(6000);
    cluster.world.partition([master.name], [slave.name, cluster.controllers[0]!.name]);
    await group.send('Orders', 1, { TIMER_DELAY_SEC: '3600' });
    await cluster.world.run(16_000);
    const resume = stallTimerReads(master);
    cluster.heal();
    await expectToJoinAfter(resume, group, master);
  });
});

it('a member stays in the SyncStateSet while its dispatch lags', async () => {
  const group = await start();
  const { cluster, slave } = group;
  const before = cluster.groupState()?.syncStateSetEpoch;
  suspendDispatch(slave);
  await send(group, 30);
  await cluster.world.run(3000);
  expect(undispatchedMib(slave)).toBeGreaterThan(20);
  expect(cluster.groupState()?.syncStateSetEpoch).toBe(before);
});
