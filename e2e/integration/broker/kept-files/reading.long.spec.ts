import { SimpleConsumer } from '@batonmq/client';
import { text } from '../../support/client-fixture';
import { QUEUES, keepingDisk } from './keeping-disk';

/** Six messages of `audit`, a minute apart, in three log files that are deleted. */
async function withKept() {
  const at = await keepingDisk();
  const bodies = [];
  for (let round = 0; round < 3; round++) {
    for (const tags of ['even', 'odd']) {
      bodies.push(...(await at.record(1, { tags })));
      await at.pass(60_000);
    }
    await at.sendFiles(1);
  }
  const before = await at.run(at.admin.messages.all('audit'));
  await at.squeeze();
  expect(at.master().store.minOffsetInQueue('audit', 0)).toBe(6);
  return { ...at, bodies, before };
}

it('kept messages have their ids, offsets and times, and every query finds them', async () => {
  const at = await withKept();
  const { messages } = at.admin;
  const third = at.before[2]!;
  const [queue] = await at.run(messages.queues('audit'));

  expect(await at.run(messages.all('audit'))).toEqual(at.before);
  expect(
    await at.run(messages.atLogOffset({ address: at.address, brokerName: 'broker-a' }, third.physicalOffset, 'audit')),
  ).toEqual(third);
  expect(await at.run(messages.byId('audit', third.messageId))).toEqual([third]);
  expect(await at.run(messages.byKey('audit', 'a2'))).toEqual([third]);
  expect(await at.run(messages.offsetAt(queue!, third.storeTimestamp))).toBe(2);
});

it('ordered, filtering, broadcasting and popping consumers read them, and fail them', async () => {
  const at = await withKept();
  // Otherwise the first reader would be the only one that they wait for.
  await at.setAttributes('audit', '+reserve.time=1000');
  const audit = { topic: 'audit' };
  expect(await at.catchUp({ ...audit, group: 'ordered', ordered: true })).toEqual(at.bodies);
  expect(await at.catchUp({ ...audit, group: 'odd', subscription: 'odd' })).toEqual(['a1', 'a3', 'a5']);
  expect(await at.catchUp({ ...audit, group: 'everyone', broadcast: true })).toEqual(at.bodies);
  const worker = new SimpleConsumer({ ...at.client, ...audit, group: 'workers' });
  expect((await at.run(worker.receive())).map(text)).toEqual(at.bodies);

  const attempts: string[] = [];
  const consumer = await at.consume({ ...audit, group: 'failing', from: 'first' }, (message) => {
    attempts.push(text(message));
    if (attempts.length === 1) throw new Error('not yet');
  });
  consumer.on('error', () => {});
  await at.until(() => attempts.length === 7);
  expect(attempts.at(-1)).toBe('a0');
});

it('a group is reset into them', async () => {
  const at = await withKept();
  await at.setAttributes('audit', '+reserve.time=1000');
  await at.readAudit();
  const plan = await at.run(at.admin.offsets.planReset('auditors', 'audit', at.before[3]!.storeTimestamp));
  await at.run(plan.apply());
  expect(await at.readAudit()).toEqual(at.bodies.slice(3));
});

it('a batch queue and a message larger than a chunk are kept whole', async () => {
  const at = await keepingDisk({
    brokerProperties: { mappedFileSizeCommitLog: String(4 << 20), maxMessageSize: String(2 << 20) },
  });
  await at.run(
    at.admin.topics.save(at.address, { topicName: 'batches', ...QUEUES, attributes: '+queue.type=BatchCQ' }),
  );
  await at.pass(3000);
  await at.run(at.producer.sendBatch(['b0', 'b1', 'b2'].map((body) => ({ topic: 'batches', body }))));
  const large = Buffer.from(at.client.host.random.bytes(1_500_000));
  await at.run(at.producer.send({ topic: 'audit', body: large }));
  for (let count = 0; count < 6; count++) await at.run(at.producer.send({ topic: 'orders', body: large }));
  await at.squeeze(0);

  expect(at.master().store.minOffsetInQueue('batches', 0)).toBe(3);
  expect(await at.catchUp({ topic: 'batches', group: 'batch-readers' })).toEqual(['b0', 'b1', 'b2']);
  const [found] = await at.run(at.admin.messages.all('audit'));
  expect(large.equals(found!.body)).toBe(true);
});

it('many messages between others are kept in several chunks, and copied to a new replica', async () => {
  const at = await keepingDisk({
    brokerProperties: { mappedFileSizeCommitLog: String(4 << 20), maxMessageSize: '1000000' },
  });
  const bodies: string[] = [];
  for (let round = 0; round < 30; round++) {
    const batch = Array.from({ length: 70 }, (_, index) => `${round}-${index}`);
    await at.run(at.producer.sendBatch(batch.map((body) => ({ topic: 'audit', body: body.padEnd(1000) }))));
    await at.run(at.producer.sendBatch(batch.map((body) => ({ topic: 'orders', body: body.padEnd(3000) }))));
    bodies.push(...batch);
  }
  await at.squeeze(0);
  expect(at.master().store.minOffsetInQueue('audit', 0)).toBeGreaterThan(1500);

  const slave = at.slave();
  await at.restart(slave, (files) => files.removeTree('/store'));
  await at.until(() => slave.service!.core.kept.state === 'complete' && at.keptNames(slave).length > 0);
  await at.pass(10_000);
  await at.failOver();
  expect(await at.catchUp({ topic: 'audit', group: 'auditors', ordered: true })).toEqual(bodies);
});

it('a deleted topic leaves the disk, and one of the same name begins empty', async () => {
  const at = await withKept();
  await at.run(at.admin.topics.delete('audit', { cluster: 'DefaultCluster' }));
  await at.cluster.createTopic('audit', 1);
  const later = await at.record(1);
  expect((await at.run(at.admin.messages.all('audit'))).map(text)).toEqual(later);
  await at.pass(10_000);
  expect(at.cluster.brokers.map(at.keptNames)).toEqual([[], []]);
});

it('a store that has lost its consume queues continues behind its kept messages', async () => {
  const at = await keepingDisk({ brokers: 1 });
  const bodies = await at.record(2);
  await at.squeeze();
  await at.restart(at.cluster.master!, (files) => {
    for (const name of ['consumequeue/audit', 'manifest.json']) files.removeTree(`/store/${name}`);
  });
  await at.until(() => at.cluster.master !== undefined);
  await at.pass(5000);
  bodies.push(...(await at.record(1)));
  expect(await at.readAudit()).toEqual(bodies);
});

it('kept files are on the volume of a log that has a directory of its own', async () => {
  const at = await keepingDisk({ brokers: 1, brokerProperties: { storePathCommitLog: '/volume/log' } });
  const bodies = await at.record(2);
  await at.squeeze();
  await at.restart(at.cluster.master!, (files) => expect(files.list('/volume/log/kept')).toHaveLength(1));
  await at.until(() => at.cluster.master !== undefined);
  expect(await at.readAudit()).toEqual(bodies);
});
