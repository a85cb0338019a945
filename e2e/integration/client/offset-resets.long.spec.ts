import { BatchConsumer, PullConsumer } from '@batonmq/client';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, type OutgoingRequest } from '@batonmq/remoting';
import { abortCodeOf, clientFixture, never, recordingLog, text } from '../support/client-fixture';

/** The check's interval, and a second for the timer that starts it. */
const NOTICED_MS = 7000;

async function start(...bodies: string[]) {
  const fixture = await clientFixture();
  const { admin, run } = fixture;
  for (let at = 0; at < bodies.length; at += 20) await fixture.send(...bodies.slice(at, at + 20));
  return {
    ...fixture,
    quiet: { log: recordingLog().log },
    wait: (ms: number) => fixture.cluster.world.run(ms),
    resetTo: (offset: number) =>
      run(admin.offsets.planReset('billing', 'orders', { offset }, { queueId: 0 }).then((plan) => plan.apply())),
  };
}

const numbers = (count: number, bytes = 0): string[] =>
  Array.from({ length: count }, (_, number) => String(number).padEnd(bytes));

function fail(): never {
  throw new Error('cannot handle this');
}

it("doctor's command skips the one message on which an ordered consumer keeps failing", async () => {
  const { admin, run, consume, quiet, wait, resetTo, committed } = await start('first', 'poison', 'third', 'fourth');
  const handled: string[] = [];
  await consume({ ...quiet, ordered: true }, (one) => (text(one) === 'poison' ? fail() : handled.push(text(one))));
  await wait(30_000);
  const { findings } = await run(admin.doctor({ gracePeriodMs: 0, failOn: ['group-stuck'] }));
  const skip = findings.find(({ kind }) => kind === 'group-stuck')?.commands.at(-1);
  expect(skip?.join(' ')).toMatch(/^resetOffsetByTime -g billing -t orders -b broker-a -q 0 -o 2 -n \S+:9876$/);

  await resetTo(2);
  await wait(NOTICED_MS);
  expect(handled).toEqual(['first', 'third', 'fourth']);
  expect(committed()).toBe(4);
});

it('doctor offers no skip while a handler hangs on a batch, whose first message may be healthy', async () => {
  const { admin, member, run, quiet, wait } = await start('first', 'poison', 'third');
  await run(new BatchConsumer({ ...member, ...quiet, ordered: true }, never).start());
  await wait(30_000);
  const { findings } = await run(admin.doctor({ gracePeriodMs: 0, failOn: ['group-stuck'] }));
  expect(findings.map(({ kind, commands }) => [kind, commands.map(([name]) => name)])).toEqual([
    ['batch-stuck', ['consumerStatus']],
  ]);
});

it('a plan counts what a consumer has processed behind a message that hangs', async () => {
  const { admin, consume, run, quiet, wait } = await start('first', 'poison', 'third', 'fourth');
  await consume(quiet, (one) => (text(one) === 'poison' ? never() : undefined));
  await wait(7000);
  const plan = await run(admin.offsets.planReset('billing', 'orders', { offset: 2 }, { queueId: 0 }));
  expect(plan).toMatchObject({ replayed: 0, skipped: 1, refetched: 2 });
});

it('is pushed once to a Java consumer that commits but has stopped pulling', async () => {
  const { cluster, run, wait, resetTo } = await start('first', 'poison', 'third');
  const java = new RemotingClient(cluster.client('java'));
  const pushed: number[][] = [];
  java.handle(Requests.ResetConsumerClientOffset, ({ body }) => void pushed.push([...body.offsetTable.values()]));
  const invoke = (request: OutgoingRequest) => run(java.invoke(cluster.master!.address, request, 3000));
  const consumerDataSet = [
    { groupName: 'billing', messageModel: 'CLUSTERING', subscriptionDataSet: [{ topic: 'orders' }] },
  ];
  await invoke(Requests.Heartbeat.request({}, { clientID: 'java', consumerDataSet }));
  const { clients } = cluster.master!.service!.core;
  for (const member of clients.consumerGroup('billing')!.connections.values()) {
    Object.assign(member, { language: 'JAVA' });
  }

  await resetTo(2);
  const counts: number[] = [];
  for (let round = 0; round < 4; round++) {
    await invoke(
      Requests.UpdateConsumerOffset.request({ consumerGroup: 'billing', topic: 'orders', queueId: 0, commitOffset: 1 }),
    );
    await wait(5000);
    counts.push(pushed.length);
  }
  expect([counts, pushed]).toEqual([[0, 1, 1, 1], [[2]]]);
});

