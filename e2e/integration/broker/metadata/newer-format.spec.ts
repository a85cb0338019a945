import { Admin } from '@batonmq/admin';
import { StoppedStore } from '@batonmq/broker';
import type { BrokerCore } from '@batonmq/broker/internals';
import { systemMarkOf } from '@batonmq/broker-store/internals';
import { nodeHost, silentLog, type Files } from '@batonmq/host';
import { FORMAT_VERSION } from '@batonmq/host/internals';
import { SimulatedCluster } from '@batonmq/testing';
import { allowErrorLogs } from '../../support/error-logs';
import { Group, METADATA_TOPIC, coreOf } from '../../support/metadata-group';
import { settle } from '../../support/raw-client';

const NEWER = FORMAT_VERSION + 1;
/** Kept files would raise the store format. */
const OLD_GROUP = { keepFilesInNewGroup: 'false' };
const REFUSAL = /cannot follow a master with a newer format/;

const asLaterRelease = ({ store }: BrokerCore): void => void Object.assign(store.format, { known: NEWER });

/** Makes a master write its metadata records in the next format, as a later release might. */
function writeNewerRecords(core: BrokerCore): void {
  const { store } = core;
  const put = store.putReserved.bind(store);
  asLaterRelease(core);
  store.putReserved = (message) =>
    put(message.topic === METADATA_TOPIC ? { ...message, preparedTransactionOffset: systemMarkOf(NEWER) } : message);
}

const contentsOf = (files: Files, path: string): unknown =>
  files.stat(path)?.kind === 'file'
    ? files.readAll(path)?.toString('latin1')
    : files.list(path).map((name) => [name, contentsOf(files, `${path}/${name}`)]);

it('marks each metadata record with the format of its body', async () => {
  const { store } = coreOf((await Group.start()).master);
  const records = store.read(METADATA_TOPIC, 0, 0, { maxCount: 32 }).messages;
  expect(records).not.toEqual([]);
  for (const record of records) expect(record.preparedTransactionOffset).toBe(systemMarkOf(record.body.readUInt8(0)));
});

it('does not elect a slave without a topic that was confirmed in a newer format', async () => {
  allowErrorLogs(REFUSAL);
  const group = await Group.start({ ...OLD_GROUP, allAckInSyncStateSet: 'true' });
  const { master, slave, cluster } = group;
  const logEnd = coreOf(slave).store.log.maxOffset();
  writeNewerRecords(coreOf(master));
  await group.createTopic('Payments');
  expect(await group.send('Payments', 'still accepted')).toBe(0);
  await cluster.world.run(5000);
  expect(cluster.candidates()).toEqual([cluster.brokerIdOf(master.name)]);
  expect(coreOf(slave).runtimeInfo.table()).toMatchObject({
    replicaMissingState: "a release that reads the master's format",
    batonmqStoreFormat: '1',
  });
  expect(coreOf(slave).store.log.maxOffset()).toBe(logEnd);

  const admin = new Admin({ host: cluster.client('doctor'), nameServers: cluster.namesrvAddress });
  const { findings } = await settle(cluster, admin.doctor({ gracePeriodMs: 0 }));
  expect(findings).toMatchObject([{ kind: 'format-unknown', values: { address: slave.address, format: NEWER } }]);

  master.kill();
  await cluster.world.run(10_000);
  expect(coreOf(slave).role.isMaster).toBe(false);
});

it('keeps a slave out while only files have the newer format, and admits it after its upgrade', async () => {
  allowErrorLogs(REFUSAL);
  const group = await Group.start();
  const { master, slave, cluster } = group;
  coreOf(master).store.format.raiseTo(NEWER);
  await group.until(() => cluster.candidates().length === 1);
  slave.start();
  await cluster.world.run(5000);
  expect(cluster.candidates()).toHaveLength(1);

  slave.onCreated(({ core }) => asLaterRelease(core));
  slave.start();
  await group.inSync();
  expect(coreOf(slave).store.format.written).toBe(NEWER);
});

it('excludes no slave because of an upgrade alone', async () => {
  const group = await Group.start(OLD_GROUP);
  const { master, slave } = group;
  asLaterRelease(coreOf(master));
  await group.createTopic('Payments');
  slave.start();
  await group.inSync();
  expect(coreOf(master).store.format.written).toBe(1);
});

it('stops a classic slave in front of a newer record', async () => {
  allowErrorLogs(REFUSAL);
  const cluster = new SimulatedCluster({ seed: 1, brokers: 2, classic: 'ASYNC_MASTER', brokerProperties: OLD_GROUP });
  await cluster.start();
  const [master, slave] = cluster.brokers.map(coreOf) as [BrokerCore, BrokerCore];
  const logEnd = master.store.log.maxOffset();
  writeNewerRecords(master);
  await cluster.createTopic('Payments', 1);
  await cluster.until('the slave refuses', 60_000, () => slave.metadataSync.followsUnknownFormat);
  expect(slave.store.log.maxOffset()).toBe(logEnd);
  expect(slave.topics.get('Payments')).toBeUndefined();
});

it('takes no format from the first byte of a record that no master has marked', async () => {
  const group = await Group.start(OLD_GROUP);
  const { store } = coreOf(group.master);
  const [genuine] = store.read(METADATA_TOPIC, 0, 0, { maxCount: 1 }).messages;
  const body = Buffer.concat([Buffer.of(NEWER), genuine!.body.subarray(1)]);
  // A Java master would store this for any client.
  expect(store.put({ ...genuine!, body, preparedTransactionOffset: 0 }).status).toBe('PUT_OK');
  await group.createTopic('Payments');
  await group.failOver();
  expect(coreOf(group.master).topics.get('Payments')).toBeDefined();
  expect([store.format.written, coreOf(group.master).store.format.written]).toEqual([1, 1]);
});

it('changes nothing in a store of a newer format, as a broker or as a tool', async () => {
  const group = await Group.start();
  const { slave } = group;
  coreOf(slave).store.format.raiseTo(NEWER);
  const { files, root } = await group.stop(slave);
  // The broker would restore this file from its copy.
  files.remove(`${root}/brokerIdentity`);
  const before = contentsOf(files, root);
  const { checksums, machine } = nodeHost(silentLog);
  const stopped = new StoppedStore({ files, checksums, machine, log: silentLog }, { storePathRootDir: root });
  for (const tool of ['verify', 'checkpointMetadata', 'importMetadata'] as const) {
    await expect(stopped[tool]()).rejects.toMatchObject({ code: 'FORMAT_UNKNOWN' });
  }
  slave.start();
  await group.until(() => slave.problem !== undefined);
  expect(slave.problem).toContain(`has format ${NEWER}, but BatonMQ`);
  expect(contentsOf(slave.machine.boot().files, root)).toEqual(before);
});
