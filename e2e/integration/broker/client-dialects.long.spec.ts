import { decodeMessages, encodeBatch, pair } from '@batonmq/message';
import { Requests, withHandles } from '@batonmq/protocol';
import { RequestCode, ResponseCode, decodeReply } from '@batonmq/remoting';
import { A, RelayedCluster, consumerGroup, pull, send, topic } from '../support/relayed-cluster';
import { SecuredProxy } from '../support/secured-proxy';

// What other clients than Java's send (docs/applications/connect-a-client.md).

const { HEART_BEAT, SEND_MESSAGE, SEND_MESSAGE_V2, SEND_BATCH_MESSAGE } = RequestCode;
const beat = (json: string) => ({ code: HEART_BEAT, body: Buffer.from(json) });

const HEARTBEATS = {
  'C++': `{"clientID":"app","consumerDataSet":[{"consumeFromWhere":4,"consumeType":1,"groupName":"billing",
    "messageModel":0,"subscriptionDataSet":[{"subString":"*","subVersion":"1767225600000","topic":"Orders"}]}]}\n`,
  Go: `{"clientID":"app","producerDataSet":[],"consumerDataSet":[{"groupName":"billing",
    "consumeType":"CONSUME_PASSIVELY","messageModel":"BroadCasting","consumeFromWhere":"CONSUME_FROM_FIRST_OFFSET",
    "subscriptionDataSet":[{"classFilterMode":false,"topic":"Orders","subString":"*","tagsSet":[],"codeSet":["97"],
    "subVersion":1767225600000000000,"expressionType":""}],"unitMode":false}]}`,
  '.NET': `{"ClientID":"app","ConsumerDataSet":[{"ConsumeFromWhere":"CONSUME_FROM_FIRST_OFFSET",
    "ConsumeType":"CONSUME_PASSIVELY","GroupName":"billing","MessageModel":"BROADCASTING","SubscriptionDataSet":[
    {"Topic":"Orders","ExpressionType":"TAG","SubString":"*","TagsSet":null,"SubVersion":639028224000000000}]}],
    "ProducerDataSet":[{"GroupName":"CLIENT_INNER_PRODUCER"}]}`,
  Rust: `{"clientID":"app","producerDataSet":[],"consumerDataSet":[{"groupName":"billing",
    "consumeType":"CONSUME_PASSIVELY","messageModel":"BROADCASTING","consumeFromWhere":"CONSUME_FROM_FIRST_OFFSET",
    "subscriptionDataSet":[{"topic":"Orders","subString":"*","subVersion":1767225600000}],"unitMode":false}],
    "heartbeatFingerprint":0,"withoutSub":false}`,
};

it.each(Object.entries(HEARTBEATS))('a consumer joins and pulls with the heartbeat of %s', async (_, json) => {
  const run = await RelayedCluster.start();
  await run.call(beat(json));
  await run.call(send(A));
  const type = Requests.GetConsumerConnectionList;
  expect(type.response.body.of(await run.call(type.request({ consumerGroup }), run.master(A).address))).toMatchObject({
    connectionSet: [{ clientId: 'app' }],
    consumeType: 'CONSUME_PASSIVELY',
    messageModel: 'BROADCASTING',
    consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
  });
  expect((await run.call(pull(A))).code).toBe(ResponseCode.SUCCESS);
});

it.each([
  ['C++', SEND_MESSAGE, { topic, queueId: 0, unitMode: '0', batch: '1' }, 0],
  ['C++, with short names', SEND_MESSAGE_V2, { b: topic, e: 0, k: '0', m: '1' }, 0],
  ['Go, .NET and Rust', SEND_BATCH_MESSAGE, { b: topic, e: '0', k: 'false', l: '0', m: 'true' }, 0],
  ['Erlang', SEND_BATCH_MESSAGE, { b: topic, e: '0', d: 8, f: 0, i: '', m: 'true' }, 4],
])('a batch of %s is stored as its messages', async (_, code, header, uncountedBytes) => {
  const run = await RelayedCluster.start();
  const entries = ['one', 'two'].map((text) =>
    encodeBatch([{ body: Buffer.from(text), properties: pair('TAGS', 'a') }]),
  );
  for (const entry of entries) entry.writeInt32BE(entry.length - uncountedBytes);
  await run.call({ code, header, body: Buffer.concat(entries) }, run.master(A).address);
  await run.call(beat(HEARTBEATS.Rust));
  const { body = Buffer.alloc(0) } = await run.call(pull(A));
  expect(decodeMessages(body).map((one) => String(one.body))).toEqual(['one', 'two']);
});

