import { Broker, StoppedStore, delayLevels } from '@batonmq/broker';
import type { BrokerConfig } from '@batonmq/config';
import type { Files, Host } from '@batonmq/host';
import { decodeMessages } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../support/error-logs';
import { settle } from '../support/raw-client';
import { Group, type BrokerNode } from '../support/replica-group';

const DEFAULTS = { allAckInSyncStateSet: 'false', fileReservedTime: '72' };
const RECOMMENDED = { ...DEFAULTS, allAckInSyncStateSet: 'true', minInSyncReplicas: '2' };
const FIRST_SEGMENT = `/store/commitlog/${'0'.repeat(20)}`;

/** Three replicas with 30 messages in two epochs, stopped cleanly. The last to stop is the only electable one. */
async function stopped(keys: Record<string, string>, sendMore?: (group: Group) => Promise<unknown>) {
  const group = await Group.start(keys, { brokers: 3 });
  const { cluster } = group;
  await group.createTopic('Orders');
  const early = parseInt(String((await group.send('Orders', 10))['msgId']).slice(-16), 16);
  const first = group.master;
  await settle(cluster, first.stop());
  first.start();
  await group.inSync(3);
  await group.send('Orders', 20);
  await sendMore?.(group);
  await cluster.world.run(1500);
  const { master } = group;
  const { config } = master.service!.core;
  const { log } = master.service!.store;
  const record = Buffer.from(log.read(early, 200)!);
  for (const node of [...cluster.brokers.filter((one) => one !== master), master]) {
    await settle(cluster, node.stop());
    await cluster.world.run(1000);
  }
  return { group, cluster, master, config, early, record };
}

function onDisk(node: BrokerNode, change: (files: Files) => void): void {
  change(node.machine.boot().files);
  node.kill();
}

function verify({ cluster }: Group, host: Host, config: BrokerConfig): ReturnType<StoppedStore['verify']> {
  const problems = new StoppedStore(host, config).verify();
  return settle(cluster, problems);
}

function flip(files: Files, path: string, at: number): void {
  const bytes = Buffer.from(files.readAll(path)!);
  bytes[at < 0 ? bytes.length + at : at]! ^= 1;
  files.replace(path, bytes);
}

describe.each([
  ['default settings', DEFAULTS],
  ['recommended settings', RECOMMENDED],
])('with %s, a flipped bit on the last master', (_name, keys) => {
  it.each([
    ['length', 3],
    ['queue id', 15],
    ['body', 88],
  ])("in a record's %s truncates nothing, and is repaired from another replica", async (_part, at) => {
    const { group, cluster, master, early, record } = await stopped(keys);
    allowErrorLogs(/corrupt range in the commit log/);
    onDisk(master, (files) => flip(files, FIRST_SEGMENT, early + at));
    for (const node of cluster.brokers) node.start();
    await group.inSync(3);
    await cluster.until(
      'the repair',
      10_000,
      () => master.service!.store.log.read(early, 200)?.equals(record) === true,
    );
    expect(cluster.brokers.map(({ service }) => service!.store.maxOffsetInQueue('Orders', 0))).toEqual([30, 30, 30]);
    expect(group.count('Orders')).toBe(30);
  });

  it('in the epoch file locks no replica out', async () => {
    const { group, cluster, master } = await stopped(keys);
    onDisk(master, (files) => flip(files, '/store/epochFileCheckpoint', -2));
    for (const node of cluster.brokers) node.start();
    await group.inSync(3);
    expect(group.count('Orders')).toBe(30);
  });
});

describe('a start is rejected, and the store stays usable,', () => {
  it.each([
    ['without the commit log', { storePathCommitLog: '/unmounted/commitlog' }, 'STORE_CORRUPT'],
    ['in another replica group', { brokerName: 'another' }, 'HA_IDENTITY_MISMATCH'],
  ])('%s', async (_name, change, code) => {
    const { group, cluster, master, config } = await stopped(DEFAULTS);
    const broker = new Broker(master.machine.boot(), { ...config, ...change }, [delayLevels]);
    await expect(settle(cluster, broker.start())).rejects.toMatchObject({ code });
    master.kill();
    master.start();
    await group.inSync(1);
    expect(group.count('Orders')).toBe(30);
  });
});

