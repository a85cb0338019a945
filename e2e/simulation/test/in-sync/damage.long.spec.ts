import { Broker } from '@batonmq/broker';
import type { Files } from '@batonmq/host';
import { allowErrorLogs } from '../error-logs';
import { settle } from '../raw-client';
import { Group, type BrokerNode } from './group';

const DEFAULTS = { allAckInSyncStateSet: 'false', fileReservedTime: '72' };
const RECOMMENDED = { ...DEFAULTS, allAckInSyncStateSet: 'true', minInSyncReplicas: '2' };
const FIRST_SEGMENT = `/store/commitlog/${'0'.repeat(20)}`;

/** Three replicas with 30 messages in two epochs, stopped cleanly. The last to stop is the only electable one. */
async function stopped(keys: Record<string, string>) {
  const group = await Group.start(keys, { brokers: 3 });
  const { cluster } = group;
  await group.createTopic('Orders');
  const early = parseInt(String((await group.send('Orders', 10))['msgId']).slice(-16), 16);
  const first = group.master;
  await settle(cluster, first.stop());
  first.start();
  await group.inSync(3);
  await group.send('Orders', 20);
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
    ['body', 88],
  ])("in a record's %s truncates nothing, and is repaired from another replica", async (_part, at) => {
    const { group, cluster, master, early, record } = await stopped(keys);
    allowErrorLogs(/corrupt range in the commit log/);
    onDisk(master, (files) => flip(files, FIRST_SEGMENT, early + at));
    for (const node of cluster.brokers) node.start();
    await group.inSync(3);
    await cluster.until('the repair', 10_000, () => master.service!.store.log.read(early, 200)!.equals(record));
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
    const broker = new Broker(master.machine.boot(), { ...config, ...change }, []);
    await expect(settle(cluster, broker.start())).rejects.toMatchObject({ code });
    master.kill();
    master.start();
    await group.inSync(1);
    expect(group.count('Orders')).toBe(30);
  });
});