it('authorizes the names that the handler reads, however they are spelled', async () => {
  const at = await new SecuredProxy().start();
  const allow = (resource: string) => ({ resource, actions: ['Sub'], decision: 'Allow' });
  await at.user('app', allow('Group:billing'), allow('Topic:Orders'));
  const json = HEARTBEATS['.NET'];
  for (const address of [at.cluster.master?.address, at.proxy.nameServer]) {
    const codeOf = (text: string) => at.invoke('app', beat(text), address);
    expect(await codeOf(json)).toBe(ResponseCode.SUCCESS);
    expect(await codeOf(json.replace('billing', 'secret'))).toBe(ResponseCode.NO_PERMISSION);
    expect(await codeOf(json.replace('Orders', 'secret'))).toBe(ResponseCode.NO_PERMISSION);
    expect(await codeOf(json.replace('"billing"', '"secret","groupName":"billing"'))).not.toBe(ResponseCode.SUCCESS);
  }
});

it.each([
  ['{"clientID":"app","consumers":[{}]}', 'unknown member consumers'],
  ['{"clientID":"app","consumerDataSet":[{"group":"billing"}]}', 'no groupName'],
  ['{"clientID":"app","consumerDataSet":[{"groupName":"billing","messageModel":7}]}', 'messageModel 7'],
  ['{"clientID":"app","consumerDataSet":7}', 'invalid body'],
  ['{"clientID":"erlang","consumerDataSet":[],"producerDataSet":[{"groupName":"bridge"}]}', /^\[]$/],
])('the warnings about the heartbeat %s match %s', async (json, expected) => {
  const run = await RelayedCluster.start();
  const { service, address } = run.master(A);
  const warn = jest.spyOn(service!.core.host.log, 'warn');
  await run.call(beat(json), address);
  expect(JSON.stringify(warn.mock.calls)).toMatch(expected);
});

it('a proxy warns once of a client that will fail when there is a second group', async () => {
  const at = await new SecuredProxy().start();
  const warn = jest.spyOn(at.proxy.host.log, 'warn');
  await at.invoke('cluster', send(A));
  expect(warn).not.toHaveBeenCalled();
  for (const body of ['one', 'two']) expect(await at.invoke('cluster', send(undefined, body))).toBe(0);
  expect(warn).toHaveBeenCalledTimes(1);
  expect(JSON.stringify(warn.mock.calls)).toMatch(/5\.0\.0.*second replica group/);
});

describe("NewLife's client for .NET", () => {
  it('locks and unlocks queue 0, although it leaves zeros out of its JSON', async () => {
    const run = await RelayedCluster.start();
    const call = (code: number, clientId: string) => {
      const body = Buffer.from(JSON.stringify({ consumerGroup, clientId, mqSet: [{ topic, brokerName: A }] }));
      return run.call({ code, body });
    };
    const lock = async (clientId: string) =>
      Requests.LockBatchMq.response.body.of(await call(RequestCode.LOCK_BATCH_MQ, clientId)).lockOKMQSet;

    expect([await lock('one'), await lock('two')]).toEqual([[{ topic, brokerName: A, queueId: 0 }], []]);
    expect((await call(RequestCode.UNLOCK_BATCH_MQ, 'one')).code).toBe(ResponseCode.SUCCESS);
    expect(await lock('two')).toHaveLength(1);
  });

  it.each(['a proxy', 'the master'])('leaves its group at %s, although it writes `ClientId`', async (where) => {
    const run = await RelayedCluster.start();
    const address = where === 'a proxy' ? run.proxy.nameServer : run.master(A).address;
    await run.call(beat(HEARTBEATS['.NET']), address);
    expect((await run.registered(A)).consumer).toBe(true);
    const goodbye = { code: RequestCode.UNREGISTER_CLIENT, header: { ClientId: 'app', consumerGroup } };
    expect((await run.call(goodbye, address)).code).toBe(ResponseCode.SUCCESS);
    expect((await run.registered(A)).consumer).toBe(false);
  });
});

it('a pop may leave out its zeros, but no ack or offset commit its queue', async () => {
  const run = await RelayedCluster.start();
  await run.call(send(A));
  const call = (code: number, fields: object) =>
    run.call({ code, header: { consumerGroup, topic, bname: A, ...fields } });

  const popped = await call(RequestCode.POP_MESSAGE, { maxMsgNums: 1, invisibleTime: 60_000 });
  const { header, body } = decodeReply(Requests.PopMessage, popped);
  const extraInfo = withHandles(decodeMessages(body), header, A)[0]?.handle;
  const rejections = [
    await call(RequestCode.ACK_MESSAGE, { extraInfo, offset: 0 }),
    await call(RequestCode.UPDATE_CONSUMER_OFFSET, { commitOffset: 1 }),
  ];
  for (const { remark } of rejections) expect(remark).toContain('queueId');
});
