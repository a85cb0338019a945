import { LiteConsumer, NonRetryableError, Producer, SimpleConsumer } from '@batonmq/client';
import { text } from '../../support/client-fixture';
import { FILE_BYTES } from '../full-disk/filling-disk';
import { keepingDisk, type KeepingDisk } from './keeping-disk';

const LONG_MS = 900_000;
const LEVELS = '1s 2s 15m';

/** Leaves something in the oldest log file. @returns a check that it is still delivered, `LONG_MS` later */
type Holder = (at: KeepingDisk) => Promise<() => Promise<void>>;

async function readLite(at: KeepingDisk, group: string, names: readonly string[], topic = 'chats'): Promise<string[]> {
  const bodies: string[] = [];
  const consumer = new LiteConsumer({ ...at.client, group, topic }, (one) => void bodies.push(text(one)));
  await at.run(consumer.start());
  for (const name of names) await at.run(consumer.subscribe(name));
  await at.pass(5000);
  await at.run(consumer.stop());
  return bodies.sort();
}

const withTopic = async (at: KeepingDisk, topic: string, body?: string): Promise<void> => {
  await at.cluster.createTopic(topic, 1);
  if (body !== undefined) await at.run(at.producer.send({ topic, body }));
};
const read = (at: KeepingDisk, topic: string) => at.catchUp({ topic, group: `${topic}-readers` });

const HOLDERS: Record<string, Holder> = {
  async 'an unread topic'(at) {
    const bodies = await at.record(3);
    return async () => expect(await at.readAudit()).toEqual(bodies);
  },
  async 'a stopped group'(at) {
    await withTopic(at, 'quiet', 'read');
    await read(at, 'quiet');
    await at.run(at.producer.send({ topic: 'quiet', body: 'unread' }));
    return async () => expect(await read(at, 'quiet')).toEqual(['unread']);
  },
  async 'a delay level'(at) {
    await withTopic(at, 'later');
    await at.run(at.producer.send({ topic: 'later', body: 'delayed', delayLevel: 3 }));
    return async () => expect(await read(at, 'later')).toEqual(['delayed']);
  },
  async 'a long timer'(at) {
    await withTopic(at, 'timed');
    await at.run(at.producer.send({ topic: 'timed', body: 'timed', delayMs: LONG_MS }));
    return async () => expect(await read(at, 'timed')).toEqual(['timed']);
  },
  async pops(at) {
    await withTopic(at, 'jobs', 'done');
    await at.run(at.producer.send({ topic: 'jobs', body: 'abandoned' }));
    const options = { ...at.client, group: 'workers', topic: 'jobs', invisibleMs: LONG_MS };
    const worker = new SimpleConsumer(options);
    const [done, abandoned] = await at.run(worker.receive());
    await at.run(worker.acknowledge(done!));
    expect(text(abandoned!)).toBe('abandoned');
    return async () => expect((await at.run(worker.receive())).map(text)).toEqual(['abandoned']);
  },
  async 'a dead letter'(at) {
    await withTopic(at, 'invoices', 'bad');
    await at.catchUp({ topic: 'invoices', group: 'strict' }, () => {
      throw new NonRetryableError('bad');
    });
    const [letter] = await at.run(at.admin.messages.all('%DLQ%strict'));
    return async () => {
      const kept = await at.run(at.admin.messages.all('%DLQ%strict'));
      expect(kept).toEqual([letter]);
      expect(await at.run(at.admin.deadLetters.redrive('strict', { topic: 'invoices' }))).toBe(1);
      expect(await at.catchUp({ topic: 'invoices', group: 'strict' })).toEqual(['bad']);
    };
  },
  async 'lite topics'(at) {
    await at.setAttributes('chats', '+message.type=LITE');
    const groups = { fast: {}, slow: {}, all: { '+lite.sub.wildcard': 'true' } };
    for (const [groupName, more] of Object.entries(groups)) {
      const attributes = { '+lite.bind.topic': 'chats', ...more };
      await at.run(at.admin.groups.save(at.address, { groupName, attributes }));
    }
    await at.pass(3000);
    const send = (liteTopic: string, body: string) => at.run(at.producer.send({ topic: 'chats', liteTopic, body }));
    await send('ann', 'ann 1');
    expect(await readLite(at, 'fast', ['ann'])).toEqual(['ann 1']);
    await send('ann', 'ann 2');
    await send('bob', 'bob 1');
    return async () => {
      expect(await readLite(at, 'fast', ['ann'])).toEqual(['ann 2']);
      expect(await readLite(at, 'slow', ['ann', 'bob'])).toEqual(['ann 1', 'ann 2', 'bob 1']);
      expect(await readLite(at, 'all', [])).toEqual(['ann 1', 'ann 2', 'bob 1']);
    };
  },
  async 'a redriven letter of a lite group'(at) {
    await at.setAttributes('hooks', '+message.type=LITE');
    const attributes = { '+lite.bind.topic': 'hooks', '+lite.sub.wildcard': 'true' };
    for (const groupName of ['senders', 'loggers']) {
      await at.run(at.admin.groups.save(at.address, { groupName, attributes }));
    }
    await at.pass(3000);
    await at.run(at.producer.send({ topic: 'hooks', liteTopic: 'acme', body: 'bad' }));
    const failing = new LiteConsumer({ ...at.client, group: 'senders', topic: 'hooks' }, () => {
      throw new NonRetryableError('declined');
    }).on('error', () => {});
    await at.run(failing.start());
    await at.pass(5000);
    await at.run(failing.stop());
    await at.run(at.admin.deadLetters.redrive('senders'));
    await at.run(at.producer.send({ topic: 'hooks', liteTopic: 'acme', body: 'good' }));
    return async () => {
      expect(await readLite(at, 'senders', [], 'hooks')).toEqual(['bad', 'good']);
      // The messages that `loggers` still needs can be replayed from the kept files.
      const plan = await at.run(at.admin.offsets.planReset('senders', 'hooks', 1, { liteTopic: 'acme' }));
      await at.run(plan.apply());
      expect(await readLite(at, 'senders', [], 'hooks')).toEqual(['bad', 'bad', 'good']);
      expect(await readLite(at, 'loggers', [], 'hooks')).toEqual(['bad', 'good']);
    };
  },
  async 'a lite topic without a group'(at) {
    await at.setAttributes('rooms', '+message.type=LITE');
    await at.pass(3000);
    await at.run(at.producer.send({ topic: 'rooms', liteTopic: 'lobby', body: 'hello' }));
    return async () => {
      const attributes = { '+lite.bind.topic': 'rooms' };
      await at.run(at.admin.groups.save(at.cluster.master!.address, { groupName: 'guests', attributes }));
      const bodies: string[] = [];
      const guest = new LiteConsumer(
        { ...at.client, group: 'guests', topic: 'rooms' },
        (one) => void bodies.push(text(one)),
      );
      await at.run(guest.subscribe('lobby'));
      await at.pass(5000);
      expect(bodies).toEqual(['hello']);
    };
  },
  async 'an undecided transaction'(at) {
    await withTopic(at, 'payments');
    const producer = new Producer({ ...at.client, group: 'shop', checkTransaction: async () => 'unknown' });
    const decision = Promise.withResolvers<'commit'>();
    const sending = producer.sendInTransaction({ topic: 'payments', body: 'paid' }, () => decision.promise);
    await at.pass(1000);
    return async () => {
      decision.resolve('commit');
      await at.run(sending);
      expect(await read(at, 'payments')).toEqual(['paid']);
    };
  },
};

