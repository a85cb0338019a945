import { Producer, SimpleConsumer } from '@batonmq/client';
import { allowErrorLogs } from '../../support/error-logs';
import { fillingDisk } from './filling-disk';

type Disk = Awaited<ReturnType<typeof fillingDisk>>;

interface Holder {
  /** The commands that the rejections give, one after the other. */
  readonly advice: readonly string[];
  /** Leaves messages that hold the log. */
  hold(at: Disk): Promise<unknown>;
  /** The advice covers only the messages that exist when it is followed. */
  readonly isOnce?: boolean;
}

const toAudit = (at: Disk) => at.sendFiles(2, { topic: 'audit' });

const HOLDERS: Record<string, Holder> = {
  'a topic that nobody reads': { advice: ['-t audit'], hold: toAudit },
  'a group that has read once': {
    advice: ['-t audit -g test'],
    async hold(at) {
      if (at.master().core.groups.get('test') === undefined) await at.catchUp({ group: 'test', topic: 'audit' });
      await toAudit(at);
    },
  },
  'a broadcasting member that is stuck beside one that reads': {
    advice: ['-t audit -g caches'],
    async hold(at) {
      const member = { group: 'caches', topic: 'audit', broadcast: true };
      if (at.master().core.groups.get('caches') === undefined) {
        await at.consume({ ...member, ordered: true }, () => new Promise(() => {}));
        await at.consume(member, () => {});
      }
      await toAudit(at);
    },
  },
  'a broadcasting member that is stuck, and is the only reader': {
    advice: ['-t audit -g caches'],
    async hold(at) {
      if (at.master().core.groups.get('caches') === undefined) {
        await at.consume({ group: 'caches', topic: 'audit', broadcast: true }, () => new Promise(() => {}));
        await at.fillBuffer('audit');
      }
      await toAudit(at);
    },
  },
  'a queue that is written but not read': {
    advice: ['-t wide -g test'],
    async hold(at) {
      if (at.master().core.groups.get('test') === undefined) {
        await at.run(
          at.admin.topics.save(at.address, { topicName: 'wide', readQueueNums: 1, writeQueueNums: 2, perm: 6 }),
        );
        await at.pass(3000);
        await at.consume({ group: 'test', topic: 'wide' }, () => {});
      }
      await at.sendFiles(2, { topic: 'wide' });
    },
  },
  'dead letters': {
    advice: ['-t %DLQ%strict'],
    async hold(at) {
      await toAudit(at);
      await at.catchUp({ group: 'strict', topic: 'audit', maxRetries: 0 }, () => {
        throw new Error('declined');
      });
    },
  },
  'a delay level': {
    advice: ['--pending delayed-messages'],
    isOnce: true,
    hold: (at) => at.run(at.producer.send({ topic: 'orders', body: 'later', delayLevel: 18 })),
  },
  'timers that are too many to move': {
    advice: ['--pending timer-messages'],
    isOnce: true,
    hold: (at) => at.sendFiles(2, { delayMs: 86_400_000 }),
  },
  'a pop that is invisible for an hour': {
    advice: ['--pending popped-messages'],
    isOnce: true,
    async hold(at) {
      await at.run(at.producer.send({ topic: 'audit', body: 'a job' }));
      const worker = new SimpleConsumer({ ...at.client, group: 'workers', topic: 'audit', invisibleMs: 3_600_000 });
      expect(await at.run(worker.receive())).toHaveLength(1);
    },
  },
  'an orphaned transaction': {
    advice: ['--pending open-transactions'],
    isOnce: true,
    async hold(at) {
      const producer = new Producer({ ...at.client, group: 'shop', checkTransaction: async () => 'unknown' });
      await at.run(producer.sendInTransaction({ topic: 'orders', body: 'paid' }, async () => 'unknown'));
      await at.run(producer.stop());
    },
  },
};

it.each(Object.entries(HOLDERS))('the advice for %s frees every replica, and lasts', async (_name, holder) => {
  allowErrorLogs(/deleting a commit log file with pending messages|half message expired/);
  const at = await fillingDisk({ brokers: 2 });
  await at.cluster.createTopic('audit', 1);
  const fill = async (): Promise<void> => {
    await at.sendFiles(3);
    await at.catchUp();
    at.fillTo(92);
    await at.pass();
  };
  await holder.hold(at);
  await fill();
  for (const advice of holder.advice) {
    expect(await at.followAdvice()).toBe(advice);
    await at.pass();
  }
  expect(at.files()).toEqual([1, 1]);

  at.fillTo(0);
  at.cluster.master!.start();
  await at.pass();
  if (holder.isOnce !== true) await holder.hold(at);
  await fill();
  expect(at.files()).toEqual([1, 1]);
});

it.each([
  ['a group', { topic: 'orders', group: 'billing' }],
  ['a topic without readers', { topic: 'audit' }],
])('giving up for %s deletes nothing by itself, and ends when it is read again', async (_name, whose) => {
  const at = await fillingDisk();
  const { topic } = whose;
  await at.cluster.createTopic('audit', 1);
  const givenUp = await at.sendFiles(2, { topic });
  await at.run(at.admin.brokers.giveUpMessages(at.address, whose));
  await at.pass();
  expect(await at.catchUp({ topic })).toEqual(givenUp);

  const later = await at.sendFiles(3, { topic });
  at.fillTo(92);
  await at.pass();
  expect(await at.catchUp({ topic })).toEqual(later);
});

it('refuses names that match nothing', async () => {
  const at = await fillingDisk();
  const giveUp = (whose: Parameters<typeof at.admin.brokers.giveUpMessages>[1]) =>
    at.run(at.admin.brokers.giveUpMessages(at.address, whose));
  await expect(giveUp({ topic: 'order' })).rejects.toThrow('has no topic order');
  await expect(giveUp({ topic: 'orders', group: 'biling' })).rejects.toThrow('has no group biling');
  await expect(giveUp({ topic: 'orders' })).rejects.toThrow('expected a group, because orders has readers');
  await expect(giveUp({ pending: 'timers' })).rejects.toThrow(/expected one of .*timer-messages.*found timers/);
});

it('the messages of queues that were removed unread hold no file', async () => {
  const at = await fillingDisk();
  await at.run(at.admin.createTopic(at.address, 'orders', 2));
  await at.run(at.producer.send({ topic: 'orders', queueId: 1, body: 'given up' }));
  const topic = { topicName: 'orders', readQueueNums: 1, writeQueueNums: 1, perm: 6 };
  await at.run(at.admin.topics.save(at.address, topic, { allowsUnread: true }));
  await at.sendFiles(3);
  await at.catchUp();
  at.fillTo(87);
  await at.pass();
  expect(at.files()).toEqual([1]);
});
