import { SuspendError } from '@batonmq/client';
import { Requests, poppedLiteMessages } from '@batonmq/protocol';
import { RemotingClient, type OutgoingRequest } from '@batonmq/remoting';
import { EXCLUSIVE, PARENT, liteFixture, never, numbers } from './fixture';

/** More than a broker examines in one tick. */
const MANY = 260;

describe('a lite consumer', () => {
  it('gets what was sent before and after it subscribed, and nothing else', async () => {
    const { cluster, consume, send, run, until } = await liteFixture();
    await send('a', '0', '1', '2');
    await send('other', 'x');
    const { consumer, bodies } = await consume('c');
    await run(consumer.subscribe('a'));
    await run(consumer.subscribe('b'));
    await send('b', 'first');
    await until(() => bodies().length === 4, 100);
    expect([bodies('a'), bodies('b')]).toEqual([['0', '1', '2'], ['first']]);
    await run(consumer.unsubscribe('a'));
    await send('a', '3');
    await cluster.world.run(5000);
    expect(bodies()).toHaveLength(4);
    await run(consumer.subscribe('a'));
    await until(() => bodies().length === 5, 100);
    await run(consumer.subscribe('a', { from: 2 }));
    await until(() => bodies().length === 7, 100);
    expect(bodies('a')).toEqual(['0', '1', '2', '3', '2', '3']);
  });

  it.each([1, 2])('gets each lite topic in order from %i replica groups while another one is stuck', async (groups) => {
    const { consume, send, run, until, others } = await liteFixture({}, {}, groups);
    const { consumer, bodies } = await consume('c', {}, ({ liteTopic }) => liteTopic === 'stuck' && never());
    for (const name of ['stuck', ...numbers(10)]) await run(consumer.subscribe(name));
    await send('stuck', 'x', 'y');
    for (const name of numbers(10)) await send(name, ...numbers(40));
    await until(() => bodies().length === 401, 1000);
    for (const name of numbers(10)) expect(bodies(name)).toEqual(numbers(40));
    for (const { service } of others) expect(service?.store.lmqs.count(`%LMQ%$${PARENT}$`)).toBeGreaterThan(0);
  });

  it('can suspend a lite topic without using up attempts; a message that keeps failing becomes a dead letter', async () => {
    const { cluster, admin, consume, send, run, until } = await liteFixture();
    let suspensions = 0;
    const { consumer, received, bodies } = await consume('c', { maxRetries: 1 }, ({ body }) => {
      if (String(body) === 'later' && suspensions++ < 5) throw new SuspendError(500);
      if (String(body) === 'bad') throw new Error('declined');
    });
    await send('a', 'later', 'bad', 'good');
    await run(consumer.subscribe('a'));
    const startMs = cluster.world.now();
    await until(() => bodies().includes('good'));
    expect(cluster.world.now() - startMs).toBeGreaterThan(3400);
    const attempts = received.map(({ body, attempt }) => `${body} ${attempt}`);
    expect(attempts).toEqual([...Array<string>(6).fill('later 1'), 'bad 1', 'bad 2', 'good 1']);
    await cluster.world.run(3000);
    const dead = await run(admin.messages.all('%DLQ%gateway'));
    expect(dead.map(({ body, properties }) => `${body} ${properties.get('__LITE_TOPIC')}`)).toEqual(['bad a']);
  });

  it('that dies leaves its batch to another one after the invisible time, also across a failover', async () => {
    const { cluster, consume, send, run, until, failover } = await liteFixture();
    await send('a', ...numbers(5));
    const first = await consume('first', { invisibleMs: 20_000 }, never);
    await run(first.consumer.subscribe('a'));
    await until(() => first.received.length === 1);
    const startMs = cluster.world.now();
    cluster.world.machine('first').kill();
    const second = await consume('second');
    await run(second.consumer.subscribe('a'));
    await failover();
    await until(() => second.received.length > 0);
    expect(cluster.world.now() - startMs).toBeGreaterThan(19_900);
    await until(() => second.received.length === 5);
    expect(second.received.map(({ body, attempt }) => `${body} ${attempt}`)).toEqual(
      numbers(5).map((body) => `${body} 2`),
    );
  });

  it('continues within 2 s of a failover, without a duplicate', async () => {
    const { cluster, consume, send, sendToEach, run, until } = await liteFixture();
    const { consumer, bodies } = await consume('c');
    await run(Promise.all(numbers(MANY).map((name) => consumer.subscribe(name))));
    await sendToEach(numbers(MANY), () => 'before');
    await until(() => bodies().length === MANY);
    await cluster.world.run(20);
    cluster.kill(cluster.master?.name ?? '');
    const killedMs = cluster.world.now();
    await send(String(MANY - 1), 'after');
    await until(() => bodies().includes('after'));
    expect(cluster.world.now() - killedMs).toBeLessThan(2000);
    await cluster.world.run(15_000);
    expect(bodies()).toHaveLength(MANY + 1);
  });

  it('of a wildcard group gets every lite topic once, beside an ordinary lite group, across a failover', async () => {
    const { cluster, consume, createGroup, sendToEach, run, until, failover } = await liteFixture();
    await createGroup('audit', { '+lite.sub.wildcard': 'true' });
    const single = await consume('single');
    await run(single.consumer.subscribe('7'));
    await sendToEach(numbers(MANY), (name) => `${name}a`);
    const members = [await consume('one', { group: 'audit' }), await consume('two', { group: 'audit' })];
    const all = (): string[] => members.flatMap(({ bodies }) => bodies());
    await until(() => all().length === MANY, 1000);
    await cluster.world.run(20);
    await failover();
    await sendToEach(numbers(MANY), (name) => `${name}b`);
    await cluster.world.run(15_000);
    expect(all().sort()).toEqual(
      numbers(MANY)
        .flatMap((name) => [`${name}a`, `${name}b`])
        .sort(),
    );
    expect(single.bodies()).toEqual(['7a', '7b']);
    await expect(run(members[0]?.consumer.subscribe('7') ?? never())).rejects.toMatchObject({ responseCode: 604 });
  });

  it('of a wildcard group gets a backlog that exceeds its memory, beside a group that is stuck', async () => {
    const wildcard = { '+lite.sub.wildcard': 'true' };
    const { consume, createGroup, sendToEach, until } = await liteFixture(wildcard, {
      maxClientMemoryBytes: String(12 << 20),
    });
    await createGroup('stuck', wildcard);
    await sendToEach(numbers(1500), (name) => name);
    await consume('slow', { group: 'stuck' }, never);
    const { bodies } = await consume('c');
    await until(() => bodies().length >= 1500, 3000);
    expect(bodies().sort()).toEqual(numbers(1500).sort());
  });

  it('of a wildcard group gets a new lite topic while many others have a backlog', async () => {
    const { consume, send, sendToEach, until } = await liteFixture({ '+lite.sub.wildcard': 'true' });
    // They never finish, and one batch at a time keeps most of them waiting.
    await sendToEach(numbers(2 * MANY), (name) => name);
    const { received, bodies } = await consume('c', { concurrency: 1 }, () => Promise.reject(new SuspendError(0)));
    await until(() => received.length > 2 * MANY);
    await send('late', 'x');
    const limit = received.length + 4 * MANY;
    await until(() => bodies('late').length > 0 || received.length > limit);
    expect(bodies('late')).toContain('x');
  });

  it('is limited by the quotas of its group and of the broker', async () => {
    const { consume, run } = await liteFixture({ '+lite.sub.client.quota': '2' }, { maxLiteSubscriptionCount: '3' });
    const { consumer: one } = await consume('one');
    const { consumer: two } = await consume('two');
    for (const name of ['a', 'b']) await run(one.subscribe(name));
    await expect(run(one.subscribe('c'))).rejects.toMatchObject({ responseCode: 2018 });
    await run(two.subscribe('c'));
    await expect(run(two.subscribe('d'))).rejects.toMatchObject({ responseCode: 2018 });
    await run(one.unsubscribe('a'));
    await run(two.subscribe('d'));
  });
});

