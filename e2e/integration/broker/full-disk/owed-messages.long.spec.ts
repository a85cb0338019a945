import { capabilities } from '@batonmq/broker';
import { tieredStorage } from '@batonmq/broker-tiered';
import { LiteConsumer, Producer } from '@batonmq/client';
import { TRACE_TOPIC } from '@batonmq/message';
import { SimulatedObjectStore } from '@batonmq/simulation';
import { text } from '../../support/client-fixture';
import { allowErrorLogs } from '../../support/error-logs';
import { PopScenario } from '../../support/pop-scenario';
import { FILE_BYTES, PASSES_MS, fillingDisk } from './filling-disk';

const QUEUES = { readQueueNums: 1, writeQueueNums: 1, perm: 6 };
const DAYS_MS = 4 * 86_400_000;

describe('a filling disk', () => {
  it('deletes the consumed files on every replica, keeps the unread ones, and causes no election', async () => {
    const at = await fillingDisk({ brokers: 2 });
    const { epoch } = at.master().role;
    await at.sendFiles(4);
    await at.catchUp();
    const unread = await at.sendFiles(4);
    at.fillTo(87);
    await at.pass();

    expect(at.deletedFiles()).toEqual([4, 4]);
    expect([at.master().role.epoch, at.master().store.status().unexpiredFilesDeleted]).toEqual([epoch, 0]);
    at.cluster.master!.kill();
    expect(await at.catchUp()).toEqual(unread);
  });

  it('keeps on a slave what its master would keep, although the master has room', async () => {
    const at = await fillingDisk({ brokers: 2 });
    const slave = at.cluster.brokers.find((one) => one !== at.cluster.master)!;
    await at.sendFiles(4);
    await at.catchUp();
    const unread = await at.sendFiles(4);
    at.fillTo(92, [slave]);
    await at.pass();

    expect([at.master().store.log.minOffset(), slave.service!.store.log.minOffset()]).toEqual([0, 4 * FILE_BYTES]);
    at.cluster.master!.kill();
    expect(await at.catchUp()).toEqual(unread);
  });

  it('hands the role to a replica with room, and keeps the backlog on both', async () => {
    const at = await fillingDisk({ brokers: 2 });
    const full = at.cluster.master!;
    const unread = await at.sendFiles(4);
    at.fillTo(92, [full]);
    await at.pass();

    expect(at.cluster.master).not.toBe(full);
    expect([await at.rejection(), at.deletedFiles()]).toEqual(['', [0, 0]]);
    expect(await at.catchUp()).toEqual([...unread, 'probe']);
  });

  it.each([
    ['true', 1],
    ['false', 9],
  ])('obeys cleanFileForciblyEnable=%s, also as a live update that is undone', async (value, files) => {
    const at = await fillingDisk();
    await at.sendFiles(4);
    await at.catchUp();
    await at.sendFiles(4);
    await at.run(at.admin.brokers.updateConfig(at.address, 'cleanFileForciblyEnable', value));
    at.fillTo(87);
    await at.pass(90_000);
    expect(at.files()).toEqual([files]);

    await at.run(at.admin.brokers.updateConfig(at.address, 'cleanFileForciblyEnable', ''));
    await at.catchUp();
    const unread = await at.sendFiles(3);
    await at.pass();
    expect(at.files()[0]).toBeLessThanOrEqual(4);
    expect(await at.catchUp()).toEqual(unread);
  });

  it('still deletes unread messages when they expire', async () => {
    const at = await fillingDisk();
    await at.sendFiles(4);
    await at.run(at.admin.brokers.updateConfig(at.address, 'fileReservedTime', '0'));
    at.fillTo(92);
    await at.pass();
    expect(at.files()).toEqual([1]);
  });
});

