import { capabilities } from '@batonmq/broker';
import { tieredStorage } from '@batonmq/broker-tiered';
import { LiteConsumer, Producer } from '@batonmq/client';
import { TRACE_TOPIC } from '@batonmq/message';
import { SimulatedObjectStore } from '@batonmq/simulation';
import { text } from '../../support/client-fixture';
import { PopScenario } from '../../support/pop-scenario';
import { FILE_BYTES, PASSES_MS, fillingDisk } from './filling-disk';

const QUEUES = { readQueueNums: 1, writeQueueNums: 1, perm: 6 };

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

  it('deletes unread messages when they expire by a fileReservedTime that is set', async () => {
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
    expect(await at.rejection()).toContain('no group has read the oldest messages of audit');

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

  it('unread traces, only until sends would be rejected', async () => {
    const at = await fillingDisk();
    await at.run(at.producer.send({ topic: TRACE_TOPIC, body: 'first' }));
    await at.catchUp({ group: 'tracer', topic: TRACE_TOPIC });
    await at.sendFiles(2, { topic: TRACE_TOPIC });
    at.fillTo(90);
    await at.pass();
    expect([at.files(), await at.rejection()]).toEqual([[1], '']);
  });

  it('waiting dead letters, although another group has read past them', async () => {
    const at = await fillingDisk();
    await at.sendFiles(3);
    await at.catchUp({ maxRetries: 0 }, () => {
      throw new Error('declined');
    });
    expect(await at.catchUp({ group: 'alerts', topic: '%DLQ%billing' })).toHaveLength(12);
    at.fillTo(92);
    await at.pass();
    expect(await at.run(at.admin.deadLetters.count('billing'))).toBe(12);
    expect(await at.rejection()).toContain('the dead letters of the group billing');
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

  it('a topic that an online group has dropped, until that group is reset', async () => {
    const at = await fillingDisk();
    await at.run(at.producer.send({ topic: 'refunds', body: 'first' }));
    await at.consume({ topic: 'refunds' }, () => {});
    await at.sendFiles(3);
    await at.catchUp({ group: 'audit' });
    at.fillTo(92);
    await at.pass(2 * PASSES_MS);
    expect(await at.rejection()).toContain('the group billing has not read the oldest messages of orders');

    await at.run(at.admin.groups.reset(at.address, 'billing', 'orders', 'end'));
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

  it('a popped message, which is delivered again on the full disk and then acknowledged', async () => {
    const at = await PopScenario.start({ keepFilesInNewGroup: 'false' }, 2);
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
    expect(await at.rejection()).toContain('mqadmin giveUpMessages -b broker-a -t replies -g gateway');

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

  it('hold expired files until the disk needs their space', async () => {
    const at = await withLiteGroup();
    await at.sendLite(3);
    await at.passDays();
    expect(at.deletedFiles()).toEqual([0, 0]);

    at.fillTo(87);
    await at.pass();
    expect(at.files()).toEqual([1, 1]);
    const losses = at.metric('batonmq_storage_unread_deleted_total');
    expect(losses).toMatchObject([{ labels: { holder: 'lite-group', consumer_group: 'gateway', topic: 'replies' } }]);
  });

  it('hold nothing after their messages are given up, until they read again', async () => {
    const at = await withLiteGroup();
    await at.sendLite(3);
    at.fillTo(92);
    await at.pass();
    expect(await at.followAdvice()).toBe('-t replies -g gateway');
    at.fillTo(87);
    await at.pass();
    await at.sendLite(3);
    await at.pass();
    expect(at.files()).toEqual([1, 1]);

    await at.read();
    const unread = await at.sendLite(3);
    await at.pass();
    expect(await at.read()).toEqual(unread);
  });
});