describe('an exclusive group', () => {
  it('gives a lite topic to the latest subscriber, and tells the previous one', async () => {
    const { consume, send, run, until } = await liteFixture(EXCLUSIVE);
    const first = await consume('first');
    const second = await consume('second');
    await run(first.consumer.subscribe('a'));
    await send('a', '0');
    await until(() => first.received.length === 1);
    await run(second.consumer.subscribe('a'));
    await send('a', '1', '2');
    await until(() => second.received.length === 2, 100);
    expect([first.bodies(), first.evicted, first.consumer.liteTopics]).toEqual([['0'], ['a'], []]);
  });

  it('keeps its owner across a failover, although the previous one missed the notice and registers first', async () => {
    const { cluster, consume, send, run, until, failover } = await liteFixture(EXCLUSIVE);
    const first = await consume('first');
    const second = await consume('second');
    const brokers = cluster.brokers.map(({ name }) => name);
    await run(first.consumer.subscribe('a'));
    cluster.partition(['first'], [cluster.master?.name ?? '']);
    await run(second.consumer.subscribe('a'));
    cluster.partition(['second'], brokers);
    await failover();
    await send('a', '0');
    await until(() => first.evicted.length === 1);
    cluster.heal();
    await until(() => second.received.length === 1);
    expect(first.received).toEqual([]);
  });

  it.each([
    ['lite.sub.reset.offset.exclusive', false],
    ['lite.sub.reset.offset.unsubscribe', true],
  ])('starts again with %s', async (attribute, unsubscribes) => {
    const { cluster, consume, send, run, until } = await liteFixture({ ...EXCLUSIVE, [`+${attribute}`]: 'true' });
    const first = await consume('first');
    const second = await consume('second');
    await run(first.consumer.subscribe('a'));
    await send('a', '0', '1');
    await cluster.world.run(100);
    if (unsubscribes) await run(first.consumer.unsubscribe('a'));
    await run(second.consumer.subscribe('a'));
    await until(() => second.received.length === 2, 100);
  });
});

