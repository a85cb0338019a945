import { Admin } from '@batonmq/admin';
import type { ConsumeMessageHook, MessageHooks, SendMessageHook } from '@batonmq/broker';
import { Consumer, LiteConsumer, Producer, SimpleConsumer, type Message } from '@batonmq/client';
import { pair } from '@batonmq/message';
import { RESEND_FLAG, SEND_ID } from '@batonmq/protocol';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { allowErrorLogs } from '../support/error-logs';
import { createProxy } from '../support/proxied-run';
import { RawClient, bodiesOf, settle, switchMaster } from '../support/raw-client';

const TOPICS = { Orders: '', Batches: '+queue.type=BatchCQ', Rooms: '+message.type=LITE' };

/** Two replicas that share the hooks, so a call on either is recorded. */
async function start({ sendHooks = [], consumeHooks = [] }: MessageHooks = {}) {
  const sent: string[] = [];
  const results: number[] = [];
  const delivered: string[] = [];
  const recorder: SendMessageHook & ConsumeMessageHook = {
    name: 'recorder',
    sendMessageBefore: ({ topic, isReply, messages }) =>
      void sent.push(...messages.map(({ body }) => `${isReply ? 'reply' : topic} ${body}`)),
    sendMessageAfter: (_, { code }) => results.push(code),
    consumeMessageBefore: ({ mode, consumerGroup, messages }) =>
      delivered.push(...messages.map(({ body }) => `${mode} ${consumerGroup} ${body}`)),
  };
  const cluster = new SimulatedCluster({
    seed: 1,
    brokers: 2,
    controllers: 1,
    brokerProperties: { allAckInSyncStateSet: 'true', enableLmq: 'true', enableMultiDispatch: 'true' },
    hooks: { sendHooks: [...sendHooks, recorder], consumeHooks: [...consumeHooks, recorder] },
  });
  await cluster.start();
  await cluster.world.run(1000);
  const run = <T>(work: Promise<T>): Promise<T> => settle(cluster, work);
  const client = { host: cluster.client('application'), nameServers: cluster.namesrvAddress };
  const admin = new Admin(client);
  const { address } = cluster.master!;
  for (const [topicName, attributes] of Object.entries(TOPICS)) {
    await run(admin.topics.save(address, { topicName, readQueueNums: 1, writeQueueNums: 1, perm: 6, attributes }));
  }
  await run(admin.groups.save(address, { groupName: 'gateway', attributes: { '+lite.bind.topic': 'Rooms' } }));
  const producer = new Producer({ ...client, group: 'shop', checkTransaction: async () => 'commit' });
  return { cluster, run, client, producer, raw: new RawClient(cluster), sent, results, delivered };
}

const order = (body: string, more: Partial<Message> = {}) => ({ topic: 'Orders', tags: 't', body, ...more }) as Message;

const KINDS: Record<string, (producer: Producer) => Promise<unknown>> = {
  plain: (producer) => producer.send(order('plain')),
  batch: (producer) => producer.sendBatch([order('batch 1'), order('batch 2')]),
  inner: (producer) => producer.sendBatch(['inner 1', 'inner 2'].map((body) => order(body, { topic: 'Batches' }))),
  level: (producer) => producer.send(order('level', { delayLevel: 1 })),
  timer: (producer) => producer.send(order('timer', { delayMs: 3000 })),
  transaction: (producer) => producer.sendInTransaction(order('transaction'), async () => 'commit'),
  lite: (producer) => producer.send(order('lite', { topic: 'Rooms', liteTopic: 'a' })),
  lmq: (producer) => producer.send(order('lmq', { properties: { INNER_MULTI_DISPATCH: '%LMQ%a' } })),
};