describe('what holds the log', () => {
  it('a topic that no group has read, until it is deleted', async () => {
    const at = await fillingDisk();
    await at.cluster.createTopic('audit', 1);
    await at.sendFiles(4, { topic: 'audit' });
    at.fillTo(92);
    await at.pass();
    expect(at.deletedFiles()).toEqual([0]);
    expect(await at.rejection()).toContain('mqadmin deleteTopic -c DefaultCluster -t audit');

    await at.run(at.admin.topics.delete('audit', { address: at.address }));
    await at.pass();
    expect(at.files()).toEqual([1]);
  });

  it.each([true, false])(
    'not a deleted group (cleanOffset=%s), but the later messages of its topic',
    async (cleans) => {
      const at = await fillingDisk();
      await at.sendFiles(4);
      await at.run(at.admin.groups.delete(at.address, 'billing', cleans));
      const later = await at.sendFiles(4);
      at.fillTo(87);
      await at.pass();

      expect(at.deletedFiles()).toEqual([4]);
      expect(await at.run(at.admin.topics.groupsAt(at.address, 'orders'))).toEqual(cleans ? [] : ['billing']);
      expect((await at.catchUp({ group: 'shipping' })).slice(-later.length)).toEqual(later);
    },
  );

  it('not traces, nor a topic that only a broadcasting group has read, even after a failover', async () => {
    const at = await fillingDisk({ brokers: 2 });
    for (const topic of ['prices', TRACE_TOPIC]) await at.run(at.producer.send({ topic, body: 'first' }));
    await at.catchUp({ group: 'caches', topic: 'prices', broadcast: true });
    await at.catchUp({ group: 'tracer', topic: TRACE_TOPIC });
    await at.sendFiles(2, { topic: 'prices' });
    await at.sendFiles(2, { topic: TRACE_TOPIC });
    at.cluster.master!.start();
    at.fillTo(87);
    await at.pass();
    expect(at.files()).toEqual([1, 1]);
  });

  it('not the messages of a compacted topic', async () => {
    const at = await fillingDisk();
    const attributes = '+cleanup.policy=COMPACTION';
    await at.run(at.admin.topics.save(at.address, { topicName: 'prices', ...QUEUES, attributes }));
    const bodies = await at.sendFiles(3, { topic: 'prices', keys: 'book' });
    at.fillTo(87);
    await at.pass();
    expect(at.files()).toEqual([1]);
    expect(await at.catchUp({ topic: 'prices' })).toContain(bodies.at(-1));
  });

  it('not an offline group that has let messages of that topic expire, until it returns', async () => {
    const at = await fillingDisk();
    await at.cluster.createTopic('returns', 1);
    await at.run(at.producer.send({ topic: 'returns', body: 'first' }));
    await at.catchUp({ topic: 'returns' });
    await at.sendFiles(2, { topic: 'returns' });
    at.cluster.world.shiftWallClocks(DAYS_MS);
    await at.run(at.admin.brokers.deleteExpiredCommitLog(at.address));

    await at.sendFiles(3, { topic: 'returns' });
    const orders = await at.sendFiles(3);
    at.fillTo(87);
    await at.pass(2 * PASSES_MS);
    expect(at.files()).toEqual([4]);
    expect(await at.catchUp()).toEqual(orders);

    await at.catchUp({ topic: 'returns' });
    const returns = await at.sendFiles(3, { topic: 'returns' });
    await at.pass();
    expect(await at.catchUp({ topic: 'returns' })).toEqual(returns);
  });

  it('a topic that an online group has dropped, until that group is reset or lets its messages expire', async () => {
    const at = await fillingDisk();
    await at.run(at.producer.send({ topic: 'refunds', body: 'first' }));
    await at.consume({ topic: 'refunds' }, () => {});
    await at.sendFiles(3);
    await at.catchUp({ group: 'audit' });
    at.fillTo(92);
    await at.pass(2 * PASSES_MS);
    expect(await at.rejection()).toContain('mqadmin resetOffsetByTime -g billing -t orders -s now');

    await at.run(at.admin.groups.reset(at.address, 'billing', 'orders', 'end'));
    await at.pass();
    expect(at.files()).toEqual([1]);

    at.fillTo(0);
    await at.pass(2000);
    await at.sendFiles(3);
    at.cluster.world.shiftWallClocks(DAYS_MS);
    await at.run(at.admin.brokers.deleteExpiredCommitLog(at.address));
    await at.sendFiles(3);
    await at.catchUp({ group: 'audit' });
    at.fillTo(87);
    await at.pass();
    expect(at.files()).toEqual([1]);
  });

  it('an open transaction, which can still be committed on the full disk', async () => {
    const at = await fillingDisk();
    let decide = (_: 'commit'): void => {};
    const decision = new Promise<'commit'>((resolve) => {
      decide = resolve;
    });
    const producer = new Producer({
      ...at.client,
      group: 'shop',
      checkTransaction: async () => 'unknown',
    });
    const result = producer.sendInTransaction({ topic: 'orders', body: 'paid' }, () => decision);
    await at.sendFiles(3);
    await at.catchUp();
    at.fillTo(92);
    await at.pass();
    expect(await at.rejection()).toContain('pending open transactions hold the oldest file');

    decide('commit');
    await at.run(result);
    expect(await at.catchUp()).toEqual(['paid']);
  });

  it('no transaction that has long been undecided, which a check can still commit', async () => {
    const at = await fillingDisk({ brokers: 2, brokerProperties: { transactionCheckInterval: '1000' } });
    let answer: 'unknown' | 'commit' = 'unknown';
    const producer = new Producer({ ...at.client, group: 'shop', checkTransaction: async () => answer });
    await at.run(producer.sendInTransaction({ topic: 'orders', body: 'paid' }, async () => 'unknown'));
    for (const round of [1, 2]) {
      await at.sendFiles(3);
      await at.catchUp();
      at.fillTo(87);
      await at.pass();
      expect([round, at.files()]).toEqual([round, [1, 1]]);
    }

    answer = 'commit';
    at.cluster.master!.kill();
    await at.pass();
    expect(await at.catchUp()).toEqual(['paid']);
  });

  it('an orphaned transaction on every replica, until the cluster is told to give it up', async () => {
    allowErrorLogs(/deleting a commit log file with pending messages/);
    const at = await fillingDisk({ brokers: 2 });
    const producer = new Producer({ ...at.client, group: 'shop', checkTransaction: async () => 'unknown' });
    await at.run(producer.sendInTransaction({ topic: 'orders', body: 'paid' }, async () => 'unknown'));
    await at.run(producer.stop());
    await at.sendFiles(3);
    await at.catchUp();
    at.fillTo(92);
    await at.pass();
    expect(await at.rejection()).toContain('updateBrokerConfig -c DefaultCluster -k cleanFileForciblyEnable -v true');

    for (const { address } of at.cluster.brokers) {
      await at.run(at.admin.brokers.updateConfig(address, 'cleanFileForciblyEnable', 'true'));
    }
    await at.pass();
    expect(at.files()).toEqual([1, 1]);
  });

  it('a popped message, which is delivered again on the full disk and then acknowledged', async () => {
    const at = await PopScenario.start({}, 2);
    const fill = (percent: number): void => {
      for (const { machine } of at.cluster.brokers) machine.disk.foreignBytes = machine.disk.capacityBytes * percent;
    };
    await at.send('slow');
    await at.pop({ invisibleTime: 60_000 });
    for (let index = 0; index < 12; index++) {
      await at.send('x'.repeat(3700));
      await at.ack(...(await at.pop({ invisibleTime: 5000 })));
    }
    fill(0.92);
    await at.pass(PASSES_MS);
    const logStarts = () => at.cluster.brokers.map(({ service }) => service!.store.log.minOffset());
    expect(logStarts()).toEqual([0, 0]);

    await at.pass(40_000);
    const again = await at.pop({ invisibleTime: 5000 });
    expect(again).toHaveLength(1);
    await at.ack(...again);
    await at.pass(PASSES_MS);
    expect(Math.min(...logStarts())).toBeGreaterThanOrEqual(2 * FILE_BYTES);
    expect(await at.pop({ invisibleTime: 5000 })).toEqual([]);
  });
});

