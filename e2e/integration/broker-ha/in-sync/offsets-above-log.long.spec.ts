import { RequestCode } from '@batonmq/remoting';
import { RawClient, settle } from '../../support/raw-client';
import { Group, type BrokerNode } from '../../support/replica-group';

const QUEUE = { topic: 'Orders', consumerGroup: 'billing', queueId: '0' };

/** RocketMQ's default acknowledgement rule, and five messages on every replica. */
async function start(brokers: number): Promise<Group> {
  const keys = { allAckInSyncStateSet: 'false', fileReservedTime: '72' };
  // Of two equal slaves, the first is elected.
  const brokerPropertiesAt = (address: string) => ({ brokerElectionPriority: address.split('.').at(-1) as string });
  const group = await Group.start(keys, { brokers, pace: 'default', brokerPropertiesAt });
  await group.createTopic('Orders');
  await group.send('Orders', 5);
  await new RawClient(group.cluster).pull(0);
  await group.cluster.world.run(6000);
  return group;
}

async function commit(group: Group, offset: number): Promise<void> {
  const response = await group.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, { ...QUEUE, commitOffset: `${offset}` });
  expect(response.code).toBe(0);
}

const offsetAt = ({ service }: BrokerNode): number | undefined => service?.core.offsets.query('Orders', 'billing', 0);
const endAt = ({ service }: BrokerNode): number | undefined => service?.store.maxOffsetInQueue('Orders', 0);

function save({ cluster }: Group, { service }: BrokerNode): Promise<void> {
  return settle(
    cluster,
    service!.core.checkpointer.save().then(() => service!.core.tables.synced()),
  );
}

async function replaceMaster({ cluster, master }: Group): Promise<void> {
  master.kill();
  cluster.heal();
  await cluster.until('another master', 60_000, () => cluster.master !== undefined);
}

/** Adds 20 messages, and restarts `node` as soon as it has them: before the periodic save of its offsets. */
async function refillAndRestart(group: Group, node: BrokerNode): Promise<void> {
  const { cluster } = group;
  await group.send('Orders', 20);
  await cluster.until('it has the new messages', 10_000, () => endAt(node) === 25);
  await settle(cluster, node.service!.store.log.sync());
  node.crash();
  node.start();
  await cluster.until('it has loaded its offsets', 10_000, () => offsetAt(node) !== undefined);
}

describe('offset-above-log: no stored offset skips the messages of a later master', () => {
  it('on a former master that is truncated', async () => {
    const group = await start(2);
    const { cluster, master: old, slave } = group;
    cluster.partition([old.name], [slave.name]);
    await group.send('Orders', 10);
    await commit(group, 15);
    await save(group, old);
    await replaceMaster(group);
    old.start();
    await group.inSync(2);
    await refillAndRestart(group, old);
    expect(offsetAt(old)).toBe(5);
  });

  it('on a slave that copied the offset, but not the messages', async () => {
    const group = await start(3);
    const { cluster, master } = group;
    const [successor, holder] = cluster.brokers.filter((node) => node !== master) as [BrokerNode, BrokerNode];
    cluster.partition([successor.name], [master.name]);
    // For the slaves, this is the same as ten more messages that neither has received.
    await commit(group, 15);
    await cluster.until('one slave has the offset', 5000, () => offsetAt(holder) === 15);
    await save(group, holder);
    await replaceMaster(group);
    expect(cluster.master?.name).toBe(successor.name);
    await group.inSync(2);
    await refillAndRestart(group, holder);
    expect(offsetAt(holder)).toBe(5);
  });

  it('on a new master that crashes', async () => {
    const group = await start(2);
    const { cluster, slave } = group;
    await commit(group, 15);
    await cluster.until('the slave has the offset', 5000, () => offsetAt(slave) === 15);
    await save(group, slave);
    await replaceMaster(group);
    await refillAndRestart(group, slave);
    expect(offsetAt(slave)).toBe(5);
  });
});

it('a lagging slave gets its lowered offset back from the next master before it joins', async () => {
  const group = await start(3);
  const { cluster, master } = group;
  const [successor, lagging] = cluster.brokers.filter((node) => node !== master) as [BrokerNode, BrokerNode];
  await commit(group, 15);
  await cluster.until('it has the offset', 5000, () => offsetAt(lagging) === 15);
  cluster.partition([lagging.name], [master.name]);
  await group.send('Orders', 10);
  await cluster.world.run(3000);
  await replaceMaster(group);
  expect([cluster.master === successor, endAt(lagging)]).toEqual([true, 5]);
  await group.inSync(2);
  await settle(cluster, lagging.service!.store.log.sync());
  lagging.crash();
  lagging.start();
  await cluster.until('it has loaded its offsets', 10_000, () => offsetAt(lagging) !== undefined);
  expect(offsetAt(lagging)).toBe(15);
});
