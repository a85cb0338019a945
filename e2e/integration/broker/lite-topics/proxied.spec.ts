import { codeOf } from '@batonmq/host';
import type { Messaging } from '@batonmq/proxy';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { GROUP, OK, TOPIC, createProxy, roundTrip } from '../../support/proxied-run';
import { SecuredProxy } from '../../support/secured-proxy';
import { PARENT, liteFixture } from './fixture';

const topic = { name: PARENT };
const group = { name: 'gateway' };
const PARTIAL_ADD = 0;
const COMPLETE_ADD = 2;
const PUSH_CONSUMER = 2;
const LITE_PUSH_CONSUMER = 5;

async function proxied(...parameters: Parameters<typeof liteFixture>) {
  const fixture = await liteFixture(...parameters);
  const proxy = createProxy(fixture.cluster);
  const client = proxy.client('c');
  const receiving = async (seconds = 5) => {
    const request = { group, messageQueue: { topic, broker: { name: 'broker-a' } }, longPollingTimeout: { seconds } };
    return (await client.receive(32, request)).flatMap(({ message }) => message ?? []);
  };
  const invoke = async (method: string, request: object) =>
    fixture.run(client.invoke(method, { topic, group, ...request }).then(({ status }) => status?.code, codeOf));
  const sync = (action: number, liteTopicSet: string[], more = {}) =>
    invoke('SyncLiteSubscription', { action, liteTopicSet, ...more });
  return { ...fixture, proxy, receiving, receive: () => fixture.run(receiving()), invoke, sync };
}

describe('a push consumer, which handles the messages of one response in sequence', () => {
  const NAMES = ['a', 'b', 'c', 'd'];

  async function withBacklog() {
    const fixture = await proxied();
    await fixture.sync(COMPLETE_ADD, ['late', ...NAMES]);
    for (const name of NAMES) await fixture.send(name, `${name}0`, `${name}1`);
    const client = fixture.proxy.client('c');
    const push = async (attemptId: string): Promise<string> => {
      const request = { group, messageQueue: { topic, broker: { name: 'broker-a' } }, autoRenew: true, attemptId };
      const responses = await fixture.run(client.receive(32, request));
      return responses.flatMap(({ message }) => message?.body.toString() ?? []).join();
    };
    return { ...fixture, push };
  }

  it('gets one lite topic per response while few have messages', async () => {
    const { push } = await withBacklog();
    const responses = [];
    for (const attemptId of NAMES) responses.push(await push(attemptId));
    expect(responses.sort()).toEqual(['a0,a1', 'b0,b1', 'c0,c1', 'd0,d1']);
  });

  it.each(['the same master', 'the next master'])(
    'gets the same batch when it repeats an attempt at %s',
    async (at) => {
      const { push, failover, send } = await withBacklog();
      for (const attemptId of ['first', 'second']) await push(attemptId);
      const lost = await push('third');
      // The next master looks at this lite topic first.
      await send('late', 'x');
      if (at === 'the next master') await failover();
      expect(await push('third')).toBe(lost);
    },
  );

  it('differs from a simple consumer, which gets many at once', async () => {
    expect(await (await withBacklog()).receive()).toHaveLength(8);
  });
});

