import { NotCached } from '@batonmq/broker-store/internals';
import { pair, TIMER_TOPIC } from '@batonmq/message';
import { ForwardingHeader } from '@batonmq/protocol';
import { RequestCode } from '@batonmq/remoting';
import { limitPageCache } from '@batonmq/testing';
import { switchMaster } from '../../support/raw-client';
import { COMPACTED } from '../../support/replica-group';
import { ColdGroup, range } from './cold-group';

/** Restarts the slave with an empty page cache, as if RocketMQ had used its store last. */
async function takeOverFromJava({ group, cluster }: ColdGroup): Promise<void> {
  const { slave } = group;
  void slave.stop();
  await cluster.until('the stop', 60_000, () => !slave.machine.running);
  await group.inSync(1);
  slave.machine.boot().files.replace('/store/lock', 'lock');
  slave.machine.disk.pageCache?.evictAll();
  slave.start();
}

async function sendTimers(cold: ColdGroup, thousands: number, seconds: number): Promise<void> {
  for (let left = thousands; left > 0; left--) {
    await cold.all(1000, () => cold.send('Orders', 0, { TIMER_DELAY_SEC: seconds }, 0, 'm'));
  }
}

it('the takeover of a store replays its timers only from the oldest pending one', async () => {
  const cold = await ColdGroup.start(1);
  await sendTimers(cold, 1, 1);
  await cold.run(cold.send('Orders', 0, { TIMER_DELAY_SEC: 60 }));
  await cold.run(cold.send('Orders', 0, { TIMER_DELAY_SEC: 20 }));
  await cold.cluster.world.run(30_000);
  await takeOverFromJava(cold);
  const read = jest.spyOn(cold.group.slave.service!.store, 'read');
  await cold.group.failOver();
  await cold.cluster.world.run(40_000);
  expect(read.mock.calls.find(([topic]) => topic === TIMER_TOPIC)?.[2]).toBe(1000);
  expect(cold.broker.store.maxOffsetInQueue('Orders', 0)).toBe(1002);
});

// Regression: seed 122000955.
it('a new slave fills a compacted queue from an uncached log without waiting for the disk', async () => {
  const cold = await ColdGroup.start(1);
  const { cluster, group } = cold;
  await group.createTopic('Prices', COMPACTED);
  // Records that lie this far apart take a read each.
  for (const index of range(100)) {
    await cold.run(cold.send('Prices', 0, { KEYS: `price-${index}` }, 0, 'm'));
    await cold.run(cold.send('Orders', 0, {}, 0, 'x'.repeat(20_000)));
  }
  await cold.age();
  limitPageCache(cluster, 512 << 10, (violation) => cold.violations.push(violation));

  await group.replaceDisk();
  await group.inSync(2);
  await cluster.world.run(5000);

  expect(cold.violations).toEqual([]);
  expect(group.slave.service!.core.state.digests()).toEqual(cold.broker.core.state.digests());
});

describe('a group with 12,000 timer messages', () => {
  let cold: ColdGroup;
  beforeAll(async () => {
    cold = await ColdGroup.start(1, { accessMessageInMemoryMaxRatio: '0' });
    await sendTimers(cold, 12, 60);
  });

  it('shows a long replay in doctor, and only while it lasts', async () => {
    const { cluster, group, admin } = cold;
    const replays = async () =>
      (await cold.run(admin.doctor({ gracePeriodMs: 0 }))).findings.filter(({ kind }) => kind === 'state-replaying');
    await takeOverFromJava(cold);
    const { loader } = group.slave.service!.store.reads;
    const load = loader.load.bind(loader);
    const slowDisk = jest.spyOn(loader, 'load').mockImplementation(async (ranges, owner) => {
      // The replay reads whole windows of the log, while doctor's requests read single records.
      const isReplay = ranges.some(({ bytes }) => bytes > 64 << 10);
      await (isReplay ? new Promise<void>((resolve) => cluster.world.after(1000, resolve)) : load(ranges, owner));
    });
    await cluster.world.run(15_000);
    expect(await replays()).toMatchObject([{ values: { state: 'timer-messages' } }]);
    slowDisk.mockRestore();
    await group.inSync(2);
    expect(await replays()).toEqual([]);
    expect(cold.violations).toEqual([]);
  });

  it('admits a new replica after they have expired', async () => {
    const { store } = cold.broker;
    await cold.cluster.world.run(60_000);
    await cold.age();
    await cold.age();
    await cold.run(store.deleteExpired());
    expect(store.minOffsetInQueue(TIMER_TOPIC, 0)).toBe(12_000);
    await cold.group.replaceDisk();
    await cold.group.inSync(2);
  });
});

