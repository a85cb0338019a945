import { UnackedMessages } from '@batonmq/broker/internals';
import { SimpleConsumer, Worker, type Delivery } from '@batonmq/client';
import { never, text } from '../../support/client-fixture';
import { allowErrorLogs } from '../../support/error-logs';
import { KEPT, keepingDisk, type KeepingDisk } from './keeping-disk';

const filesOf = ({ service }: ReturnType<KeepingDisk['slave']>) => service!.core.host.files;

/** Three unread messages in a log that is consumed otherwise, and older than the default retention. */
async function withOldLog(at: KeepingDisk): Promise<string[]> {
  const bodies = await at.record(3);
  await at.sendFiles(8);
  at.age(96);
  await at.sendFiles(2);
  await at.catchUp();
  await at.pass(120_000);
  return bodies;
}

describe('old owed messages are saved before their log file goes', () => {
  it.each(['', '+reserve.time=2160'])('on a slave whose disk alone is short: %s', async (attributes) => {
    const at = await keepingDisk();
    await at.setAttributes('audit', attributes);
    const bodies = await withOldLog(at);
    at.fillTo(87, [at.slave()]);
    await at.pass();
    at.fillTo(0);
    expect(at.slave().service!.store.log.minOffset()).toBeGreaterThan(0);

    await at.failOver();
    expect(await at.readAudit()).toEqual(bodies);
  });

  it('in a pass that has first freed another kept file', async () => {
    const at = await keepingDisk({ brokers: 1 });
    await at.cluster.createTopic('other', 1);
    await at.run(at.producer.send({ topic: 'other', body: 'x' }));
    await at.squeeze();
    const bodies = await withOldLog(at);
    await at.catchUp({ topic: 'other', group: 'others' });
    at.fillTo(90);
    await at.run(at.admin.brokers.deleteExpiredCommitLog(at.address)).catch(() => {});
    await at.pass();

    expect(at.master().store.minOffsetInQueue('audit', 0)).toBe(3);
    expect(await at.readAudit()).toEqual(bodies);
  });

  it('on a master that cannot confirm its floors for a while', async () => {
    allowErrorLogs(/./);
    const at = await keepingDisk();
    const bodies = await withOldLog(at);
    const master = at.cluster.master!;
    for (const node of [...at.cluster.controllers, at.slave()]) node.kill();
    at.fillTo(90, [master]);
    void at.producer.send({ topic: 'orders', body: 'unconfirmed' }).catch(() => {});
    await at.pass(60_000);
    for (const node of at.cluster.controllers) node.start();
    await at.pass(30_000);

    expect(await at.readAudit()).toEqual(bodies);
  });
});

it('old consumed files go although the floors are unknown', async () => {
  const at = await keepingDisk({ brokers: 1 });
  await at.sendFiles(40);
  await at.catchUp();
  at.age(96);
  // As with too many unacknowledged pops.
  Object.assign(at.master().core.lag.pops!, { isComplete: () => false });
  at.limitDisk(at.cluster.master!, 0.92);
  await at.pass(120_000);
  expect(await at.rejection()).toBe('');
});

it('a disk that others have nearly used up is cleaned despite an unread message', async () => {
  const at = await keepingDisk({ brokers: 1 });
  const bodies = await at.record(1);
  await at.sendFiles(60);
  await at.catchUp();
  at.limitDisk(at.cluster.master!, 0.985);
  await at.pass(300_000);

  expect(await at.rejection()).toBe('');
  expect(await at.readAudit()).toEqual(bodies);
});

it('timers that earlier moves have gathered in one file stop no send', async () => {
  const at = await keepingDisk({ brokers: 1 });
  at.limitDisk(at.cluster.master!, 0.85, 40);
  (await at.consume({}, () => {})).on('error', () => {});
  for (let file = 0; file < 160; file++) {
    if (file % 2 === 0) await at.run(at.producer.send({ topic: 'audit', body: `${file}`, delayMs: 3_600_000 }));
    await at.sendFiles(1);
    await at.pass(2000);
  }

  at.age(1);
  await at.pass();
  expect(await at.readAudit()).toHaveLength(80);
});

it.each([1, 2])('acknowledged pops with a long invisible time stop no send: %i brokers', async (brokers) => {
  const at = await keepingDisk({ brokers });
  await at.cluster.createTopic('reports', 1);
  for (const node of at.cluster.brokers) at.limitDisk(node, 0.85, 20);
  const [busy, slow] = ['audit', 'reports'].map(
    (topic) => new SimpleConsumer({ ...at.client, group: `${topic}-workers`, topic, invisibleMs: 3_600_000 }),
  );
  const bodies = await at.record(8, { topic: 'reports' });
  const reports = await at.run(slow!.receive({ max: 8 }));
  const { log } = at.master().store;

  for (let round = 0; log.maxOffset() < 70 * log.fileSize; round++) {
    await at.record(8);
    for (const message of await at.run(busy!.receive({ max: 8 }))) await at.run(busy!.acknowledge(message));
    // The acks of one pop come before and after the moves of its checkpoint.
    if (round % 15 === 0 && reports.length > 2) await at.run(slow!.acknowledge(reports.shift()!));
    await at.pass(1000);
  }

  expect(reports).toHaveLength(2);
  if (brokers > 1) (await at.failOver()).start();
  await at.pass();
  at.age(1);
  await at.pass();
  expect((await at.run(slow!.receive({ max: 32 }))).map(text)).toEqual(bodies.slice(6));
  expect(await at.run(busy!.receive({ timeoutMs: 3000 }))).toEqual([]);
});