describe('lite groups', () => {
  async function withLiteGroup(options: Parameters<typeof fillingDisk>[0] = {}) {
    const at = await fillingDisk({ brokers: 2, ...options });
    await at.run(
      at.admin.topics.save(at.address, { topicName: 'replies', ...QUEUES, attributes: '+message.type=LITE' }),
    );
    await at.run(
      at.admin.groups.save(at.address, { groupName: 'gateway', attributes: { '+lite.bind.topic': 'replies' } }),
    );
    async function read(): Promise<string[]> {
      const bodies: string[] = [];
      const options = { ...at.client, group: 'gateway', topic: 'replies' };
      const consumer = new LiteConsumer(options, (message) => void bodies.push(text(message).trim()));
      await at.run(consumer.subscribe('session'));
      await at.pass(5000);
      await at.run(consumer.stop());
      return bodies;
    }
    return {
      ...at,
      read,
      sendLite: (files: number) => at.sendFiles(files, { topic: 'replies', liteTopic: 'session' }),
    };
  }

  it('hold only what they have not read, on slaves too', async () => {
    const at = await withLiteGroup();
    await at.sendLite(4);
    await at.read();
    const unread = await at.sendLite(4);
    at.fillTo(92);
    await at.pass();
    expect(Math.min(...at.deletedFiles())).toBeGreaterThanOrEqual(3);
    expect(await at.rejection()).toContain('mqadmin deleteSubGroup -c DefaultCluster -g gateway');

    at.cluster.master!.kill();
    await at.pass(5000);
    expect(await at.read()).toEqual(unread);
  });

  it('hold uploaded files, which hold nothing for other groups', async () => {
    let objects: SimulatedObjectStore;
    const at = await withLiteGroup({
      capabilities: [...capabilities, tieredStorage((settings, host) => objects.open(settings, host))],
      brokerProperties: { tieredStorageLevel: 'NOT_IN_DISK', objectStoreBucket: 'simulated' },
      prepare: ({ world }) => {
        objects = SimulatedObjectStore.of(world);
      },
    });
    await at.read();
    const uploaded = await at.sendFiles(4);
    const unread = await at.sendLite(4);
    at.fillTo(87);
    await at.pass(3 * PASSES_MS);
    expect(Math.min(...at.deletedFiles())).toBeGreaterThanOrEqual(3);
    expect([await at.read(), await at.catchUp()]).toEqual([unread, uploaded]);
  });

  it('hold nothing once they have let messages expire while offline', async () => {
    const at = await withLiteGroup();
    await at.sendLite(3);
    at.fillTo(80);
    await at.pass(2 * PASSES_MS);
    at.cluster.world.shiftWallClocks(DAYS_MS);
    for (const { address } of at.cluster.brokers) await at.run(at.admin.brokers.deleteExpiredCommitLog(address));

    await at.sendLite(3);
    at.fillTo(87);
    await at.pass();
    expect(at.files()).toEqual([1, 1]);
  });
});
