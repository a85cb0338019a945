import type { Files } from '@batonmq/host';
import { decodeMessages } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { Prng } from '@batonmq/simulator';
import { DAMAGES, damageFile } from '@batonmq/simulation';
import { isDeep } from '../support/depth';
import { allowErrorLogs } from '../support/error-logs';
import { settle } from '../support/raw-client';
import { COMPACTED, Group, type BrokerNode } from '../support/replica-group';

const MESSAGES = 50;
const RECORDS = '/store/compaction/compactionLog/Prices/0';
const UNITS = '/store/compaction/compactionCq/Prices/0';

/** The queue has three segments. */
const segment = (directory: string, at: number) => (files: Files) =>
  `${directory}/${files.list(directory).filter((name) => /^\d+$/.test(name))[at]}`;
const FILES: Readonly<Record<string, (files: Files) => string>> = {
  'old records': segment(RECORDS, 1),
  'old units': segment(UNITS, 1),
  'the newest records': segment(RECORDS, 2),
  'the newest units': segment(UNITS, 2),
  'the checkpoint': () => '/store/compaction/position-checkpoint',
};
const SITUATIONS = ['stopped master', 'running slave', 'stopped slave', 'running master'];

const filesOf = (node: BrokerNode): Files => node.service!.core.host.files;

function read(node: BrokerNode, from = 0): { records: Buffer; status: string } {
  const records: Buffer[] = [];
  for (let at = from; ;) {
    const { chunks, nextBeginOffset, status } = node.service!.core.queues.getMessages('Prices', 0, at, 8, 1 << 20);
    records.push(...chunks);
    if (nextBeginOffset <= at) return { records: Buffer.concat(records), status };
    at = nextBeginOffset;
  }
}

/** Waits for the repair. Meanwhile a consumer gets only the right messages, and is not moved past any. */
function servesAll(group: Group, node: BrokerNode, sent: Buffer): Promise<void> {
  return group.cluster.until('the queue is whole', 30_000, () => {
    const { records, status } = read(node);
    expect(records.equals(status === 'DAMAGED' ? sent.subarray(0, records.length) : sent)).toBe(true);
    return status !== 'DAMAGED' && node.service!.core.damagedQueues.list().length === 0;
  });
}

async function filled(keys: Record<string, string> = {}, brokers = 2): Promise<Group> {
  allowErrorLogs(/compacted queue is damaged/);
  const group = await Group.start({ flushCommitLogThoroughInterval: '500', ...keys }, { brokers });
  await group.createTopic('Prices', COMPACTED);
  await group.send('Prices', MESSAGES - 5);
  await group.cluster.world.run(11_000);
  return group;
}

/** Sends the last messages, and leaves the compacted files as the only copy on each replica. */
async function expire(group: Group): Promise<Buffer> {
  const { cluster } = group;
  await group.send('Prices', 5);
  await group.expireLog();
  for (const { service } of cluster.brokers) {
    const { store } = service!;
    for (let round = 0; round < 20 && store.minOffsetInQueue('Prices', 0) < MESSAGES; round++) {
      await cluster.world.run(2000);
      await settle(cluster, store.deleteExpired());
    }
    expect(store.minOffsetInQueue('Prices', 0)).toBe(MESSAGES);
  }
  return read(group.master).records;
}

const flip = (node: BrokerNode, file = 'old records'): void =>
  void damageFile(node.machine, filesOf(node), FILES[file]!(filesOf(node)), 'a flipped bit', undefined, new Prng(1));

const CASES = Object.keys(FILES).flatMap((file) =>
  DAMAGES.flatMap((damage) => SITUATIONS.map((situation) => [file, damage, situation] as const)),
);