const brokerProperties = { messageDelayLevel: LEVELS, transactionCheckMax: '1000' };

it.each(Object.entries(HOLDERS))('%s holds no log file, and is delivered after a failover', async (_name, hold) => {
  const at = await keepingDisk({ brokerProperties });
  const check = await hold(at);
  await at.squeeze();
  await at.squeeze();
  expect(at.files()).toEqual([1, 1]);
  expect(await at.holders()).toEqual([]);

  await at.failOver();
  await at.pass(LONG_MS);
  await check();
});

it('a busy topic fills a small disk ten times beside all of them, and no send is rejected', async () => {
  const at = await keepingDisk({ brokerProperties });
  const checks = [];
  for (const hold of Object.values(HOLDERS)) checks.push(await hold(at));
  const roomFiles = 24;
  for (const { machine } of at.cluster.brokers) {
    machine.disk.capacityBytes = 4 << 20;
    machine.disk.foreignBytes = 0.85 * machine.disk.capacityBytes - machine.disk.usedBytes() - roomFiles * FILE_BYTES;
  }
  const { epoch } = at.master().role;
  let received = 0;
  const consumer = await at.consume({}, () => void received++);

  for (let file = 0; file < 10 * roomFiles; file++) {
    await at.sendFiles(1);
    await at.pass(2000);
  }
  await at.run(consumer.stop());
  expect([received, at.master().role.epoch, at.cluster.groupState()?.syncStateSet.length]).toEqual([960, epoch, 2]);
  expect(Math.max(...at.files())).toBeLessThanOrEqual(2 * roomFiles);

  await at.pass(LONG_MS / 2);
  for (const check of checks) await check();
});

it('a stopped group on a busy topic fills the disk, whose log is then not copied in vain', async () => {
  const at = await keepingDisk();
  const unread = await at.sendFiles(30);
  at.fillTo(92);
  await at.pass();

  expect(await at.rejection()).toContain('giveUpMessages -b broker-a -t orders -g billing');
  expect(at.keptNames(at.cluster.master!).length).toBeLessThan(15);
  expect(await at.catchUp()).toEqual(unread);
});

it('kept messages that fill the disk are named, and go when they are given up', async () => {
  const at = await keepingDisk();
  for (let round = 0; round < 3; round++) {
    await at.sendFiles(2, { topic: 'audit' });
    await at.squeeze(6);
  }
  at.fillTo(92);
  await at.pass();
  expect(await at.followAdvice()).toBe('-t audit');
  await at.pass();
  expect(at.cluster.brokers.map(at.keptNames)).toEqual([[], []]);
});

it('owed messages outlive the 72 hours until nothing else makes room, and their loss is reported', async () => {
  const at = await keepingDisk();
  const old = await at.sendFiles(0.75, { topic: 'audit' });
  await at.sendFiles(8);
  await at.catchUp();
  await at.passDays();
  expect(at.files()).toEqual([1, 1]);
  const young = await at.record(2);
  at.fillTo(88);
  await at.pass();
  expect((await at.run(at.admin.messages.all('audit'))).map((one) => text(one).trim())).toEqual([...old, ...young]);

  at.fillTo(90);
  await at.pass();
  expect(await at.readAudit()).toEqual(young);
  expect(at.metric('batonmq_storage_unread_deleted_total')).toMatchObject([{ labels: { topic: 'audit' }, value: 3 }]);
});

it('a forgotten topic leaves few files, and consumed messages leave none', async () => {
  const at = await keepingDisk();
  const bodies = [];
  for (let file = 0; file < 32; file++) {
    bodies.push(...(await at.record(1)));
    await at.sendFiles(1);
  }
  await at.squeeze();
  await at.pass(120_000);
  expect(at.keptNames(at.cluster.master!).length).toBeLessThanOrEqual(5);

  expect(await at.readAudit()).toEqual(bodies);
  await at.pass(120_000);
  expect(at.cluster.brokers.map(at.keptNames)).toEqual([[], []]);
});
