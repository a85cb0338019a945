import { RequestCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../../support/error-logs';
import { settle } from '../../support/raw-client';
import { Group, removeFiles, type BrokerNode } from '../../support/replica-group';
import { Pair } from '../classic/pair';

const logged = ({ cluster }: Group, text: string): boolean => cluster.world.trace.some((line) => line.includes(text));

/** A stopped group with 24 messages, of which a consumer group has read 5. The master has stopped last. */
async function stopped() {
  const group = await Group.start({ fileReservedTime: '72' });
  const { cluster, master, slave } = group;
  for (let i = 0; i < 2; i++) await group.fill();
  await group.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, '{"groupName":"billing"}');
  master.service!.core.offsets.commit('Filler', 'billing', 0, 5);
  await cluster.world.run(3000);
  for (const node of [slave, master]) await settle(cluster, node.stop());
  return { group, cluster, master, slave };
}

describe('missing oldest log files', () => {
  beforeEach(() => allowErrorLogs(/corrupt range/));
  const removeOldest = (node: BrokerNode, count: number): void =>
    removeFiles(node, '/store/commitlog', (_, i) => i < count);

  it.each([
    [1, 1, ''],
    [3, 1, ''],
    [2, 0, ''],
    [2, 2, 'consumequeue'],
    [2, 0, 'consumequeue'],
  ])('expire as far as all lack them: %i on the master, %i on the slave %s', async (ofMaster, ofSlave, also) => {
    const { group, cluster, master, slave } = await stopped();
    removeOldest(master, ofMaster);
    removeOldest(slave, ofSlave);
    removeFiles(master, '/store', (name) => name === also);
    master.start();
    await cluster.world.run(3000);
    slave.start();
    await group.inSync(2);
    const stores = [master, slave].map((node) => node.service!.store);
    await cluster.until('no damage', 20_000, () => stores.every(({ damage }) => damage.ranges.length === 0));
    expect(stores.map(({ log }) => log.minOffset() / log.fileSize)).toEqual([ofSlave, ofSlave]);
    expect(logged(group, 'treating them as expired')).toBe(ofSlave > 0);
    const left = 24 - slave.service!.store.minOffsetInQueue('Filler', 0);
    expect(group.count('Filler')).toBe(left);
    await group.replaceDisk();
    await group.failOver();
    expect(group.count('Filler')).toBe(left);
  });

  it.each(['power', 'consumequeue'])('do not reset an idle queue after a loss of %s', async (lost) => {
    const group = await Group.start(
      { fileReservedTime: '72', flushConsumeQueueThoroughInterval: '2000' },
      { brokers: 1 },
    );
    const { cluster, master } = group;
    await group.send('Idle', 5);
    await group.fill();
    await cluster.world.run(12_000);
    if (lost === 'power') master.crash();
    else await settle(cluster, master.stop());
    removeFiles(master, '/store', (name) => name === lost);
    removeOldest(master, 2);
    master.start();
    await group.inSync(1);
    await cluster.until('the files expire', 30_000, () => group.store.log.minOffset() > 0);
    expect(await group.send('Idle')).toMatchObject({ queueOffset: '5' });
  });

  it('do not expire while a member is silent', async () => {
    const { cluster, slave } = await stopped();
    removeOldest(slave, 1);
    slave.start();
    await cluster.world.run(30_000);
    expect(slave.service!.store.log.minOffset()).toBe(0);
  });

  it('expire without a replica that has left the SyncStateSet, also after a restart', async () => {
    const { group, cluster, master } = await stopped();
    removeOldest(master, 1);
    master.start();
    await group.inSync(1);
    await settle(cluster, master.stop());
    master.start();
    await group.inSync(1);
    expect(group.count('Filler')).toBe(0);
    await cluster.until('the file expires', 30_000, () => group.store.log.minOffset() > 0);
    expect(group.count('Filler')).toBeGreaterThan(15);
  });
});

describe.each([/^consumerOffset.json(.bak)?$/, /^consumerOffset/])('deleted offset files %s', (pattern) => {
  const removeOffsets = (node: BrokerNode): void => removeFiles(node, '/store/config', (name) => pattern.test(name));
  const offsetAt = (node: BrokerNode) => node.service!.core.offsets.query('Filler', 'billing', 0);

  it('are recovered before the master serves', async () => {
    const { cluster, master, slave } = await stopped();
    removeOffsets(master);
    for (const node of [master, slave]) node.start();
    await cluster.until('it serves', 20_000, () => master.service!.role.isMaster);
    expect([master, slave].map(offsetAt)).toEqual([5, 5]);
    expect([master, slave].map((node) => node.service!.core.lostOffsets.areLost)).toEqual([false, false]);
  });

  it('are recovered by a classic master', async () => {
    const pair = new Pair(1);
    await pair.start();
    const { cluster } = pair;
    pair.master.core.offsets.commit('Filler', 'billing', 0, 0);
    await cluster.world.run(3000);
    await settle(cluster, pair.node('master').stop());
    removeOffsets(pair.node('master'));
    pair.boot('master');
    await cluster.until('it serves', 20_000, () => pair.master.role.isMaster);
    expect(cluster.brokers.map(offsetAt)).toEqual([0, 0]);
  });

  it('are recovered from a replica that returns after a restart of the master', async () => {
    const { group, cluster, master, slave } = await stopped();
    removeOffsets(master);
    master.start();
    await group.inSync(1);
    await settle(cluster, master.stop());
    master.start();
    await group.inSync(1);
    slave.start();
    await cluster.world.run(4000);
    expect([master, slave].map(offsetAt)).toEqual([5, 5]);
  });

  it('cause only a warning if no replica has them', async () => {
    const { group, cluster } = await stopped();
    for (const node of cluster.brokers) removeOffsets(node);
    for (const node of cluster.brokers) node.start();
    await group.inSync(2);
    await cluster.until('the search ends', 5000, () =>
      cluster.brokers.every((one) => !one.service!.core.lostOffsets.areLost),
    );
    expect(logged(group, 'no replica has the deleted consumer offsets')).toBe(true);
  });
});

