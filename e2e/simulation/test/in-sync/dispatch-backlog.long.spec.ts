import type { Broker } from '@batonmq/broker';
import { Group, type BrokerNode } from './group';

const MIB = 1 << 20;

async function start(): Promise<Group> {
  const files = { mappedFileSizeCommitLog: `${8 * MIB}`, maxMessageSize: `${2 * MIB}`, fileReservedTime: '72' };
  const group = await Group.start(files, { pace: 'default' });
  await group.createTopic('Orders');
  return group;
}

/** Dispatch takes no virtual time, so it is suspended instead, also in later processes. @returns a function that resumes it */
function suspendDispatch(node: BrokerNode): () => void {
  let isSuspended = true;
  const suspend = ({ store }: Broker): void => {
    const service = store['dispatchService'] as { run(): void };
    const run = service.run.bind(service);
    service.run = () => isSuspended || run();
  };
  node.onCreated(suspend);
  if (node.service !== undefined) suspend(node.service);
  return () => void (isSuspended = false);
}

const send = (group: Group, mib: number) => group.send('Orders', mib, {}, { body: 'x'.repeat(MIB) });

const undispatchedMib = ({ service }: BrokerNode): number =>
  (service!.store.log.maxOffset() - service!.store.dispatchedOffset()) / MIB;

it.each(['restart', 'pause'])(
  'a replica that copies a backlog after a %s joins once it is dispatched',
  async (fault) => {
    const group = await start();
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
