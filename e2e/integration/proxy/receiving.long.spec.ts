import { Limits, silentLog } from '@batonmq/host';
import { pair } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RequestCode, writeJson } from '@batonmq/remoting';
import { HELD } from '@batonmq/remoting/internals';
import { ENDS, GROUP, TOPIC, createProxy, type GrpcResponse, type SimulatedClient } from '../support/proxied-run';
import { settle } from '../support/raw-client';
import { A, B, RelayedCluster, send } from '../support/relayed-cluster';

const { POP_MESSAGE, NOTIFICATION } = RequestCode;
const PUSH = { autoRenew: true };
const at = (name: string) => ({ messageQueue: { topic: TOPIC, broker: { name } } });
const tagged = (expression: string) => ({ ...PUSH, filterExpression: { expression } });
const bodiesOf = (elements: GrpcResponse[]) => elements.flatMap(({ message }) => (message ? String(message.body) : []));

async function start(isOrdered = false, brokerProperties: Record<string, string> = {}, replicas = 1) {
  const run = await RelayedCluster.start({ brokerProperties, replicas });
  const { cluster } = run;
  const codes: number[] = [];
  for (const name of [A, B]) {
    const body = writeJson({ groupName: GROUP.name, consumeMessageOrderly: isOrdered });
    await run.call({ code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, body }, run.master(name).address);
    run.master(name).service?.core.requests.intercept(({ code }) => void codes.push(code));
  }
  return {
    run,
    cluster,
    world: cluster.world,
    client: run.proxy.client('worker'),
    /** Counts the pops and the notifications since the last call. */
    requests() {
      const seen = codes.splice(0);
      return [POP_MESSAGE, NOTIFICATION].map((code) => seen.filter((one) => one === code).length);
    },
    async store(name: string, body: string, tag = 'any') {
      const request = send(name, body);
      const header = { ...request.header, i: pair('TAGS', tag) };
      expect((await run.call({ ...request, header }, run.master(name).address)).code).toBe(0);
    },
    /** Starts a receive. The returned list gets its messages. */
    async begin(client: SimulatedClient, more: object = {}, count = 1) {
      const bodies: string[] = [];
      void client.receive(count, more).then((elements) => bodies.push(...bodiesOf(elements)));
      await cluster.world.run(300);
      return bodies;
    },
  };
}

it.each([false, true])('a proxy that was cut off gets no message (ordered: %s)', async (isOrdered) => {
  const { run, cluster, world, client, store, begin } = await start(isOrdered);
  await begin(client, PUSH);
  const received = await begin(createProxy(cluster, 'other').client('other'), PUSH);
  cluster.partition(['proxy'], [run.master(A).name]);
  await store(A, 'order');
  await world.run(200);
  expect(received).toEqual(['order']);
});

it('one message causes one pop, however many consumers wait at however many proxies', async () => {
  const { run, cluster, world, store, begin, requests } = await start();
  const received: string[][] = [];
  for (const proxy of [run.proxy, createProxy(cluster, 'other')]) {
    for (const id of 'abc') received.push(await begin(proxy.client(id), PUSH));
  }
  requests();
  await store(A, 'order');
  await world.run(1000);
  expect([received.flat(), requests()]).toEqual([['order'], [1, 1]]);
});

it('a cancelled receive leaves its message to the next one', async () => {
  const { run, world, client, store, begin } = await start();
  await begin(client);
  client.cancelLastCall();
  const received = await begin(run.proxy.client('other'));
  await store(A, 'order');
  await world.run(40);
  expect(received).toEqual(['order']);
});

