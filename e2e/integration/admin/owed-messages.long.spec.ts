import { Admin } from '@batonmq/admin';
import { Consumer, LiteConsumer, NonRetryableError, Producer } from '@batonmq/client';
import { RequestCode } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';
import { TieredGroup } from '../broker-tiered/tiered-group';
import { clientFixture } from '../support/client-fixture';
import { PopScenario } from '../support/pop-scenario';
import { A, B, RelayedCluster } from '../support/relayed-cluster';
import { settle } from '../support/traffic';

const DRAINED: string[] = [];

function observer(cluster: SimulatedCluster) {
  const admin = new Admin({ host: cluster.client('observer'), nameServers: cluster.namesrvAddress });
  async function owed(afterMs = 6000, address = cluster.master!.address) {
    await cluster.world.run(afterMs);
    return settle(cluster, admin.owedMessagesOf(address));
  }
  async function waits(afterMs?: number, address?: string): Promise<string[]> {
    const { backlogs, pending } = await owed(afterMs, address);
    return [...backlogs.map(({ count, group, topic }) => `${count} ${group} ${topic}`), ...pending];
  }
  return { owed, waits };
}

/** The group `billing` has read the only message of `orders`, and is offline. */
async function caughtUp(options: Parameters<typeof clientFixture>[0] = {}) {
  const fixture = await clientFixture(options);
  const observed = observer(fixture.cluster);
  await fixture.send('first');
  async function catchUp(more: object = {}): Promise<void> {
    const consumer = await fixture.consume({ from: 'first', ...more }, () => {});
    await fixture.cluster.world.run(6000);
    await fixture.run(consumer.stop());
  }
  await catchUp();
  expect(await observed.waits()).toEqual(DRAINED);
  return { ...fixture, ...observed, catchUp, address: fixture.cluster.master!.address };
}

describe('groups that pull', () => {
  it('owe their unread messages, and a slave gives the answer of its master', async () => {
    const { cluster, send, waits, catchUp, address } = await caughtUp({ brokers: 2 });
    await send('a', 'b');
    const slave = cluster.brokers.find((one) => one.address !== address)!;
    expect(await waits(1000, slave.address)).toEqual(['2 billing orders']);
    await catchUp();
    expect(await waits()).toEqual(DRAINED);
  });

  it('do not hold up the group with their locks', async () => {
    const { consume, send, waits } = await caughtUp();
    await consume({ ordered: true }, () => {});
    await send('a');
    expect(await waits(30_000)).toEqual(DRAINED);
  });

  it('have their backlog named, but not waited for, in a topic that their members have dropped', async () => {
    const { cluster, consume, send, owed } = await caughtUp();
    await cluster.createTopic('returns', 1);
    await consume({ topic: 'returns' }, () => {});
    await send('a');
    const unsubscribedBacklogs = [{ group: 'billing', topic: 'orders', count: 1 }];
    expect(await owed()).toMatchObject({ backlogs: [], unsubscribedBacklogs });
  });

  it('are owed a scheduled retry, before and after it is due', async () => {
    const { consume, send, waits, run, until, catchUp } = await caughtUp();
    let hasFailed = false;
    const consumer = await consume({}, () => {
      hasFailed = true;
      throw new Error('declined');
    });
    consumer.on('error', () => {});
    await send('a');
    await until(() => hasFailed);
    await run(consumer.stop());
    expect(await waits(1000)).toEqual(['delayed messages']);
    expect(await waits(30_000)).toEqual(['1 billing %RETRY%billing']);
    await catchUp();
    expect(await waits()).toEqual(DRAINED);
  });

  it('are owed messages before their first commit, unless they broadcast', async () => {
    const at = await PopScenario.start();
    const { owed, waits } = observer(at.cluster);
    await at.send('a');
    expect(await owed()).toMatchObject({ backlogs: [], pending: [], topicsWithoutReaders: ['Orders'] });

    const subscriptionDataSet = [{ topic: 'Orders', subString: '*' }];
    const consumerDataSet = [
      { groupName: 'billing', messageModel: 'CLUSTERING', subscriptionDataSet },
      { groupName: 'caches', messageModel: 'BROADCASTING', subscriptionDataSet },
    ];
    await at.ok(RequestCode.HEART_BEAT, {}, { clientID: 'member', consumerDataSet });
    expect(await waits()).toEqual(['1 billing Orders']);
    expect(await owed()).toMatchObject({ topicsWithoutReaders: [] });
  });
});