describe('send hooks', () => {
  it('see every kind of message once, and not its delivery, commit or replication', async () => {
    const { cluster, run, producer, raw, sent, results } = await start();
    for (const send of Object.values(KINDS)) await run(send(producer));
    await cluster.world.run(6000);
    expect(bodiesOf(await raw.pull(0))).toHaveLength(7);
    expect(sent).toEqual([
      'Orders plain',
      'Orders batch 1',
      'Orders batch 2',
      'Batches inner 1',
      'Batches inner 2',
      'Orders level',
      'Orders timer',
      'Orders transaction',
      'Rooms lite',
      'Orders lmq',
    ]);
    expect(results).toEqual(Object.keys(KINDS).map(() => 0));
  });

  it('reject every kind by its properties, and the later hooks still see it', async () => {
    const policy: SendMessageHook = {
      name: 'policy',
      sendMessageBefore: ({ messages }) =>
        messages.every(({ properties }) => properties.get('TAGS') === 't') ? { reject: 'no t' } : undefined,
    };
    const { cluster, run, producer, results } = await start({ sendHooks: [policy] });
    for (const send of Object.values(KINDS)) await expect(run(send(producer))).rejects.toThrow('"policy": no t');
    await cluster.world.run(6000);
    for (const topic of Object.keys(TOPICS)) expect(cluster.master!.service!.store.maxOffsetInQueue(topic, 0)).toBe(0);
    expect(results).toEqual(Object.keys(KINDS).map(() => ResponseCode.MESSAGE_ILLEGAL));
  });

  it('see a request and its reply, but not the stored copy of the reply', async () => {
    const { run, client, producer, sent, results, cluster } = await start();
    await run(new Consumer({ ...client, group: 'g', topic: 'Orders' }, (one) => producer.reply(one, 'pong')).start());
    await run(producer.request(order('ping')));
    await cluster.world.run(1000);
    expect([sent, results]).toEqual([
      ['Orders ping', 'reply pong'],
      [0, 0],
    ]);
  });

  it('see a send once that a slave or a proxy forwards, or that is deduplicated after a failover', async () => {
    const { cluster, run, raw, sent } = await start();
    await new RawClient(cluster, 'slave').send('by slave');
    const message = { topic: { name: 'Orders' }, systemProperties: { messageId: '1' }, body: Buffer.from('by proxy') };
    const grpc = createProxy(cluster).client('c');
    await run(grpc.invoke('SendMessage', { messages: [message] }));
    await raw.send('repeated', '', { [SEND_ID]: 'one' });
    await switchMaster(cluster);
    await raw.send('repeated', '', { [SEND_ID]: 'one', [RESEND_FLAG]: 'true' });
    expect(sent).toEqual(['Orders by slave', 'Orders by proxy', 'Orders repeated']);
  });

  it('get decompressed bodies, as consume hooks do, and reject a body that they cannot read', async () => {
    const { run, producer, raw, sent, delivered } = await start();
    const body = 'x'.repeat(5000);
    await run(producer.send(order(body)));
    const response = await run(raw.beginSend('not zlib', '', { f: String(0x301) }));
    expect(response).toMatchObject({ code: ResponseCode.MESSAGE_ILLEGAL });
    await raw.pull(0);
    expect([sent, delivered]).toEqual([[`Orders ${body}`], [expect.stringContaining(body)]]);
  });

  it('do not let a compressed inner batch pass unseen', async () => {
    const { run, raw } = await start();
    const response = await run(raw.beginSend('compressed', '', { f: String(0xc1) }));
    expect(response).toMatchObject({ code: ResponseCode.MESSAGE_ILLEGAL });
  });
});