it('a commit and a recall search only the index files since their messages', async () => {
  const cold = await ColdGroup.start(1, { recallMessageEnable: 'true' });
  await cold.all(40, (file) =>
    cold.send('Orders', 0, {
      KEYS: range(255)
        .map((key) => `${file}-${key}`)
        .join(' '),
    }),
  );
  await cold.cluster.world.run(5000);
  const half = await cold.run(cold.send('Orders', 0, { TRAN_MSG: 'true', PGROUP: 'shop', UNIQ_KEY: 'half' }, 4));
  const timer = await cold.run(cold.send('Orders', 0, { TIMER_DELAY_SEC: 1800, UNIQ_KEY: 'timer' }));
  await switchMaster(cold.cluster);
  await cold.evict();
  const load = jest.spyOn(cold.broker.store.reads.loader, 'load');
  const commitLogOffset = parseInt(String(half.extFields['msgId']).slice(16), 16);
  const commit = { producerGroup: 'shop', tranStateTableOffset: 0, commitLogOffset, commitOrRollback: 8 };
  const recall = { topic: 'Orders', recallHandle: timer.extFields['recallHandle'] };
  expect(await cold.run(cold.invoke(RequestCode.END_TRANSACTION, commit))).toMatchObject({ code: 0 });
  expect(await cold.run(cold.invoke(RequestCode.RECALL_MESSAGE, recall))).toMatchObject({ code: 0 });
  const paths = load.mock.calls.flatMap(([ranges]) => ranges).map(({ file }) => file.path);
  expect(new Set(paths.filter((path) => path.includes('/index/'))).size).toBeLessThanOrEqual(1);
  expect(cold.violations).toEqual([]);
});

it('a commit after a switch reads the end of its queue once, however many loads that takes', async () => {
  const cold = await ColdGroup.start(1);
  const half = await cold.run(cold.send('Orders', 0, { TRAN_MSG: 'true', PGROUP: 'shop', UNIQ_KEY: 'half' }, 4));
  await cold.all(1280, () => cold.send('Orders', 0, {}));
  await switchMaster(cold.cluster);
  await cold.age();
  const read = jest.spyOn(cold.broker.store, 'read');
  const commitLogOffset = parseInt(String(half.extFields['msgId']).slice(16), 16);
  const commit = { producerGroup: 'shop', tranStateTableOffset: 0, commitLogOffset, commitOrRollback: 8 };
  expect(await cold.run(cold.invoke(RequestCode.END_TRANSACTION, commit))).toMatchObject({ code: 0 });
  const offsets = read.mock.calls.filter(([topic]) => topic === 'Orders').map(([, , offset]) => offset);
  expect(offsets.length).toBeGreaterThan(new Set(offsets).size);
  expect(offsets).toEqual(offsets.toSorted((a, b) => a - b));
  expect(cold.violations).toEqual([]);
});

it('retried sends read no old index entries, and are still stored once', async () => {
  const cold = await ColdGroup.start(1, { maxHashSlotNum: '20000', maxIndexNum: '80000' });
  const keysOf = (message: number) => range(400).map((key) => Math.imul(400 * message + key, 2_654_435_761));
  await cold.all(100, (message) => cold.send('Orders', 0, { KEYS: keysOf(message).join(' ') }));
  await cold.cluster.world.run(60_000);
  await cold.evict();
  const resend = (index: number) => {
    const marks = ForwardingHeader.encodeSome({ isResend: true, sendId: `send-${index}` });
    const header = { b: 'Orders', e: 0, i: pair('UNIQ_KEY', `id-${7919 * index}`), ...marks };
    return cold.invoke(RequestCode.SEND_MESSAGE_V2, header, 'm');
  };
  await cold.run(resend(0));
  await cold.all(200, resend);
  await cold.all(200, resend);
  expect(cold.broker.store.maxOffsetInQueue('Orders', 0)).toBe(300);
  expect(cold.violations).toEqual([]);
});