it('owes an offline group a topic that it has read only on another replica group, until it is deleted here', async () => {
  const relayed = await RelayedCluster.start();
  const { cluster } = relayed;
  const a = relayed.master(A).address;
  const b = relayed.master(B).address;
  const { waits } = observer(cluster);
  const client = { host: cluster.client('application'), nameServers: cluster.namesrvAddress };
  const admin = new Admin(client);
  const run = <T>(work: Promise<T>) => settle(cluster, work);
  const topic = { topicName: 'reports', readQueueNums: 1, writeQueueNums: 1, perm: 6 };
  await run(admin.topics.save(b, topic));
  const nightly = new Consumer({ ...client, group: 'nightly', topic: 'reports' }, () => {});
  await run(nightly.start());
  await cluster.world.run(6000);
  await run(nightly.stop());

  await run(admin.topics.save(a, topic));
  await run(new Producer(client).send({ topic: 'reports', body: 'a', brokerName: A, queueId: 0 }));
  expect(await waits(1000, a)).toEqual(['1 nightly reports']);
  await run(admin.groups.delete(a, 'nightly', true));
  expect(await waits(1000, a)).toEqual(DRAINED);
  await run(new Producer(client).send({ topic: 'reports', body: 'later', brokerName: A, queueId: 0 }));
  expect(await waits(1000, a)).toEqual(['1 nightly reports']);
  await run(admin.groups.delete(a, 'nightly', true));

  cluster.kill('broker-b-1');
  expect(await waits(1000, a)).toEqual([expect.stringContaining(`a master of ${B}`)]);
});

it('owes the messages of a queue that is written, but not readable', async () => {
  const { admin, client, run, waits, address } = await caughtUp();
  await run(admin.topics.save(address, { topicName: 'orders', readQueueNums: 1, writeQueueNums: 2, perm: 6 }));
  await run(new Producer(client).send({ topic: 'orders', body: 'a', brokerName: A, queueId: 1 }));
  expect(await waits()).toEqual(['1 billing orders']);
});

it('names an LMQ that nobody has read', async () => {
  const { producer, run, owed, catchUp } = await caughtUp({
    brokerProperties: { enableLmq: 'true', enableMultiDispatch: 'true' },
  });
  await run(producer.send({ topic: 'orders', body: 'a', properties: { INNER_MULTI_DISPATCH: '%LMQ%room' } }));
  await catchUp();
  expect(await owed()).toMatchObject({ backlogs: [], topicsWithoutReaders: ['%LMQ%room'] });
});

describe('pending messages', () => {
  it.each([
    [{ delayMs: 30_000 }, 'timer messages'],
    [{ delayLevel: 4 }, 'delayed messages'],
  ])('are owed with %j until they are read', async (delay, hold) => {
    const { producer, run, waits, catchUp } = await caughtUp();
    await run(producer.send({ topic: 'orders', body: 'a', ...delay }));
    expect(await waits()).toEqual([hold]);
    expect(await waits(30_000)).toEqual(['1 billing orders']);
    await catchUp();
    expect(await waits()).toEqual(DRAINED);
  });

  it('are owed while their transaction is open', async () => {
    const { client, run, waits } = await caughtUp();
    const producer = new Producer({ ...client, group: 'shop', checkTransaction: async () => 'commit' });
    await run(producer.sendInTransaction({ topic: 'orders', body: 'a' }, async () => 'unknown'));
    expect(await waits(1000)).toEqual(['open transactions']);
    expect(await waits(90_000)).toEqual(['1 billing orders']);
  });

  it('are named, but not waited for, once their transaction is discarded', async () => {
    const { client, run, owed } = await caughtUp({ brokerProperties: { transactionCheckMax: '1' } });
    const producer = new Producer({ ...client, group: 'shop', checkTransaction: async () => 'unknown' });
    await run(producer.sendInTransaction({ topic: 'orders', body: 'a' }, async () => 'unknown'));
    expect(await owed(180_000)).toMatchObject({ backlogs: [], pending: [], discardedTransactions: 1 });
  });
});