describe('consumer offsets that return late', () => {
  const queue = { consumerGroup: 'billing', topic: 'Filler', queueId: '0' };
  const commit = (group: Group, offset: number) =>
    group.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, { ...queue, commitOffset: String(offset) });
  const offsetsOf = ({ cluster }: Group) =>
    cluster.brokers.map((node) => node.service!.core.offsets.query('Filler', 'billing', 0));
  const removeOffsets = (node: BrokerNode): void =>
    removeFiles(node, '/store/config', (name) => name.startsWith('consumerOffset'));

  it.each([
    ['move back a running consumer that has jumped past them', 'nothing', 5],
    ['do so after a restart of the master', 'restart', 5],
    ['do so if the consumer has not committed yet', 'no commit', 5],
    ["do not undo an operator's reset", 'reset', 20],
  ])('%s', async (_title, meanwhile, expected) => {
    const { group, cluster, master, slave } = await stopped();
    removeOffsets(master);
    master.start();
    await group.inSync(1);
    if (meanwhile === 'no commit') {
      await group.invoke(RequestCode.QUERY_CONSUMER_OFFSET, { ...queue, setZeroIfNotFound: 'false' });
    } else {
      await commit(group, 24);
    }
    const reset = { topic: 'Filler', group: 'billing', queueId: '0', offset: '20', timestamp: '0', isForce: 'true' };
    if (meanwhile === 'reset') await group.invoke(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset);
    if (meanwhile === 'restart') {
      await settle(cluster, master.stop());
      master.start();
    }
    slave.start();
    await group.inSync(2);
    await commit(group, 24);
    expect(offsetsOf(group)).toEqual([expected, expected]);
    expect(logged(group, 'resetting them')).toBe(meanwhile !== 'reset');
    expect(logged(group, 'no replica has')).toBe(false);
  });

  it.each(['stale', 'fresh'])('are those of the freshest replica if the %s one returns first', async (first) => {
    const group = await Group.start({ fileReservedTime: '72' }, { brokers: 3 });
    const { cluster, master } = group;
    const slaves = cluster.brokers.filter((node) => node !== master);
    await group.fill();
    await group.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, '{"groupName":"billing"}');
    for (const [at, slave] of slaves.entries()) {
      await commit(group, 2 + 8 * at);
      await cluster.world.run(3000);
      await settle(cluster, slave.stop());
    }
    await settle(cluster, master.stop());
    removeOffsets(master);
    for (const [at, node] of [master, ...(first === 'stale' ? slaves : slaves.toReversed())].entries()) {
      node.start();
      await group.inSync(at + 1);
    }
    await cluster.world.run(2000);
    expect(offsetsOf(group)).toEqual([10, 10, 10]);
  });

  /** The master serves without its offsets, together with a new replica. Only the absent third replica has them. */
  async function withoutTheLastCopy() {
    const group = await Group.start({ fileReservedTime: '72' }, { brokers: 3 });
    const { cluster, master } = group;
    const [second, third] = cluster.brokers.filter((node) => node !== master) as [BrokerNode, BrokerNode];
    await group.fill();
    await group.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, '{"groupName":"billing"}');
    await settle(cluster, second.stop());
    await commit(group, 5);
    await cluster.world.run(3000);
    for (const node of [third, master]) await settle(cluster, node.stop());
    removeOffsets(master);
    for (const node of [master, second]) node.start();
    await group.inSync(2);
    await commit(group, 10);
    await cluster.world.run(6000);
    return { group, cluster, first: master, second, third };
  }

  it.each([false, true])('are recovered by a successor of the master (restarted: %s)', async (restarts) => {
    const { group, cluster, first, second, third } = await withoutTheLastCopy();
    if (restarts) {
      second.crash();
      second.start();
      await cluster.world.run(3000);
    }
    const failedAtMs = cluster.world.now();
    await group.failOver();
    expect(cluster.world.now() - failedAtMs).toBeLessThan(1500);
    for (const [at, node] of [first, third].entries()) {
      node.start();
      await group.inSync(at + 2);
    }
    await cluster.world.run(3000);
    expect(offsetsOf(group)).toEqual([5, 5, 5]);
    expect(cluster.brokers.map((node) => node.service!.core.lostOffsets.areLost)).toEqual([false, false, false]);
  });

  it('do not move a group back to where it was at a failover during the recovery', async () => {
    const { group, cluster, first } = await withoutTheLastCopy();
    await group.failOver();
    await commit(group, 12);
    first.start();
    await group.inSync(2);
    await cluster.world.run(2000);
    expect(logged(group, 'resetting them')).toBe(false);
  });
});

it('a group that has never had consumer offsets does not take them for deleted', async () => {
  const group = await Group.start();
  await group.send('Orders');
  const { cluster, master, slave } = group;
  await cluster.world.run(6000);
  slave.kill();
  await settle(cluster, master.stop());
  for (const node of [master, slave]) node.start();
  await group.inSync(2);
  expect(logged(group, 'may skip messages')).toBe(false);
});