it.each([
  ['all of config', /./],
  ['topics.json and its copies', /^topics/],
])('a last master that has lost %s does not start, and so deletes no topic elsewhere', async (_name, lost) => {
  const { group, cluster, master, config } = await stopped(DEFAULTS);
  const host = master.machine.boot();
  const names = host.files.list('/store/config').filter((name) => lost.test(name) && name !== 'state');
  for (const name of names) host.files.rename(`/store/config/${name}`, `/store/${name}`);
  expect(await verify(group, host, config)).toMatchObject([{ file: 'config/topics.json' }]);
  const broker = new Broker(host, config, [delayLevels]);
  await expect(settle(cluster, broker.start())).rejects.toMatchObject({ code: 'METADATA_UNREADABLE' });
  for (const name of names) host.files.rename(`/store/${name}`, `/store/config/${name}`);
  master.kill();
  master.start();
  await group.inSync(1);
  expect(master.service!.core.topics.get('Orders')).toBeDefined();
});

const startAll = async ({ cluster }: Group): Promise<void> => {
  for (const node of cluster.brokers) node.start();
  await cluster.until('a master', 10_000, () => cluster.master !== undefined);
};

function pull(group: Group, queueOffset: number) {
  const header = { consumerGroup: 'billing', topic: 'Orders', queueId: '0', queueOffset: String(queueOffset) };
  const options = { maxMsgNums: '1', sysFlag: '6', commitOffset: '0', suspendTimeoutMillis: '5000', subVersion: '0' };
  return group.invoke(RequestCode.PULL_MESSAGE, { ...header, ...options, subscription: '*', expressionType: 'TAG' });
}

/** Flips a bit in the topic of the tenth message on running brokers that have not read it yet. */
async function damagedWhileRunning(onAll: boolean) {
  const made = await stopped(RECOMMENDED);
  const { group, cluster, early } = made;
  allowErrorLogs(/corrupt range in the commit log/);
  await startAll(group);
  await group.inSync(3);
  for (const { service } of onAll ? cluster.brokers : [group.master]) {
    const file = service!.core.host.files.open(FIRST_SEGMENT, 'write');
    file.writeSync(Buffer.from('N'), 0, 1, early + 90);
    file.close();
  }
  return made;
}

describe('damage on a running master', () => {
  it('is repaired while the first pull waits', async () => {
    const { group, record } = await damagedWhileRunning(false);
    const { code, body = Buffer.alloc(0) } = await pull(group, 9);
    expect([code, body]).toEqual([ResponseCode.SUCCESS, record.subarray(0, record.readInt32BE(0))]);
  });

  it('is repaired before a new replica copies it', async () => {
    const { group, early, record } = await damagedWhileRunning(false);
    const { slave } = group;
    slave.kill();
    await group.inSync(2);
    onDisk(slave, (files) => files.removeTree('/store'));
    slave.start();
    await group.inSync(3);
    expect(slave.service!.store.log.read(early, 200)).toEqual(record);
  });

  it('and on all other replicas holds up only its own queue, until it is given up', async () => {
    const { group, early } = await damagedWhileRunning(true);
    await group.send('Orders');
    expect(await pull(group, 9)).toMatchObject({ code: 1, remark: expect.stringMatching(/offset 9 of Orders:0/) });
    expect(await pull(group, 10)).toMatchObject({ code: 0 });
    const listed = JSON.parse(String((await group.invoke(RequestCode.GET_DAMAGE, {})).body)) as unknown;
    expect(listed).toMatchObject({ ranges: [{ from: early, messages: [{ topic: 'Orders', from: 9, to: 10 }] }] });
    expect(await group.invoke(RequestCode.GIVE_UP_DAMAGE, { offset: String(early) })).toMatchObject({ code: 0 });
    expect(await pull(group, 9)).toMatchObject({ code: 0, extFields: { nextBeginOffset: '11' } });
  });
});

it('a range is given up although a repair attempt sees the fillers first', async () => {
  const { group, cluster, early } = await damagedWhileRunning(true);
  const { damage } = group.store;
  expect(damage.isAt(early)).toBe(true);
  const range = damage.ranges[0]!;
  await settle(cluster, Promise.all([damage.giveUp(range), damage.repair(range, async () => undefined)]));
  expect(damage.ranges).toEqual([]);
});