describe('consume hooks', () => {
  it('see each attempt of a pull consumer, whose send-back is no send', async () => {
    const { cluster, run, client, producer, sent, delivered } = await start();
    await run(producer.send(order('x')));
    let attempts = 0;
    const consumer = new Consumer({ ...client, group: 'g', topic: 'Orders', from: 'first' }, () => {
      if (++attempts === 1) throw new Error('once');
    });
    await run(consumer.on('error', () => {}).start());
    await cluster.until('the retry', 60_000, () => attempts === 2);
    expect([sent, delivered]).toEqual([['Orders x'], ['pull g x', 'pull g x']]);
  });

  it('see each attempt of a pop consumer, whose revived copy is no send', async () => {
    const { cluster, run, client, producer, sent, delivered } = await start();
    await run(producer.send(order('x')));
    const consumer = new SimpleConsumer({ ...client, group: 'g', topic: 'Orders', from: 'first', invisibleMs: 5000 });
    await run(consumer.start());
    for (let received = 0; received < 2;) received += (await run(consumer.receive())).length;
    await cluster.world.run(1000);
    expect([sent, delivered]).toEqual([['Orders x'], ['pop g x', 'pop g x']]);
  });

  it('see ordered pops, lite topics, LMQs, inner batches from the requested offset, and pulls at a slave', async () => {
    const { cluster, run, client, producer, raw, delivered } = await start();
    for (const kind of ['lmq', 'inner', 'lite']) await run(KINDS[kind]!(producer));
    await cluster.world.run(1000);
    const pop = { consumerGroup: 'fifo', topic: 'Orders', queueId: '0', maxMsgNums: '1', order: 'true', initMode: '0' };
    await run(raw.invoke(RequestCode.POP_MESSAGE, { ...pop, pollTime: '0', invisibleTime: '60000' }));
    await raw.pull(0, { topic: '%LMQ%a' });
    await raw.pull(1, { topic: 'Batches' });
    await new RawClient(cluster, 'slave').pull(0);
    await raw.pull(1);
    const consumer = new LiteConsumer({ ...client, group: 'gateway', topic: 'Rooms' }, () => {});
    await run(consumer.start());
    await run(consumer.subscribe('a', { from: 'first' }));
    await cluster.world.run(3000);
    expect(delivered).toEqual([
      'pop fifo lmq',
      'pull billing lmq',
      'pull billing inner 2',
      'pull billing lmq',
      'lite gateway lite',
    ]);
  });
});

describe('a faulty hook', () => {
  const fail = (): never => {
    throw new Error('a bug');
  };

  it('changes neither a message nor what the other hooks see', async () => {
    const scribble = (context: { messages: readonly { body: Buffer; properties: unknown }[] }): void => {
      Object.assign(context, { topic: 'Elsewhere' });
      for (const { body, properties } of context.messages) {
        body.fill('?');
        (properties as Map<string, string>).clear();
      }
    };
    const hook = { name: 'scribbler', sendMessageBefore: scribble, consumeMessageBefore: scribble };
    const { cluster, raw, sent, delivered } = await start({ sendHooks: [hook], consumeHooks: [hook] });
    await raw.send('x', pair('DELAY', '1'));
    expect(bodiesOf(await raw.pull(0))).toEqual([]);
    await cluster.world.run(2000);
    expect(bodiesOf(await raw.pull(0))).toEqual(['x']);
    expect([sent, delivered]).toEqual([['Orders x'], ['pull billing x']]);
  });

  it.each([
    ['throws', fail],
    ['is async', async () => fail()],
    ['returns false', () => false],
  ])('fails the send if its check %s', async (_what, sendMessageBefore) => {
    allowErrorLogs(/a hook failed/);
    const { run, raw, results } = await start({ sendHooks: [{ name: 'bad', sendMessageBefore } as never] });
    expect(await run(raw.beginSend('x'))).toMatchObject({ code: 1, remark: expect.stringContaining('"bad" failed') });
    expect([bodiesOf(await raw.pull(0)), results]).toEqual([[], [1]]);
  });

  it.each([
    ['throws', fail],
    ['is rejected', async () => fail()],
  ])('stops nothing if it only observes and %s', async (_what, observe) => {
    allowErrorLogs(/a hook failed/);
    const hook = { name: 'bad', sendMessageAfter: observe, consumeMessageBefore: observe };
    const { raw, results, delivered } = await start({ sendHooks: [hook], consumeHooks: [hook] });
    await raw.send('x');
    expect([bodiesOf(await raw.pull(0)), results, delivered]).toEqual([['x'], [0], ['pull billing x']]);
  });
});