it('subscriptions to lite topics find their start in the background', async () => {
  const cold = await ColdGroup.start(1);
  await cold.group.createTopic('Replies', '+message.type=LITE');
  const attributes = { '+lite.bind.topic': 'Replies', '+lite.sub.model': 'Exclusive' };
  await cold.run(cold.admin.groups.save(cold.group.master.address, { groupName: 'gateway', attributes }));
  await cold.all(100, (index) => cold.send('Replies', 0, { __LITE_TOPIC: `s${index}` }));
  await cold.age();
  const liteTopicSet = range(100).map((index) => `s${index}`);
  const change = { action: 'PARTIAL_ADD', clientId: 'one', topic: 'Replies', group: 'gateway', liteTopicSet };
  const body = JSON.stringify({ subscriptionSet: [{ ...change, offsetOption: { type: 'TIMESTAMP', value: 1 } }] });
  expect(await cold.run(cold.invoke(RequestCode.LITE_SUBSCRIPTION_CTL, {}, body))).toMatchObject({ code: 0 });
  expect(cold.violations).toEqual([]);
});

it('the expiry of lite topics waits for its background reads', async () => {
  const cold = await ColdGroup.start(1, { minLiteTTl: '1000', liteTtlCheckInterval: '2000' });
  await cold.group.createTopic('Replies', '+message.type=LITE,+lite.topic.expiration=1');
  await cold.run(cold.send('Replies', 0, { __LITE_TOPIC: 'session' }));
  const { lmqs } = cold.broker.store;
  // The decision about a lite topic is interrupted until this load has ended.
  let isLoaded = false;
  const load = async (): Promise<void> => {
    await new Promise<void>((resolve) => cold.cluster.world.after(5, resolve));
    isLoaded = true;
  };
  const get = lmqs.get.bind(lmqs);
  await cold.cluster.until('the lite topic exists', 1000, () => lmqs.count() === 1);
  jest.spyOn(lmqs, 'get').mockImplementation((name) => {
    if (!isLoaded) throw new NotCached(load, false);
    return get(name);
  });
  await cold.cluster.until('the lite topic expires', 70_000, () => lmqs.count() === 0);
  expect(isLoaded).toBe(true);
});

it('retention finds the popped messages although the page cache cannot hold their queues', async () => {
  const queues = 100;
  const cold = await ColdGroup.start(queues);
  await cold.all(queues, (queueId) => cold.send('Orders', queueId, {}));
  await cold.all(queues, (queueId) => cold.pop({ queueId }));
  const { store } = cold.broker;
  const oldest = Math.min(...range(queues).map((queueId) => store.logOffsetOf('Orders', queueId, 0)));
  await cold.age();
  limitPageCache(cold.cluster, 128 << 10, (violation) => cold.violations.push(violation));
  const insist = jest.spyOn(store.reads, 'insist');
  const holds = await cold.run(store.retention.findBelow(oldest + 1));
  expect(holds.map(({ name }) => name)).toContain('popped messages');
  expect(insist).not.toHaveBeenCalled();
  expect(cold.violations).toEqual([]);
});

it('a timer message is delivered although that needs more pages than the page cache can keep', async () => {
  const cold = await ColdGroup.start(1);
  await cold.run(cold.send('Orders', 0, { TIMER_DELAY_SEC: 15 }));
  await cold.age();
  limitPageCache(cold.cluster, 64 << 10, (violation) => cold.violations.push(violation));
  const { store } = cold.broker;
  const file = store.reads.files.open(`/store/commitlog/${'0'.repeat(20)}`, 'read');
  const readRecord = store.recordAtTrustedOffset.bind(store);
  // These reads stand for a lookup by key in many index files.
  jest.spyOn(store, 'recordAtTrustedOffset').mockImplementation((offset) => {
    for (let page = 0; page < 50; page++) file.readSync(Buffer.alloc(1), 0, 1, page * (16 << 10));
    return readRecord(offset);
  });
  await cold.cluster.until('the delivery', 15_000, () => store.maxOffsetInQueue('Orders', 0) === 1);
  expect(cold.violations).toEqual([]);
});