describe('a batch queue whose last record is damaged', () => {
  async function damagedBatch(onAll: boolean) {
    let last = 0;
    const { group, cluster, master } = await stopped(DEFAULTS, async (running) => {
      await running.createTopic('Batches', '+queue.type=BatchCQ');
      await running.send('Batches', 3, { INNER_NUM: '2' }, { sysFlag: 0x80 });
      last = running.store.logOffsetOf('Batches', 0, 5);
      await running.send('Orders');
    });
    allowErrorLogs(/corrupt range in the commit log/);
    for (const node of onAll ? cluster.brokers : [master]) {
      onDisk(node, (files) => flip(files, FIRST_SEGMENT, last + 88));
    }
    await startAll(group);
    return { group, cluster, master, last };
  }

  it('has it again after the repair', async () => {
    const { group, cluster } = await damagedBatch(false);
    await cluster.until('the repair', 10_000, () => group.store.damage.ranges.length === 0);
    expect([group.count('Batches'), group.store.maxOffsetInQueue('Batches', 0)]).toEqual([3, 6]);
  });

  it('does not use its offsets again after it was given up', async () => {
    const { group, cluster, master, last } = await damagedBatch(true);
    expect(await group.invoke(RequestCode.GIVE_UP_DAMAGE, { offset: String(last) })).toMatchObject({ code: 0 });
    await settle(cluster, master.stop());
    master.start();
    await cluster.world.run(3000);
    expect(master.service!.store.maxOffsetInQueue('Batches', 0)).toBe(6);
  });
});

it('units that were written to the wrong place of their queue do not replace its messages', async () => {
  const { group, master } = await stopped({ ...DEFAULTS, mappedFileSizeConsumeQueue: '100' });
  allowErrorLogs(/corrupt queue units/);
  const pathOf = (start: number): string => `/store/consumequeue/Orders/0/${String(start).padStart(20, '0')}`;
  onDisk(master, (files) => files.replace(pathOf(0), files.readAll(pathOf(100))!));
  await startAll(group);
  expect(decodeMessages((await pull(group, 2)).body!)).toMatchObject([{ queueOffset: 2 }]);
});

it.each([0, 29])('a queue that is rebuilt while its record %d is damaged has it after the repair', async (offset) => {
  let at = 0;
  const { group, cluster, master } = await stopped(DEFAULTS, async (running) => {
    await running.fill();
    at = running.store.logOffsetOf('Orders', 0, offset);
  });
  allowErrorLogs(/corrupt/);
  onDisk(master, (files) => {
    flip(files, FIRST_SEGMENT, at + 88);
    files.removeTree('/store/consumequeue/Orders');
  });
  await startAll(group);
  await group.send('Orders');
  await cluster.until('all messages', 10_000, () => group.count('Orders') === 31);
  expect(group.store.maxOffsetInQueue('Orders', 0)).toBe(31);
});

it.each(['checkpoint', 'lock'])('a queue that is deleted together with the %s is rebuilt', async (name) => {
  const { group, master } = await stopped(DEFAULTS, async (running) => {
    await running.fill();
    await running.send('Orders');
  });
  onDisk(master, (files) => {
    files.removeTree('/store/consumequeue/Orders');
    files.remove(`/store/${name}`);
  });
  await startAll(group);
  expect(group.count('Orders')).toBe(31);
});

it.each([
  [FIRST_SEGMENT, 'commitlog'],
  ['/store/consumequeue/Orders', 'consumequeue/Orders/0'],
])('verifyStore finds that %s is missing', async (path, file) => {
  const { group, master, config } = await stopped(DEFAULTS, (running) => running.fill());
  const host = master.machine.boot();
  expect(await verify(group, host, config)).toEqual([]);
  host.files.removeTree(path);
  expect(await verify(group, host, config)).toMatchObject([{ file }]);
});

it('verifyStore does not advise removing the intact queues of a damaged log', async () => {
  const { group, master, config, early } = await stopped(DEFAULTS);
  const host = master.machine.boot();
  flip(host.files, FIRST_SEGMENT, early + 88);
  const problems = await verify(group, host, config);
  expect(new Set(problems.map(({ file }) => file.split('/')[0]))).toEqual(new Set(['commitlog']));
});