describe('the proxy', () => {
  it('registers the subscriptions with a new master, also during a poll that began before it knew them', async () => {
    const { cluster, receiving, sync, send, run } = await proxied();
    const polling = receiving();
    await cluster.world.run(100);
    expect([await sync(COMPLETE_ADD, []), await sync(PARTIAL_ADD, ['a'])]).toEqual([OK, OK]);
    cluster.kill(cluster.master?.name ?? '');
    const killedMs = cluster.world.now();
    await send('a', 'x');
    expect(await run(polling)).toMatchObject([
      { systemProperties: { liteTopic: 'a', messageType: 5, queueOffset: 0 } },
    ]);
    expect(cluster.world.now() - killedMs).toBeLessThan(2000);
  });

  it('sends to a lite topic although it cannot look up the type of the parent', async () => {
    const { cluster, invoke, ends } = await proxied();
    cluster.master?.service?.core.requests.intercept(({ code }) =>
      code === RequestCode.GET_TOPIC_CONFIG ? { code: ResponseCode.SYSTEM_ERROR } : undefined,
    );
    const message = { topic, systemProperties: { messageId: 'one', liteTopic: 'a' }, body: Buffer.from('x') };
    expect(await invoke('SendMessage', { messages: [message] })).toBe(OK);
    await cluster.world.run(1000);
    expect(ends('a')).toEqual([1, 1]);
  });

  it('keeps a subscription that a concurrent full list lacks, and applies an offset option', async () => {
    const { receive, sync, send } = await proxied();
    await send('a', '0', '1', '2');
    await sync(PARTIAL_ADD, ['a'], { offsetOption: { offset: 2 } });
    await sync(COMPLETE_ADD, []);
    expect((await receive()).map(({ body }) => String(body))).toEqual(['2']);
  });

  it('does not give a lite consumer all lite topics when its group is deleted', async () => {
    const { cluster, admin, receive, receiving, sync, send, run } = await proxied();
    await sync(COMPLETE_ADD, ['mine']);
    await run(admin.groups.delete(cluster.master?.address ?? '', 'gateway', false));
    // Until the proxy has refreshed the settings of the group.
    for (let round = 0; round < 4; round++) {
      await cluster.world.run(20_000);
      await receive();
    }
    const polling = receiving();
    await cluster.world.run(100);
    await send('other', 'secret');
    expect(await run(polling)).toEqual([]);
  });

  it('does not count suspensions, and dead-letters a message after its last attempt', async () => {
    const { cluster, admin, createGroup, receive, invoke, sync, send, run } = await proxied();
    await createGroup('gateway', {}, 1);
    await send('a', 'bad');
    await sync(COMPLETE_ADD, ['a']);
    const attempts = [];
    for (const suspend of [true, true, true, false, false]) {
      const { receiptHandle, deliveryAttempt } = (await receive())[0]?.systemProperties ?? {};
      attempts.push(deliveryAttempt);
      const invisibleDuration = { nanos: 500e6 };
      expect(await invoke('ChangeInvisibleDuration', { receiptHandle, invisibleDuration, suspend })).toBe(OK);
    }
    await send('a', 'good');
    expect([attempts, await receive()]).toEqual([[1, 1, 1, 1, 2], []]);
    expect((await receive()).map(({ body }) => String(body))).toEqual(['good']);
    await cluster.world.run(3000);
    const dead = await run(admin.messages.all('%DLQ%gateway'));
    expect(dead.map(({ properties }) => properties.get('__LITE_TOPIC'))).toEqual(['a']);
  });

  it("returns RocketMQ's errors", async () => {
    const { proxy, invoke, sync, run } = await proxied(
      { '+lite.sub.client.quota': '1' },
      { enableLmqQuota: 'true', maxLmqConsumeQueueNum: '1' },
    );
    const send = (liteTopic: string) =>
      invoke('SendMessage', {
        messages: [{ topic, body: Buffer.from('x'), systemProperties: { messageId: 'id', messageType: 5, liteTopic } }],
      });
    expect([await send('a'), await send('b'), await send('a$b'), await send('')]).toEqual([
      OK,
      42901,
      'ILLEGAL_LITE_TOPIC',
      'ILLEGAL_LITE_TOPIC',
    ]);
    expect([
      await sync(PARTIAL_ADD, ['a']),
      await sync(PARTIAL_ADD, ['b']),
      await sync(PARTIAL_ADD, ['a'], { topic: { name: 'TBW102x' } }),
    ]).toEqual([OK, 'LITE_SUBSCRIPTION_QUOTA_EXCEEDED', expect.stringMatching(/ILLEGAL_TOPIC|TOPIC_NOT_FOUND/)]);
    const connect = async (clientType: number, name: string) => {
      const told: object[] = [];
      const settings = { clientType, subscription: { group: { name }, subscriptions: [{ topic }] } };
      const command = roundTrip('Telemetry', { settings }) as Parameters<Messaging['telemetry']['take']>[0];
      const call = {
        clientId: name,
        language: 'JAVA',
        version: '5',
        remote: 'x:1',
        deadlineMs: Infinity,
        cancelled: false,
      };
      await run(
        proxy.messaging.telemetry.take(command, call, { send: (one) => told.push(one) > 0, end() {} }).catch(() => {}),
      );
      return told[0];
    };
    expect([
      await connect(PUSH_CONSUMER, 'gateway'),
      await connect(LITE_PUSH_CONSUMER, 'billing'),
      await connect(LITE_PUSH_CONSUMER, 'gateway'),
    ]).toMatchObject([
      { status: { code: 40003 } },
      { status: { code: 40003 } },
      { settings: { subscription: { fifo: true, liteSubscriptionQuota: 1, maxLiteTopicSize: 64 } } },
    ]);
  });

  it('requires Sub on the parent and on the group to subscribe', async () => {
    const at = await new SecuredProxy().start();
    const header = {
      topic: TOPIC.name,
      defaultTopic: 'TBW102',
      readQueueNums: '1',
      writeQueueNums: '1',
      perm: '6',
      attributes: '+message.type=LITE',
    };
    const body = Buffer.from(JSON.stringify({ groupName: GROUP.name, attributes: { '+lite.bind.topic': TOPIC.name } }));
    await at.invoke('cluster', { code: RequestCode.UPDATE_AND_CREATE_TOPIC, header }, at.cluster.master?.address);
    await at.invoke(
      'cluster',
      { code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, body },
      at.cluster.master?.address,
    );
    const outcomes = [];
    for (const [index, resources] of [
      ['Topic:Orders'],
      ['Group:billing'],
      ['Topic:Orders', 'Group:billing'],
    ].entries()) {
      await at.user(
        `user${index}`,
        ...resources.map((resource) => ({ resource, actions: ['Sub'], decision: 'Allow' })),
      );
      outcomes.push(
        await at
          .client(`user${index}`)
          .invoke('SyncLiteSubscription', { topic: TOPIC, group: GROUP, liteTopicSet: ['a'] }),
      );
    }
    expect(outcomes).toEqual(['FORBIDDEN', 'FORBIDDEN', 'OK']);
  });
});