describe('groups that pop', () => {
  it.each(['false', 'true'])('are owed a message until its ack (enablePopBufferMerge=%s)', async (merges) => {
    const at = await PopScenario.start({ enablePopBufferMerge: merges }, 3);
    const { waits } = observer(at.cluster);
    await at.send('a');
    await at.pop({ invisibleTime: 60_000 });
    expect(await waits(100)).toContain('1 billing Orders');
    await at.pass(15_000);
    await at.loseMaster('kill');

    // The message passes through the timer, the revive topic and the retry topic.
    for (let step = 0; step < 300; step++) expect(await waits(200)).not.toEqual(DRAINED);
    expect(await waits()).toEqual(['1 billing %RETRY%billing_Orders']);
    await at.ack(...(await at.pop({ invisibleTime: 5000 })));
    expect(await waits(20_000)).toEqual(DRAINED);
  });

  it('are owed a FIFO message until its ack', async () => {
    const at = await PopScenario.start();
    const { waits } = observer(at.cluster);
    await at.send('a');
    const deliveries = await at.pop({ order: true, invisibleTime: 60_000 });
    expect(await waits()).toEqual(['1 billing Orders', 'popped messages']);
    await at.ack(...deliveries);
    expect(await waits()).toEqual(DRAINED);
  });

  it('are owed nothing after their deletion, although their retry topic remains', async () => {
    const at = await PopScenario.start();
    const { waits } = observer(at.cluster);
    await at.send('a');
    await at.pop({ invisibleTime: 5000 });
    expect(await waits(20_000)).toEqual(['1 billing %RETRY%billing_Orders']);
    await at.ok(RequestCode.DELETE_SUBSCRIPTIONGROUP, { groupName: 'billing', cleanOffset: true });
    expect(await waits()).toEqual(DRAINED);
  });
});

it('owes a lite topic to the group that reads it, and to any that is offline', async () => {
  const { admin, client, producer, run, waits, address } = await caughtUp();
  const parent = { topicName: 'replies', readQueueNums: 1, writeQueueNums: 1, perm: 6 };
  await run(admin.topics.save(address, { ...parent, attributes: '+message.type=LITE' }));
  for (const groupName of ['gateway', 'other']) {
    await run(admin.groups.save(address, { groupName, attributes: { '+lite.bind.topic': 'replies' } }));
  }
  const send = () => run(producer.send({ topic: 'replies', liteTopic: 'session', body: 'a' }));
  await send();
  expect(await waits()).toEqual(['1 gateway replies', '1 other replies']);

  const consumer = new LiteConsumer({ ...client, group: 'gateway', topic: 'replies' }, () => {});
  await run(consumer.subscribe('session'));
  expect(await waits()).toEqual(['1 other replies']);

  const other = new LiteConsumer({ ...client, group: 'other', topic: 'replies' }, () => {});
  await run(other.subscribe('another-session'));
  expect(await waits()).toEqual(DRAINED);
  await run(consumer.stop());
  await send();
  expect(await waits()).toEqual(['1 gateway replies']);
});

it('names dead letters, but does not wait for them', async () => {
  const { consume, send, owed } = await caughtUp();
  const consumer = await consume({}, () => Promise.reject(new NonRetryableError('declined')));
  consumer.on('error', () => {});
  await send('a');
  expect(await owed(15_000)).toMatchObject({
    backlogs: [],
    pending: [],
    deadLetters: [{ group: 'billing', count: 1 }],
  });
});

it('names a compacted topic, and waits only for its unread messages', async () => {
  const { admin, producer, run, owed, waits, catchUp, address } = await caughtUp();
  const topic = { topicName: 'prices', readQueueNums: 1, writeQueueNums: 1, perm: 6 };
  await run(admin.topics.save(address, { ...topic, attributes: '+cleanup.policy=COMPACTION' }));
  const send = () => run(producer.send({ topic: 'prices', keys: 'book', body: '1' }));
  await send();
  await catchUp({ topic: 'prices' });
  expect(await owed()).toMatchObject({ backlogs: [], pending: [], compactedTopics: ['prices'] });
  await send();
  expect(await waits()).toEqual(['1 billing prices']);
});

it('counts the messages that only the bucket has, but does not wait for uploads', async () => {
  const { group, cluster } = await TieredGroup.start();
  const { waits } = observer(cluster);
  const commit = (commitOffset: string) =>
    group.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, {
      consumerGroup: 'billing',
      topic: 'Orders',
      queueId: '0',
      commitOffset,
    });
  await group.createTopic('Orders');
  await group.send('Orders', 5);
  await group.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, JSON.stringify({ groupName: 'billing' }));
  expect(await commit('2')).toMatchObject({ code: 0 });
  await group.expireLog();
  expect(group.store.minOffsetInQueue('Orders', 0)).toBe(5);
  expect(await waits()).toEqual(['3 billing Orders']);
  await commit('5');
  expect(await waits()).toEqual(DRAINED);
});
