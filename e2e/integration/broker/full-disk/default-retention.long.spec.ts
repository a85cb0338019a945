import { capabilities } from '@batonmq/broker';
import { tieredStorage } from '@batonmq/broker-tiered';
import { Producer } from '@batonmq/client';
import { SimulatedObjectStore } from '@batonmq/simulation';
import { allowErrorLogs } from '../../support/error-logs';
import { DAYS_MS, fillingDisk } from './filling-disk';

const DELETED = 'batonmq_storage_unread_deleted_total';
const decline = (): never => {
  throw new Error('declined');
};

describe('without fileReservedTime', () => {
  it('consumed files expire on every replica, and unread messages and dead letters stay', async () => {
    const at = await fillingDisk({ brokers: 2 });
    await at.sendFiles(3);
    await at.catchUp();
    await at.send('declined');
    await at.catchUp({ maxRetries: 0 }, decline);
    const unread = await at.sendFiles(4);
    await at.passDays();
    expect(at.deletedFiles()).toEqual([3, 3]);
    await expect(at.run(at.admin.brokers.deleteExpiredCommitLog(at.address))).rejects.toThrow('may be unread');

    at.cluster.master!.kill();
    expect(await at.catchUp()).toEqual(unread);
    expect(await at.run(at.admin.deadLetters.count('billing'))).toBe(1);
  });

  it('expired owed messages go before sends would stop, and the log, doctor and a metric say whose', async () => {
    const at = await fillingDisk({ traceLevel: 'warn' });
    await at.cluster.createTopic('audit', 1);
    await at.sendFiles(1, { topic: 'audit' });
    await at.sendFiles(2);
    await at.passDays();
    const young = await at.sendFiles(3);
    at.fillTo(80);
    await at.pass();
    expect([at.deletedFiles(), at.metric(DELETED)]).toEqual([[0], []]);

    at.fillTo(87);
    await at.pass();
    const received = await at.catchUp();
    expect(received.slice(-young.length)).toEqual(young);
    const lost = 8 + young.length - received.length;
    expect(lost).toBeGreaterThan(4);
    expect(at.metric(DELETED)).toEqual(
      expect.arrayContaining([
        { labels: { holder: 'topic', consumer_group: '', topic: 'audit', is_owed: true }, value: 4 },
        { labels: { holder: 'group', consumer_group: 'billing', topic: 'orders', is_owed: true }, value: lost },
      ]),
    );
    expect(at.cluster.world.trace).toContainEqual(expect.stringMatching(/deleted owed messages.*billing/));
    const { findings } = await at.run(at.admin.doctor({ gracePeriodMs: 0 }));
    const { what } = findings.find(({ kind }) => kind === 'owed-deleted')!;
    expect(what).toContain(`billing / orders (${lost}), audit (4)`);
  });

  it('a group that has lost expired messages is still owed the younger ones', async () => {
    const at = await fillingDisk();
    await at.sendFiles(2);
    await at.passDays();
    const young = await at.sendFiles(3);
    at.fillTo(92);
    await at.pass(120_000);
    expect(await at.rejection()).toContain('the group billing has not read');
    expect((await at.catchUp()).slice(-young.length)).toEqual(young);
  });

  it('a slave that has needed the space of owed messages goes on deleting, and is not chosen as master', async () => {
    const at = await fillingDisk({ brokers: 3 });
    const master = at.cluster.master!;
    const [small, large] = at.cluster.brokers.filter((one) => one !== master);
    await at.cluster.createTopic('audit', 1);
    const audit = await at.sendFiles(2, { topic: 'audit' });
    await at.sendFiles(1);
    await at.passDays();
    await at.sendFiles(3);
    await at.catchUp();
    const warn = jest.spyOn(small!.service!.core.host.log, 'warn');
    at.fillTo(87, [small!]);
    await at.pass();
    expect(warn).toHaveBeenCalledWith(expect.objectContaining({ topic: 'audit' }), expect.stringContaining('owed'));
    const { log } = small!.service!.store;
    expect(log.maxOffset() - log.minOffset()).toBeLessThan(log.fileSize);

    at.fillTo(0);
    await at.pass();
    master.kill();
    expect(await at.catchUp({ group: 'auditors', topic: 'audit' })).toEqual(audit);
    expect(at.cluster.master).toBe(large);
  });

  it('tiered storage shortens the life of no owed message', async () => {
    let objects: SimulatedObjectStore;
    const at = await fillingDisk({
      brokers: 2,
      capabilities: [...capabilities, tieredStorage((settings, host) => objects.open(settings, host))],
      brokerProperties: {
        tieredStorageLevel: 'NOT_IN_DISK',
        objectStoreBucket: 'simulated',
        tieredStoreDeleteFileInterval: '60000',
      },
      prepare({ world }) {
        objects = SimulatedObjectStore.of(world);
      },
    });
    await at.send('declined');
    await at.catchUp({ maxRetries: 0 }, () => {
      throw new Error('declined');
    });
    const sent = await at.sendFiles(4);
    await at.pass(90_000);
    await at.passDays(at.cluster.brokers.toSorted((one) => (one === at.cluster.master ? 1 : -1)));
    expect(at.deletedFiles()).toEqual([0, 0]);
    await at.pass(200_000);
    expect([await at.catchUp(), await at.run(at.admin.deadLetters.count('billing'))]).toEqual([sent, 1]);

    at.fillTo(87);
    await at.pass();
    expect(at.files()).toEqual([1, 1]);
    expect(at.metric('batonmq_storage_unread_deleted_total')).toMatchObject([{ labels: { holder: 'dead-letters' } }]);
  });

  it.each(['sends would be rejected', 'it expires'])('a discarded transaction stays until %s', async (end) => {
    allowErrorLogs(/discard/);
    const at = await fillingDisk({ brokerProperties: { transactionCheckMax: '1' } });
    const producer = new Producer({ ...at.client, group: 'shop', checkTransaction: async () => 'unknown' });
    await at.run(producer.sendInTransaction({ topic: 'orders', body: 'paid' }, async () => 'unknown'));
    await at.pass(200_000);
    await at.sendFiles(3);
    await at.catchUp();
    at.fillTo(87);
    await at.pass();
    expect(await at.run(at.admin.owedMessagesOf(at.address))).toMatchObject({ discardedTransactions: 1 });
    at.fillTo(end === 'it expires' ? 0 : 90);
    await (end === 'it expires' ? at.passDays() : at.pass());
    expect([at.files(), await at.rejection()]).toEqual([[1], '']);
  });

  it('a removed queue of a compacted topic stays readable until its values are given up', async () => {
    const at = await fillingDisk();
    const topic = { topicName: 'prices', readQueueNums: 2, writeQueueNums: 2, perm: 6 };
    await at.run(at.admin.topics.save(at.address, { ...topic, attributes: '+cleanup.policy=COMPACTION' }));
    await at.pass(3000);
    await at.run(at.producer.send({ topic: 'prices', queueId: 1, keys: 'book', body: '12' }));
    await at.catchUp({ topic: 'prices' });
    await at.run(at.admin.topics.save(at.address, { ...topic, readQueueNums: 1, writeQueueNums: 1 }));
    await at.pass();
    expect(await at.catchUp({ topic: 'prices', group: 'later' })).toEqual(['12']);
    await at.run(at.admin.brokers.giveUpMessages(at.address, { topic: 'prices' }));
    await at.pass();
    expect(at.master().core.topics.get('prices')).toMatchObject({ readQueueNums: 1 });

    await at.run(at.producer.send({ topic: 'prices', keys: 'pen', body: '2' }));
    await at.run(at.admin.brokers.giveUpMessages(at.address, { topic: 'prices' }));
    await at.catchUp({ topic: 'prices' });
    await at.sendFiles(2);
    await at.catchUp();
    await at.passDays();
    expect(await at.run(at.admin.owedMessagesOf(at.address))).toMatchObject({ compactedTopics: [] });
  });

  it('a large disk takes sends and keeps owed messages for as long as a few GiB are free', async () => {
    const at = await fillingDisk();
    at.cluster.master!.machine.disk.capacityBytes = 200 * 2 ** 30;
    await at.sendFiles(2);
    await at.passDays();
    at.fillTo(93);
    await at.pass();
    expect([await at.rejection(), at.deletedFiles()]).toEqual(['', [0]]);
    const { findings } = await at.run(at.admin.doctor({ gracePeriodMs: 0 }));
    expect(findings.filter(({ kind }) => kind.startsWith('disk-'))).toMatchObject([{ kind: 'disk-filling' }]);

    await at.run(at.admin.brokers.updateConfig(at.address, 'diskSpaceWarningLevelRatio', '90'));
    await at.pass();
    expect(await at.rejection()).toContain('the disk is full');
  });
});

