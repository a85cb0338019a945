import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/traffic';
import { GROUP, OK, TOPIC, createProxy, type SimulatedClient, type GrpcResponse } from '../support/proxied-run';

const LATER = { name: 'Later' };
const DEAD = { name: `%DLQ%${GROUP.name}` };
const NORMAL = 1;
const FIFO = 2;
const DELAY = 3;
const BEGINNING = 0;
const END = 1;
const queueOf = (topic: object) => ({ topic, id: 0, broker: { name: 'broker-a' } });

interface Sent extends GrpcResponse {
  readonly entries: readonly { readonly recallHandle: string }[];
}
interface Offset extends GrpcResponse {
  readonly offset: unknown;
}

describe('a 5.x client', () => {
  let cluster: SimulatedCluster;
  let client: SimulatedClient;
  let nowMs: () => number;
  const invoke = <T extends GrpcResponse>(method: string, request: object): Promise<T> =>
    settle(cluster, client.invoke<T>(method, request));
  const send = (topic: object, messageType: number, more: object = {}): Promise<Sent> => {
    const systemProperties = { messageId: `id-${messageType}`, messageType, bornTimestamp: { seconds: 1 }, ...more };
    return invoke('SendMessage', { messages: [{ topic, body: Buffer.from('x'), systemProperties }] });
  };
  const offsetOf = async (topic: object, queryOffsetPolicy: number): Promise<number> =>
    Number((await invoke<Offset>('QueryOffset', { messageQueue: queueOf(topic), queryOffsetPolicy })).offset);

  beforeAll(async () => {
    cluster = new SimulatedCluster({
      seed: 5,
      brokers: 2,
      controllers: 1,
      brokerProperties: { recallMessageEnable: 'true' },
    });
    await cluster.start();
    await cluster.createTopic(TOPIC.name, 1);
    const header = Requests.UpdateAndCreateTopic.header.encode({
      topic: LATER.name,
      defaultTopic: 'TBW102',
      readQueueNums: 1,
      writeQueueNums: 1,
      perm: 6,
      order: false,
      topicFilterType: 'SINGLE_TAG',
      topicSysFlag: 0,
      attributes: '+message.type=DELAY',
    });
    const request = { code: RequestCode.UPDATE_AND_CREATE_TOPIC, header };
    const operator = cluster.client('operator');
    nowMs = () => operator.clock.wallMs();
    await settle(cluster, new RemotingClient(operator).invoke(cluster.master?.address ?? '', request, 5000));
    await cluster.world.run(5000);
    client = createProxy(cluster).client('client');
  });

  it('gets an actionable error for a message type that the topic rejects', async () => {
    const told = /Later takes DELAY, and this message is FIFO \(mqadmin updateTopic .*message\.type=FIFO/;
    await expect(send(LATER, FIFO, { messageGroup: 'g' })).rejects.toThrow(told);
  });

  it('pulls a queue by offset and commits its position', async () => {
    const from = await offsetOf(TOPIC, END);
    for (const body of ['a', 'b', 'c']) expect((await settle(cluster, client.send(body))).status?.code).toBe(OK);
    expect(await offsetOf(TOPIC, BEGINNING)).toBe(0);
    expect(await offsetOf(TOPIC, END)).toBe(from + 3);
    const request = { group: GROUP, messageQueue: queueOf(TOPIC) };
    const pulled = await settle(cluster, client.pull({ ...request, offset: from, batchSize: 2 }));
    expect(pulled).toEqual({ bodies: ['a', 'b'], nextOffset: from + 2 });
    expect((await invoke('UpdateOffset', { ...request, offset: pulled.nextOffset })).status?.code).toBe(OK);
    expect(Number((await invoke<Offset>('GetOffset', request)).offset)).toBe(from + 2);
  });

  it('sends and receives application properties that RocketMQ does not reserve', async () => {
    const userProperties = {
      TRANSACTION_ID: '1',
      REDIRECT: '2',
      TRACE_CONTEXT: '3',
      CHECK_IMMUNITY_TIME_IN_SECONDS: '4',
    };
    const systemProperties = { messageId: 'with-properties', messageType: NORMAL, bornTimestamp: { seconds: 1 } };
    const messages = [{ topic: TOPIC, body: Buffer.from('x'), systemProperties, userProperties }];
    const { entries } = await invoke<Sent>('SendMessage', { messages });
    expect(entries).toMatchObject([{ messageId: 'with-properties', transactionId: 'with-properties' }]);
    expect(await settle(cluster, client.receive(32))).toContainEqual({
      message: expect.objectContaining({ userProperties }),
    });
  });

  it('finds the name of the code in the error of an ack', async () => {
    const entries = [{ messageId: 'id', receiptHandle: 'no handle' }];
    const { status } = await invoke('AckMessage', { group: GROUP, topic: TOPIC, entries });
    expect(status).toMatchObject({ message: expect.stringMatching(/^INVALID_RECEIPT_HANDLE: /) });
  });

  it('is not advised to create a topic that would reject its messages', async () => {
    await expect(invoke('QueryRoute', { topic: { name: 'Missing' } })).rejects.toThrow(/message\.type=<.*TRANSACTION>/);
  });

  it('recalls a delayed message', async () => {
    const deliveryTimestamp = { seconds: Math.floor(nowMs() / 1000) + 30 };
    const { entries } = await send(LATER, DELAY, { deliveryTimestamp });
    const recalled = await invoke('RecallMessage', { topic: LATER, recallHandle: entries[0]?.recallHandle });
    expect(recalled).toMatchObject({ status: { code: OK }, messageId: `id-${DELAY}` });
    await cluster.world.run(60_000);
    expect(await offsetOf(LATER, END)).toBe(0);
  });

  it('forwards a message to the dead-letter queue', async () => {
    const waiting = client.receive(8);
    await send(TOPIC, NORMAL);
    const told = (await settle(cluster, waiting)).find(({ message }) => message !== undefined);
    const { messageId, receiptHandle } = told?.message?.systemProperties ?? {};
    const request = { group: GROUP, topic: TOPIC, messageId, receiptHandle };
    expect((await invoke('ForwardMessageToDeadLetterQueue', request)).status?.code).toBe(OK);
    await cluster.world.run(5000);
    expect(await offsetOf(DEAD, END)).toBe(1);
  });
});