it('moves repeat no job whose lease is being renewed', async () => {
  const at = await keepingDisk({ brokers: 1 });
  await at.cluster.createTopic('reports', 1);
  at.limitDisk(at.cluster.master!, 0.85, 20);
  const attempts: number[] = [];
  const long = ({ attempt }: Delivery) => attempts.push(attempt) && never();
  await at.run(new Worker({ ...at.client, group: 'long', topic: 'reports', concurrency: 4 }, long).start());
  await at.run(new Worker({ ...at.client, group: 'short', topic: 'audit', concurrency: 8 }, () => {}).start());
  await at.record(1, { topic: 'reports' });

  for (let round = 0; round < 100; round++) {
    await at.record(8);
    await at.pass(1000);
  }
  expect(at.master().store.log.minOffset()).toBeGreaterThan(0);
  expect(attempts).toEqual([1]);
});

it.each(['dropped', 'moved'])('a %s checkpoint does not undo a reset at a failover', async (fate) => {
  const at = await keepingDisk();
  const bodies = await at.record(2);
  const worker = new SimpleConsumer({ ...at.client, group: 'workers', topic: 'audit', invisibleMs: 3_600_000 });
  const receive = async () => (await at.run(worker.receive())).map(text);
  expect(await receive()).toEqual(bodies);
  await at.run((await at.run(at.admin.offsets.planReset('workers', 'audit', 0))).apply());
  await at.sendFiles(3);
  await at.catchUp();
  await at.pass();

  // A checkpoint that the table of pops has no room for is moved as it is.
  if (fate === 'moved') {
    jest.spyOn(UnackedMessages.prototype, 'offsetsOf').mockImplementation(({ offsets }) => [...offsets]);
  }
  const { store } = at.slave().service!;
  at.fillTo(87);
  await at.until(() => store.minOffsetInQueue('rmq_sys_wheel_timer', 0) > 0);
  jest.restoreAllMocks();
  expect(store.maxOffsetInQueue('rmq_sys_wheel_timer', 0)).toBe(fate === 'moved' ? 2 : 1);
  await at.failOver();
  await at.pass();
  expect(await receive()).toEqual(bodies);
});

it.each([{}, { minInSyncReplicas: '2' }, { allAckInSyncStateSet: 'false', inSyncReplicas: '2' }])(
  'a slave that is behind its master converts its files: %j',
  async (brokerProperties) => {
    const at = await keepingDisk({ brokerProperties });
    const slave = at.slave();
    const bodies = await at.record(1);
    await at.squeeze();
    bodies.push(...(await at.record(1)));
    await at.sendFiles(8);
    await at.catchUp();
    const { log } = slave.service!.store;
    const heldStart = log.maxOffset() - 7 * log.fileSize;
    slave.machine.disk.failWrites('DISK_FULL', (path) => path.includes('commitlog'));
    allowErrorLogs(/./);
    await at.run(at.producer.send({ topic: 'orders', body: 'last' })).catch(() => {});
    at.fillTo(87, [slave]);
    await at.until(() => log.minOffset() > heldStart);

    slave.machine.disk.heal();
    at.fillTo(0);
    await at.pass();
    await at.until(() => at.cluster.isComplete());
    await at.failOver();
    expect(await at.readAudit()).toEqual(bodies);
  },
);

it('damage in partly expired kept messages is repaired', async () => {
  allowErrorLogs(/./);
  const at = await keepingDisk({ brokerProperties: { fileReservedTime: '24' } });
  await at.record(1);
  at.age(20);
  const young = await at.record(2);
  await at.squeeze();
  const master = at.cluster.master!;
  const path = `${KEPT}/${at.keptNames(master)[0]}`;
  const content = filesOf(master).readAll(path)!;
  content[100] = content[100]! ^ 1;
  filesOf(master).replace(path, content);
  master.service!.core.kept.archive.cache.clear();
  at.age(5);
  await at.pass(180_000);
  const bodies = await at.readAudit();
  await at.pass(180_000);

  expect(at.states()).toEqual(['complete', 'complete']);
  expect([...bodies, ...(await at.readAudit())]).toEqual(young);
});

it('the consumed kept messages of a deleted topic leave the disk', async () => {
  const at = await keepingDisk({ brokers: 1 });
  const master = at.cluster.master!;
  const isOnDisk = () =>
    at.keptNames(master).some((name) => filesOf(master).readAll(`${KEPT}/${name}`)!.includes('SECRET'));
  await at.cluster.createTopic('chats', 1);
  await at.run(at.producer.send({ topic: 'chats', body: 'SECRET' }));
  await at.record(10);
  await at.squeeze();
  await at.catchUp({ topic: 'chats', group: 'readers' });
  await at.pass(130_000);
  expect(isOnDisk()).toBe(true);

  await at.run(at.admin.topics.delete('chats', { cluster: 'DefaultCluster' }));
  await at.pass();
  expect(isOnDisk()).toBe(false);
});

it('kept files that only a slave has are reported after the switch is off, and reach a new replica', async () => {
  const at = await keepingDisk();
  const bodies = await at.record(3);
  await at.sendFiles(4);
  await at.catchUp();
  at.fillTo(87, [at.slave()]);
  await at.pass();
  at.fillTo(0);
  const replicas = await at.run(at.admin.retention.stopKeepingFiles({ brokerName: 'broker-a' }));
  expect(replicas.map(({ retention }) => retention?.keptFileCount)).toEqual([0, 1]);

  await at.pass(130_000);
  const former = await at.failOver();
  await at.restart(former, (files) => files.removeTree('/store'));
  await at.pass();
  await at.until(() => at.cluster.isComplete());
  await at.failOver();
  expect(await at.readAudit()).toEqual(bodies);
});