it('an idle ordered consumer gets the messages of a topic that was created again in order, and once', async () => {
  const { admin, cluster, consume, run, quiet, send, wait } = await start(...numbers(5));
  const handled: string[] = [];
  await consume({ ...quiet, ordered: true }, (one) => void handled.push(text(one)));
  await wait(3000);
  const { address } = cluster.master!;
  await run(
    new RemotingClient(cluster.client('operator')).invoke(
      address,
      Requests.DeleteTopicInBroker.request({ topic: 'orders' }),
      3000,
    ),
  );
  await run(admin.createTopic(address, 'orders', 1));
  await send(...numbers(10));
  await wait(NOTICED_MS);
  expect(handled).toEqual([...numbers(5), ...numbers(10)]);
});

it('reaches an ordered batch consumer', async () => {
  const { member, run, quiet, wait, resetTo } = await start('poison', 'second');
  const handled: string[] = [];
  const consumer = new BatchConsumer({ ...member, ...quiet, ordered: true }, (messages) =>
    messages.map(text).includes('poison') ? fail() : handled.push(...messages.map(text)),
  );
  await run(consumer.start());
  await wait(3000);
  await resetTo(1);
  await wait(NOTICED_MS);
  expect(handled).toEqual(['second']);
});

describe.each([
  ['an ordered consumer', { ordered: true }],
  ['an ordered consumer after the timeout', { ordered: true, handlerTimeoutMs: 1000 }],
  ['a consumer without a free slot', { concurrency: 1 }],
])('a handler that hangs in %s', (_, options) => {
  it('is given up if its message is skipped, and the message does not come back', async () => {
    const { consume, quiet, wait, resetTo, committed } = await start('hangs', 'second');
    const started: string[] = [];
    const consumer = await consume({ ...quiet, ...options }, (one) => started.push(text(one)) === 1 && never());
    await wait(3000);
    await resetTo(1);
    await wait(60_000);
    expect(started).toEqual(['hangs', 'second']);
    expect(committed()).toBe(2);
    expect(consumer).toMatchObject({ session: { timedOutHandlers: 1 } });
  });
});

it('fires the signal of a running handler', async () => {
  const { consume, quiet, wait, resetTo } = await start('slow', 'second');
  const events: string[] = [];
  await consume({ ...quiet, ordered: true }, async (one, { signal }) => {
    events.push(text(one) === 'slow' ? await abortCodeOf(signal) : text(one));
  });
  await wait(1000);
  await resetTo(1);
  await wait(NOTICED_MS);
  expect(events).toEqual(['OFFSET_MOVED', 'second']);
});

it('a replay waits for the running handler of an ordered queue, however long it takes', async () => {
  const { consume, quiet, wait, resetTo, sleep } = await start('first', 'slow');
  const events: string[] = [];
  await consume({ ...quiet, ordered: true }, async (one) => {
    events.push(text(one));
    if (events.length === 2) await sleep(60_000).then(() => events.push('returned'));
  });
  await wait(6000);
  await resetTo(0);
  await wait(70_000);
  expect(events).toEqual(['first', 'slow', 'returned', 'first', 'slow']);
});

it.each([
  ['of messages', 1500, 0, {}],
  ['of bytes', 40, 100, { maxBufferedBytes: 5000 }],
  ['that waits for memory', 40, 100, { maxBufferedBytes: 1000 }],
])('reaches a paused consumer with a full buffer %s', async (_, count, bytes, options) => {
  const { consume, quiet, wait, resetTo } = await start(...numbers(count, bytes));
  const handled: number[] = [];
  const consumer = await consume({ ...quiet, ...options }, ({ queueOffset }) => {
    if (handled.push(queueOffset) === 1) consumer.pause();
  });
  await wait(3000);
  await resetTo(count - 1);
  await wait(NOTICED_MS);
  consumer.resume();
  await wait(1000);
  expect(handled).toEqual([0, count - 1]);
});

it('reaches a PullConsumer that does not receive', async () => {
  const { member, run, quiet, wait, resetTo } = await start(...numbers(1500));
  const consumer = new PullConsumer({ ...member, ...quiet });
  await run(consumer.receive({ max: 1 }));
  await wait(3000);
  await resetTo(1499);
  await wait(NOTICED_MS);
  expect((await run(consumer.receive())).map(text)).toEqual(['1499']);
});

it('without a reset, a blocked queue pulls nothing and keeps its messages', async () => {
  const { cluster, admin, run, consume, quiet, wait } = await start(...numbers(100));
  const handled: number[] = [];
  let isBlocked = true;
  await consume({ ...quiet, ordered: true }, ({ queueOffset }) => (isBlocked ? fail() : handled.push(queueOffset)));
  await wait(60_000);
  const { queues } = await run(admin.groups.offsetsAt(cluster.master!.address, 'billing', 'orders'));
  expect(queues).toMatchObject([{ consumerOffset: 0, pullOffset: 32 }]);
  isBlocked = false;
  await wait(3000);
  expect(handled).toEqual(numbers(100).map(Number));
});