it('a slave with damage that it cannot repair loses the election to an intact one', async () => {
  const { group, cluster } = await damagedWhileRunning(false);
  const slaves = cluster.brokers.filter((node) => node !== group.master);
  const [favourite, other] = slaves.sort((a, b) => a.service!.core.role.replicaId - b.service!.core.role.replicaId);
  jest.spyOn(favourite!.service!.store.log, 'isDamaged').mockReturnValue(true);
  await cluster.world.run(1500);
  group.master.kill();
  await group.inSync(2);
  expect(group.master.name).toBe(other!.name);
});

it('a changed topics.json on the last master is found by verifyStore, and undone by the next start', async () => {
  const { group, cluster, master, config } = await stopped(DEFAULTS);
  const host = master.machine.boot();
  const path = '/store/config/topics.json';
  host.files.replace(path, String(host.files.readAll(path)).replaceAll('"Orders"', '"Offers"'));
  expect(await verify(group, host, config)).toMatchObject([{ file: 'config/topics.json' }]);
  master.kill();
  await startAll(group);
  await group.inSync(3);
  for (const { service } of cluster.brokers) {
    expect(['Orders', 'Offers'].filter((name) => service!.core.topics.get(name) !== undefined)).toEqual(['Orders']);
  }
});

it('a former master whose disk brings back the tail that it truncated rejoins', async () => {
  const group = await Group.start(RECOMMENDED, { brokers: 3 });
  const { cluster, master } = group;
  await group.send('Orders', 10);
  await cluster.world.run(1500);
  cluster.partition(
    [master.name],
    [...cluster.brokers, ...cluster.controllers].flatMap(({ name }) => (name === master.name ? [] : name)),
  );
  await group.trySend('Orders', {}, { body: 'never confirmed' });
  const older = Buffer.from(master.service!.core.host.files.readAll(FIRST_SEGMENT)!);
  const end = master.service!.store.log.maxOffset();
  await group.inSync(2);
  cluster.heal();
  await group.inSync(3);
  expect(master.service!.store.log.maxOffset()).toBeLessThan(end);
  master.kill();
  await group.inSync(2);
  await group.send('Orders', 10);
  onDisk(master, (files) => files.replace(FIRST_SEGMENT, older));
  master.start();
  await group.inSync(3);
  const [rejoined, current] = [master, group.master].map((node) =>
    node.service!.core.host.files.readAll(FIRST_SEGMENT),
  );
  expect(rejoined!.subarray(0, end)).toEqual(current!.subarray(0, end));
});

describe('a replica stays out of the SyncStateSet, untruncated,', () => {
  it.each([
    ['with the log of another installation', {}, /records there differ/],
    ['with another size of commit log files', { mappedFileSizeCommitLog: 1 << 20 }, /mappedFileSizeCommitLog is/],
    ['with other timer slots', { timerPrecisionMs: 100 }, /timerPrecisionMs=100,.* on the master/],
  ])('%s', async (_name, change, reason) => {
    const group = await Group.start(DEFAULTS);
    const other = await Group.start(DEFAULTS, { seed: 2 });
    const { cluster, slave } = group;
    await group.send('Orders', 10);
    await other.send('Orders', 20, {}, { body: 'foreign' });
    const { config } = slave.service!.core;
    const foreign = other.master.service!.core.host.files;
    slave.kill();
    await group.inSync(1);
    const host = slave.machine.boot();
    host.files.removeTree('/store');
    host.files.makeDirs('/store/commitlog');
    const isForeign = Object.keys(change).length === 0;
    for (const path of isForeign ? [FIRST_SEGMENT, '/store/epochFileCheckpoint'] : []) {
      host.files.replace(path, foreign.readAll(path)!);
    }
    const warn = jest.spyOn(host.log, 'warn');
    const broker = new Broker(host, { ...config, ...change }, [delayLevels]);
    await settle(cluster, broker.start());
    await cluster.world.run(10_000);
    expect(cluster.groupState()?.syncStateSet).toHaveLength(1);
    expect(broker.store.log.maxOffset()).toBe(isForeign ? other.store.log.maxOffset() : 0);
    expect(JSON.stringify(warn.mock.calls)).toMatch(reason);
  });
});