describe('a SimpleConsumer on two groups', () => {
  it.each([false, true])('takes a backlog with one pop per receive (ordered: %s)', async (isOrdered) => {
    const { cluster, world, client, store, begin, requests } = await start(isOrdered);
    await begin(client);
    client.cancelLastCall();
    for (const body of 'abcd') await store(A, body);
    await world.run(100);
    requests();
    for (const body of 'abcd') {
      const elements = await settle(cluster, client.receive(1, at(B)));
      expect(bodiesOf(elements)).toEqual([body]);
      const entries = [elements[1]?.message?.systemProperties];
      await settle(cluster, client.invoke('AckMessage', { group: GROUP, topic: TOPIC, entries }));
    }
    expect(requests()).toEqual([4, 0]);
  });

  it('records its start at both, and is woken by either', async () => {
    const { run, world, client, store, begin } = await start();
    const received = await begin(client, at(A));
    expect(run.master(B).service?.core.offsets.query(TOPIC.name, GROUP.name, 0)).toBe(0);
    await store(B, 'order');
    await world.run(40);
    expect(received).toEqual(['order']);
  });

  it.each(['hangs', 'is dead'])('waits only once for a group that %s', async (fault) => {
    const { run, cluster, world, client, store } = await start();
    await settle(cluster, client.receive(1));
    await world.run(6000);
    if (fault === 'hangs') run.master(B).machine.freeze(600_000);
    else cluster.kill(run.master(B).name);
    const startMs = world.now();
    for (const body of 'abcdefgh') {
      await store(A, body);
      expect(bodiesOf(await settle(cluster, client.receive(1, at(B))))).toEqual([body]);
      await world.run(200);
    }
    expect(world.now() - startMs - 8 * 200).toBeLessThan(1500);
  });

  it('returns to a group that has recovered, while the other one still has a backlog', async () => {
    const { run, cluster, world, client, store } = await start();
    await store(B, 'stranded');
    await store(A, 'backlog');
    const header = { consumerGroup: GROUP.name, topic: TOPIC.name, queueId: -1, maxMsgNums: 1, invisibleTime: 60_000 };
    const pop = Requests.PopMessage.request({ ...header, pollTime: 0, bornTime: 0, initMode: 0, order: false });
    const { code, extFields, body } = await run.call(pop, run.master(A).address);
    // The backlog never ends, and its pops are slow enough for the receives of several threads to overlap.
    run.master(A).service?.core.requests.intercept((request, peer) => {
      if (request.code !== POP_MESSAGE) return undefined;
      world.after(300, () => peer.respond(request, { code, header: extFields, body }));
      return HELD;
    });
    cluster.partition(['proxy'], [run.master(B).name]);
    const received = new Set<string>();
    const consume = async (): Promise<void> => {
      while (!received.has('stranded')) for (const one of bodiesOf(await client.receive(1, at(B)))) received.add(one);
    };
    // Threads that wait for the same first lookups would run in step afterwards.
    await settle(cluster, client.receive(1, at(B)));
    for (let thread = 0; thread < 3; thread++) {
      void consume();
      await world.run(100);
    }
    await world.run(20_000);
    cluster.heal();
    await world.run(15_000);
    expect([...received]).toEqual(['backlog', 'stranded']);
  });

  it.each(['kill', 'hang', 'switch'] as const)('is woken by the next master of the other group (%s)', async (end) => {
    const { run, cluster, world, client, store, begin } = await start(true, {}, 3);
    const received = await begin(client, { ...at(B), longPollingTimeout: { seconds: 7 } });
    const before = run.master(A);
    ENDS[end](cluster, before.name);
    await cluster.until('another master', 5000, () => (cluster.master ?? before) !== before);
    await world.run(500);
    await store(A, 'order');
    await world.run(1500);
    expect(received).toEqual(['order']);
  });
});

describe('an ordered receive', () => {
  it('gets the batch of its attempt id through another proxy, where others are waiting', async () => {
    const { cluster, client, store, begin } = await start(true);
    await store(A, 'first');
    expect(await begin(client, { attemptId: 'one' })).toEqual(['first']);
    const other = createProxy(cluster, 'other').client('worker');
    expect(await begin(other, { attemptId: 'two' })).toEqual([]);
    await store(B, 'second');
    expect(await begin(other, { attemptId: 'one' })).toEqual(['first']);
  });

  it('gets the batch that its earlier attempt took while both were waiting', async () => {
    const { cluster, world, client, store, begin } = await start(true);
    await begin(client, { attemptId: 'one' });
    const received = await begin(createProxy(cluster, 'other').client('worker'), { attemptId: 'one' });
    await store(A, 'first');
    await world.run(5000);
    expect(received).toEqual(['first']);
  });
});