// A deeper run tries each file with each damage in each situation; otherwise, one combination in eleven.
it.each(CASES.filter((_, n) => isDeep || n % 11 === 0))(
  '%s with %s on a %s: that replica serves the whole queue as master',
  async (file, damage, situation) => {
    const group = await filled();
    const { cluster } = group;
    const node = situation.endsWith('master') ? group.master : group.slave;
    const other = cluster.brokers.find((one) => one !== node)!;
    const path = FILES[file]!(filesOf(node));
    const older = Buffer.from(filesOf(node).readAll(path)!);
    const sent = await expire(group);
    expect(decodeMessages(sent)).toHaveLength(MESSAGES);
    if (situation.startsWith('stopped')) {
      await settle(cluster, node.stop());
      damageFile(node.machine, node.machine.boot().files, path, damage, older, new Prng(1));
      node.kill();
    } else {
      damageFile(node.machine, filesOf(node), path, damage, older, new Prng(1));
      if (node === group.master) await servesAll(group, node, sent);
      await settle(cluster, node.stop());
    }
    await group.inSync(1);
    node.start();
    await group.inSync(2);
    await settle(cluster, other.stop());
    await cluster.until('it is master', 60_000, () => cluster.master === node);
    other.start();
    await servesAll(group, node, sent);
    await group.inSync(2);
    other.kill();
    await group.inSync(1);
    await group.powerCycle();
    expect(read(group.master).records.equals(sent)).toBe(true);
  },
  60_000,
);

it('a lone broker repairs a compacted queue from its log, and serves it from there meanwhile', async () => {
  const group = await filled({ fileReservedTime: '72' }, 1);
  const { records } = read(group.master);
  flip(group.master);
  expect(read(group.master).records).toEqual(records);
  expect(group.master.service!.core.damagedQueues.list()).toHaveLength(1);
  await servesAll(group, group.master, records);
});

it('a compaction does not copy or drop damaged messages, and starts the repair without a consumer', async () => {
  const group = await filled({ compactionScheduleInternal: '60000' });
  const sent = await expire(group);
  const { slave } = group;
  flip(slave);
  await group.cluster.until('it is repaired', 70_000, () => filesOf(slave).list(`${RECORDS}/damaged`).length > 0);
  await group.failOver();
  expect(read(slave).records).toEqual(sent);
});

it('if every copy is damaged, the rest is served until the operator gives up the damaged messages', async () => {
  const group = await filled();
  await expire(group);
  const { master, cluster } = group;
  for (const node of cluster.brokers) flip(node);
  await group.send('Prices', 2);
  expect(read(master).status).toBe('DAMAGED');
  await cluster.world.run(5000);
  await settle(cluster, group.slave.stop());
  await group.inSync(1);
  await group.powerCycle();
  expect(read(master)).toEqual({ records: Buffer.alloc(0), status: 'DAMAGED' });
  expect(decodeMessages(read(master, MESSAGES).records)).toHaveLength(2);
  const listed: unknown = JSON.parse(String((await group.invoke(RequestCode.GET_DAMAGE, {})).body));
  expect(listed).toEqual({ ranges: [], queues: [{ topic: 'Prices', queueId: 0, to: MESSAGES }] });
  expect(master.service!.core.runtimeInfo.table()).toMatchObject({ damagedCompactedQueues: 'Prices:0' });
  const giveUp = (queueId: string) => group.invoke(RequestCode.GIVE_UP_DAMAGE, { topic: 'Prices', queueId });
  expect([(await giveUp('1')).code, (await giveUp('0')).code]).toEqual([1, 0]);
  await group.powerCycle();
  expect(group.count('Prices')).toBe(MESSAGES + 2 - 1);
});

it('a consumer is not moved back while copying waits at a damaged record of the log', async () => {
  const group = await filled({ fileReservedTime: '72' }, 1);
  allowErrorLogs(/corrupt range/);
  const { master, cluster } = group;
  const position = group.store.logOffsetOf('Prices', 0, 10) + 88;
  await settle(cluster, master.stop());
  const { files } = master.machine.boot();
  files.open(`/store/commitlog/${'0'.repeat(20)}`, 'write').writeSync(Buffer.from('?'), 0, 1, position);
  files.removeTree('/store/compaction');
  master.kill();
  master.start();
  await group.inSync(1);
  expect(decodeMessages(read(master, 20).records)).toHaveLength(MESSAGES - 25);
});