describe('on the wire', () => {
  async function wire() {
    const fixture = await liteFixture();
    const remoting = new RemotingClient(fixture.cluster.client('raw'));
    const invoke = (request: OutgoingRequest) =>
      fixture.run(remoting.invoke(fixture.cluster.master?.address ?? '', request, 5000));
    const who = { consumerGroup: 'gateway', topic: PARENT, clientId: 'raw', bornTime: 0, pollTime: 0 };
    const subscribe = (action: 'PARTIAL_ADD' | 'COMPLETE_ADD', liteTopicSet: string[], more = {}) =>
      invoke(
        Requests.LiteSubscriptionCtl.request(
          {},
          { subscriptionSet: [{ action, ...who, group: 'gateway', liteTopicSet, ...more }] },
        ),
      );
    const pop = async (attemptId: string) =>
      poppedLiteMessages(
        await invoke(Requests.PopLiteMessage.request({ ...who, maxMsgNum: 32, invisibleTime: 60_000, attemptId })),
        'broker-a',
      );
    return { ...fixture, invoke, who, subscribe, pop };
  }

  it('the retry of a pop gets the messages of the lost response at once, also from the next master', async () => {
    const { send, subscribe, pop, failover } = await wire();
    await send('a', '0', '1');
    await subscribe('COMPLETE_ADD', ['a']);
    expect([(await pop('x')).length, (await pop('x')).length, (await pop('y')).length]).toEqual([2, 2, 0]);
    // After a newer pop, it can only be a delayed copy.
    expect(await pop('x')).toEqual([]);
    await failover();
    await subscribe('COMPLETE_ADD', ['a']);
    expect(await pop('y')).toEqual([]);
    expect((await pop('x')).map(({ reconsumeTimes }) => reconsumeTimes)).toEqual([0, 0]);
  });

  it('a lite topic can be watched, pulled and searched without consuming it', async () => {
    const { send, subscribe, invoke, who, pop } = await wire();
    const queue = { ...who, queueId: 0, liteTopic: 'a' };
    const hasMessages = async () =>
      (await invoke(Requests.Notification.request({ ...queue, order: false, isLiteConsumer: true }))).extFields[
        'hasMsg'
      ];
    await subscribe('PARTIAL_ADD', ['a']);
    await send('b', 'x');
    expect(await hasMessages()).toBe('false');
    await send('a', '0', '1');
    expect(await hasMessages()).toBe('true');
    const pull = {
      ...queue,
      queueOffset: 1,
      maxMsgNums: 32,
      sysFlag: 0,
      commitOffset: 0,
      suspendTimeoutMillis: 0,
      subVersion: 0,
    };
    expect(await invoke(Requests.PullMessage.request(pull))).toMatchObject({
      code: 0,
      extFields: { nextBeginOffset: '2' },
    });
    const search = Requests.SearchOffsetByTimestamp.request({ ...queue, timestamp: Number.MAX_SAFE_INTEGER });
    expect((await invoke(search)).extFields['offset']).toBe('2');
    expect(await pop('x')).toHaveLength(2);
  });

  it('a request with too many names or entries is rejected', async () => {
    const { invoke, who } = await wire();
    const liteTopicSet = Array<string>(70_000).fill('a');
    const change = { action: 'PARTIAL_ADD', ...who, group: 'gateway', liteTopicSet } as const;
    const request = Requests.LiteSubscriptionCtl.request({}, { subscriptionSet: [change, change, change] });
    expect((await invoke(request)).remark).toContain('at most 200000');
    const subscriptionSet = Array.from({ length: 257 }, () => ({ ...change, liteTopicSet: [] }));
    expect((await invoke(Requests.LiteSubscriptionCtl.request({}, { subscriptionSet }))).remark).toContain(
      'at most 256',
    );
  });

  it('invalid requests get the codes of RocketMQ', async () => {
    const { subscribe, invoke, who } = await wire();
    const ordinaryPop = { ...who, queueId: -1, maxMsgNums: 1, invisibleTime: 5000, initMode: 0, order: false };
    const responses = [
      await invoke(Requests.LiteSubscriptionCtl.request({}, {})),
      await subscribe('PARTIAL_ADD', ['a/b']),
      await subscribe('PARTIAL_ADD', ['a'], { topic: 'missing' }),
      await subscribe('PARTIAL_ADD', ['a'], { group: 'missing' }),
      await subscribe('PARTIAL_ADD', ['a'], { group: 'TOOLS_CONSUMER' }),
      await invoke(Requests.PopMessage.request(ordinaryPop)),
    ];
    expect(responses.map(({ code }) => code)).toEqual([604, 29, 17, 26, 29, 29]);
  });
});