it.each([false, true])('a receive is woken when an invisible time ends (ordered: %s)', async (isOrdered) => {
  const { world, client, store, begin } = await start(isOrdered);
  await store(A, 'order');
  await begin(client);
  await world.run(18_500);
  const received = await begin(client);
  expect(received).toEqual([]);
  await world.run(3500);
  expect(received).toEqual(['order']);
});

it('a message wakes the consumer whose tag matches, and no other', async () => {
  const { run, world, client, store, begin, requests } = await start();
  await begin(client, tagged('old'));
  const received = await begin(run.proxy.client('other'), tagged('new'));
  requests();
  await store(A, 'skipped', 'other');
  await store(A, 'order', 'new');
  await world.run(40);
  expect([received, requests()]).toEqual([['order'], [1, 0]]);
});

it('messages that an SQL filter skips do not delay one that matches', async () => {
  const { world, client, store, begin } = await start(false, { enablePropertyFilter: 'true' });
  const received = await begin(client, { filterExpression: { type: 2, expression: "TAGS = 'new'" } });
  for (let count = 0; count < 100; count++) await store(A, 'skipped');
  await store(A, 'order', 'new');
  await world.run(40);
  expect(received).toEqual(['order']);
});

it.each([
  ['tag', { expression: 'new' }],
  ['SQL', { type: 2, expression: "TAGS = 'new'" }],
])('a receive does not spin on a busy topic whose messages its %s filter skips', async (_, filterExpression) => {
  const { run, world, client, begin, requests } = await start(false, { enablePropertyFilter: 'true' });
  await begin(client, { ...PUSH, filterExpression });
  requests();
  for (let count = 0; count < 2000; count++) {
    world.after(count / 2, () => void run.begin(send(A), run.master(A).address));
  }
  await world.run(1000);
  expect(Math.max(...requests())).toBeLessThan(80);
});

it.each([
  ['announces messages that no pop finds', { hasMsg: true, pollingFull: false }],
  ['has no room for notifications', { hasMsg: false, pollingFull: true }],
])('a receive neither spins nor sleeps at a broker that %s', async (_, answer) => {
  const { run, world, client, store, begin, requests } = await start();
  const reply = Requests.Notification.reply(answer);
  run.master(A).service?.core.requests.intercept(({ code }) => (code === NOTIFICATION ? reply : undefined));
  const received = await begin(client, PUSH);
  await world.run(3000);
  expect(Math.max(...requests())).toBeLessThan(30);
  await store(A, 'order');
  await world.run(300);
  expect(received).toEqual(['order']);
});

it('unread responses delay the pops of their connection, and not those of others', async () => {
  const large = { mappedFileSizeCommitLog: String(64 << 20), maxMessageSize: String(4 << 20) };
  const { cluster, world, store, begin, requests } = await start(false, large);
  const host = cluster.client('small');
  const limits = new Limits({ clock: host.clock, log: silentLog }, 256 << 20);
  const proxy = createProxy(
    cluster,
    'small',
    { grpcClientConsumerMinLongPollingTimeoutMillis: 0 },
    { ...host, limits },
  );
  const slow = proxy.client('slow');
  await settle(cluster, slow.receive(1, PUSH));
  for (let count = 0; count < 9; count++) await store(A, 'x'.repeat(2 << 20));
  const unread: (() => void)[] = [];
  slow.connection = { remote: 'slow:1', transport: { whenClosed: (listener) => void unread.push(listener) } };
  requests();
  const received = Array.from({ length: 8 }, () => slow.receive(1, PUSH));
  await world.run(1000);
  expect([unread.length, requests()[0]]).toEqual([5, 5]);
  expect(limits.counts()).toMatchObject([{ limit: 'memory.grpc' }]);
  expect(await begin(proxy.client('other'), PUSH)).toHaveLength(1);
  const impatient = await settle(cluster, slow.receive(1, { ...PUSH, longPollingTimeout: { seconds: 0 } }));
  expect(impatient[0]?.status?.message).toContain('[LIMIT memory.grpc]');
  for (const read of unread.splice(0)) read();
  expect((await settle(cluster, Promise.all(received))).flatMap(bodiesOf)).toHaveLength(8);
});
