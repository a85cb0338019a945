import { Admin } from '@batonmq/admin';
import { Producer, SimpleConsumer } from '@batonmq/client';
import { TIMER_TOPIC } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { PopScenario } from '../support/pop-scenario';
import { roundTrip } from '../support/proxied-run';
import { RelayedCluster, consumerGroup, topic } from '../support/relayed-cluster';
import { settle } from '../support/traffic';
import { tracker, trackingFixture } from '../support/tracking-fixture';

/** The messages `a` and `b` wait in the topic. */
async function start(keys: Record<string, string> = {}, brokers = 1) {
  const scenario = await PopScenario.start(keys, brokers);
  const { cluster, host } = scenario;
  const { where } = tracker(cluster, new Admin({ host, nameServers: cluster.namesrvAddress }), 'Orders');
  for (const id of 'ab') await scenario.send(id, { UNIQ_KEY: id, TAGS: id });
  /** The distinct states that a message has in the next `ms`. */
  async function statesOf(id: string, ms = 1) {
    await scenario.pass(700);
    const seen = new Set<string | undefined>();
    for (const end = cluster.world.now() + ms; cluster.world.now() < end; await scenario.pass(100)) {
      seen.add((await where(id))['billing']);
    }
    return [...seen];
  }
  return { scenario, statesOf };
}

it.each<Record<string, string>>([{}, { enableRetryTopicV2: 'true' }])(
  'never calls an unacknowledged message consumed, with %j',
  async (keys) => {
    const { scenario, statesOf } = await start(keys);
    await scenario.ack((await scenario.pop())[0]);
    expect(await statesOf('b', 8000)).toEqual(['waiting/in-flight', 'retried/retry-waiting']);
    await scenario.pop({ invisibleTime: 1000 });
    expect(await statesOf('b', 6000)).toEqual(['retried/retry-waiting']);
    await scenario.ack(...(await scenario.pop()));
    expect(await statesOf('b', 8000)).toEqual(['consumed/retry-consumed']);
    expect(await statesOf('a')).toEqual(['consumed/acknowledged']);
  },
);

it('follows a changed invisible time across a failover, into the dead-letter queue', async () => {
  const { scenario, statesOf } = await start({}, 2);
  const [a, b] = await scenario.pop();
  await scenario.ok(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, { ...a?.receipt, invisibleTime: 30_000 });
  await scenario.ack(b);
  expect(await statesOf('a', 8000)).toEqual(['waiting/in-flight']);
  await scenario.loseMaster('kill');
  expect(await statesOf('a')).toEqual(['waiting/in-flight']);
  await scenario.pass(30_000);
  await scenario.deadLetter((await scenario.pop())[0]);
  expect(await statesOf('a')).toEqual(['dead-lettered/dead-letter']);
});

it.each([
  ['a filter', {}, { expType: 'TAG', exp: 'b' }, 'unknown/no-filter'],
  ['order', {}, { order: true }, 'waiting/offline'],
  ['buffered checkpoints', { enablePopBufferMerge: 'true' }, {}, 'waiting/offline'],
])('does not take a pop with %s for a consumption', async (_name, keys, fields, expected) => {
  const { scenario, statesOf } = await start(keys);
  await scenario.pop({ invisibleTime: 60_000, ...fields });
  expect(await statesOf('a')).toEqual([expected]);
});

it('finds a checkpoint far behind its message, and gives up on an ack that is too far', async () => {
  const { scenario, statesOf } = await start();
  const { store } = scenario.cluster.master!.service!.core;
  // One record per read, so that a few hundred exhaust the search.
  const read = store.read.bind(store);
  jest
    .spyOn(store, 'read')
    .mockImplementation((topic, queueId, offset, options) =>
      read(topic, queueId, offset, topic === TIMER_TOPIC ? { maxCount: 1 } : options),
    );
  await scenario.createTopic('Other');
  const addTimers = async (): Promise<void> => {
    for (let at = 0; at < 150; at++) await scenario.send('x', { TIMER_DELAY_SEC: '2' }, { b: 'Other' });
    await scenario.pass(60_000);
  };
  await addTimers();
  await scenario.pop({ invisibleTime: 600_000 });
  expect(await statesOf('a')).toEqual(['waiting/in-flight']);
  await addTimers();
  expect(await statesOf('a')).toEqual(['unknown/no-ack']);
});

it('reads the batch acks of a SimpleConsumer', async () => {
  const { member, send, where, run, pass } = await trackingFixture();
  const consumer = new SimpleConsumer(member);
  await run(consumer.start());
  const receipts = await send('a', 'b', 'c');
  await run(consumer.acknowledge(...(await run(consumer.receive())).slice(0, 2)));
  await pass(1000);
  expect(await where(receipts[1]!.messageId)).toEqual({ billing: 'consumed/acknowledged' });
  expect(await where(receipts[2]!.messageId)).toEqual({ billing: 'waiting/in-flight' });
});

it('knows the filter of a gRPC consumer from its proxy', async () => {
  const { cluster, proxy } = await RelayedCluster.start();
  const client = { host: cluster.client('observer'), nameServers: cluster.namesrvAddress };
  const run = <T>(work: Promise<T>) => settle(cluster, work);
  const subscriptions = [{ topic: { name: topic }, expression: { type: 1, expression: 'paid' } }];
  const settings = { clientType: 3, subscription: { group: { name: consumerGroup }, subscriptions } };
  const call = {
    clientId: 'one',
    language: 'JAVA',
    version: '5',
    remote: 'x:1',
    deadlineMs: Infinity,
    cancelled: false,
  };
  await run(
    proxy.messaging.telemetry.take(roundTrip('Telemetry', { settings }) as never, call, { send: () => true, end() {} }),
  );
  const producer = new Producer(client);
  const paid = await run(producer.send({ topic, body: 'a', tags: 'paid' }));
  const unpaid = await run(producer.send({ topic, body: 'b', tags: 'unpaid' }));
  await cluster.world.run(25_000);
  const { where } = tracker(cluster, new Admin(client), topic);
  expect(await where(paid.messageId)).toEqual({ billing: 'waiting/queued' });
  expect(await where(unpaid.messageId)).toEqual({ billing: 'filtered/filter' });
});

it('does not call a message consumed that an earlier filter has skipped', async () => {
  const { scenario, statesOf } = await start();
  await scenario.ack(...(await scenario.pop({ expType: 'TAG', exp: 'b' })));
  const subscriptionDataSet = [{ topic: 'Orders', subString: '*' }];
  const consumerDataSet = [{ groupName: 'billing', subscriptionDataSet }];
  await scenario.ok(RequestCode.HEART_BEAT, {}, { clientID: 'next-release', consumerDataSet });
  expect([await statesOf('a'), await statesOf('b')]).toEqual([['unknown/no-checkpoint'], ['consumed/acknowledged']]);
});