describe('a broadcasting member', () => {
  const member = { group: 'caches', topic: 'prices', broadcast: true, offsetFile: '/offsets.json' };

  async function withAbsentMember() {
    const at = await fillingDisk({ brokers: 2 });
    await at.cluster.createTopic('prices', 1);
    await at.sendFiles(2, { topic: 'prices' });
    await at.catchUp(member);
    await at.catchUp(member);
    return { ...at, unread: await at.sendFiles(3, { topic: 'prices' }) };
  }

  it('finds its messages after an absence and a failover, although the disk has deleted what it had read', async () => {
    const at = await withAbsentMember();
    at.cluster.master!.start();
    at.fillTo(87);
    await at.pass(90_000);
    expect(Math.min(...at.deletedFiles())).toBeGreaterThan(0);
    expect(await at.catchUp(member)).toEqual(at.unread);
  });

  it('stops no send while it is away, and does not keep the replica group from being drained', async () => {
    const at = await withAbsentMember();
    expect(await at.run(at.admin.owedMessagesOf(at.address))).toMatchObject({
      backlogs: [],
      topicsWithoutReaders: [],
      unowedBacklogs: [{ group: 'caches', topic: 'prices', count: at.unread.length }],
    });
    at.fillTo(90);
    await at.pass();
    expect([at.files(), await at.rejection()]).toEqual([[1, 1], '']);
  });

  it('is forgotten after 72 hours', async () => {
    const at = await withAbsentMember();
    await at.consume({ ...member, offsetFile: undefined, from: 'last' }, () => {});
    await at.pass();
    await at.passDays();
    await at.pass(70_000);
    await at.sendFiles(2, { topic: 'prices' });
    await at.pass();
    at.fillTo(87);
    await at.pass();
    expect(at.files()).toEqual([1, 1]);
  });

  it('is owed its backlog across restarts and days, although it is too slow to pull', async () => {
    const at = await fillingDisk();
    await at.cluster.createTopic('prices', 1);
    const consumer = await at.consume({ ...member, from: 'first' }, () => new Promise(() => {}));
    consumer.on('error', () => {});
    await at.fillBuffer('prices');
    await at.sendFiles(3, { topic: 'prices' });
    await at.pass();
    const backlogs = async () => (await at.run(at.admin.owedMessagesOf(at.address))).backlogs;
    const owed = await backlogs();
    at.fillTo(92);
    at.cluster.master!.start();
    await at.pass(180_000);
    expect(await at.rejection()).toContain('the group caches has not read');

    at.fillTo(0);
    await at.passDays();
    at.cluster.master!.start();
    await at.pass(180_000);
    expect(await backlogs()).toEqual(owed);
  });

  it('finds the messages of a queue that was added while it was away', async () => {
    const at = await fillingDisk();
    await at.cluster.createTopic('prices', 1);
    await at.catchUp(member);
    await at.run(at.admin.createTopic(at.address, 'prices', 2));
    await at.pass(40_000);
    const sent = await at.sendFiles(3, { topic: 'prices', queueId: 1 });
    await at.catchUp({ topic: 'prices' });
    at.fillTo(87);
    await at.pass();
    expect(await at.catchUp(member)).toEqual(sent);
  });

  it.each(['is forgotten', 'loses its group'])('leaves nothing waiting that it has read when it %s', async (how) => {
    const at = await fillingDisk();
    await at.cluster.createTopic('prices', 1);
    await at.sendFiles(2, { topic: 'prices' });
    await at.catchUp(member);
    await at.pass();
    if (how === 'is forgotten') {
      at.cluster.world.shiftWallClocks(DAYS_MS);
      Object.assign(at.master().store.expiryClock, { trustedOffsetMs: Infinity });
    } else {
      await at.run(at.admin.groups.delete(at.address, 'caches', false));
    }
    await at.pass(70_000);
    expect(at.master().core.members.byTopic().size).toBe(0);
    expect(await at.run(at.admin.owedMessagesOf(at.address))).toMatchObject({ topicsWithoutReaders: [] });
  });

  it('leaves what it has not read to the first group when it is forgotten', async () => {
    const at = await fillingDisk();
    await at.cluster.createTopic('prices', 1);
    await at.catchUp(member);
    await at.pass();
    await at.passDays();
    const sent = await at.sendFiles(3, { topic: 'prices' });
    await at.pass(70_000);
    at.fillTo(92);
    await at.pass();
    expect(await at.catchUp({ topic: 'prices' })).toEqual(sent);
  });

  it('does not end the claim that offline clustering members of its group have in another topic', async () => {
    const at = await fillingDisk();
    await at.cluster.createTopic('prices', 1);
    const sent = await at.sendFiles(3);
    await at.catchUp({ group: 'other' });
    const consumer = await at.consume({ ...member, group: 'billing' }, () => {});
    at.fillTo(87);
    await at.pass();
    await at.run(consumer.stop());
    expect(await at.catchUp()).toEqual(sent);
  });

  it('keeps what it has fetched but not finished', async () => {
    const at = await fillingDisk();
    await at.cluster.createTopic('prices', 1);
    await at.consume({ ...member, from: 'first' }, () => new Promise(() => {}));
    await at.sendFiles(3, { topic: 'prices' });
    at.fillTo(87);
    await at.pass();
    expect(at.deletedFiles()).toEqual([0]);
  });
});
