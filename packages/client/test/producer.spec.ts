import { nodeHost, silentLog } from '@batonmq/host';
import { RequestCode, ResponseCode, type ExtFields } from '@batonmq/remoting';
import { decodeMessages } from '@batonmq/message';
import { ClientError, Producer, type ProducerOptions } from '../src';
import { FakeCluster } from './fake-cluster';

describe('Producer', () => {
  jest.setTimeout(60_000);
  let cluster: FakeCluster;
  let producer: Producer;
  const make = (options: Partial<ProducerOptions> = {}): Producer =>
    new Producer({
      nameServers: cluster.address,
      attemptTimeoutMs: 20_000,
      sendTimeoutMs: 30_000,
      retryPauseMs: 1,
      ...options,
    });

  beforeEach(async () => {
    cluster = new FakeCluster('Orders');
    await cluster.server.start();
    producer = make();
  });
  afterEach(async () => {
    await producer.stop();
    await cluster.server.stop();
  });

  it('sends messages to the queues round-robin', async () => {
    cluster.queues = 2;
    const message = { topic: 'Orders', body: Buffer.from('b'), tags: 'red', keys: 'k', properties: { mine: '1' } };
    const receipts = [await producer.send(message), await producer.send(message), await producer.send(message)];
    const first = receipts[0]!.queueId;
    expect(receipts.map(({ queueId, queueOffset }) => [queueId, queueOffset])).toEqual([
      [first, 0],
      [1 - first, 0],
      [first, 1],
    ]);
    expect(new Set(receipts.map((receipt) => receipt.messageId)).size).toBe(3);
    expect(receipts[0]).toMatchObject({ brokerName: 'b', offsetMessageId: 'ID0', attempts: 1 });
    const [stored] = decodeMessages(Buffer.concat(cluster.store.from(1 - first, 0)));
    const properties = Object.fromEntries(stored?.properties ?? []);
    expect(properties).toMatchObject({ TAGS: 'red', KEYS: 'k', mine: '1', UNIQ_KEY: receipts[1]?.messageId });
  });

  it.each([
    ['SYSTEM_ERROR', ResponseCode.SYSTEM_ERROR],
    ['SYSTEM_BUSY', ResponseCode.SYSTEM_BUSY],
    ['SERVICE_NOT_AVAILABLE', ResponseCode.SERVICE_NOT_AVAILABLE],
    ['NO_PERMISSION', ResponseCode.NO_PERMISSION],
    ['FLUSH_DISK_TIMEOUT', ResponseCode.FLUSH_DISK_TIMEOUT],
    ['FLUSH_SLAVE_TIMEOUT', ResponseCode.FLUSH_SLAVE_TIMEOUT],
  ])('retries after %s with a refreshed route', async (_name, code) => {
    // A send that takes a second also refreshes its route periodically, which must not be counted.
    const host = nodeHost(silentLog);
    jest.spyOn(host.timers, 'every').mockReturnValue(() => {});
    await producer.stop();
    producer = make({ host });

    cluster.rejections.push({ code, remark: 'not now' }, { code, remark: 'not now' });
    const receipt = await producer.send({ topic: 'Orders', body: Buffer.from('b') });
    expect(receipt.attempts).toBe(3);
    expect(cluster.routeRequests).toBe(3);
  });

  it('responds to a transaction check without a broker name (RocketMQ 4)', async () => {
    const told = new Promise<ExtFields>((resolve) =>
      cluster.server.handle(RequestCode.END_TRANSACTION, ({ extFields }) => {
        resolve(extFields);
        return { code: ResponseCode.SUCCESS };
      }),
    );
    const shop = make({
      group: 'shop',
      checkTransaction: async ({ body }) => (String(body) === 'paid' ? 'commit' : 'rollback'),
    });
    await shop.sendInTransaction({ topic: 'Orders', body: 'paid' }, async () => 'unknown');
    const header = { tranStateTableOffset: '7', commitLogOffset: '4711', msgId: 'key' };
    const request = { code: RequestCode.CHECK_TRANSACTION_STATE, header, body: cluster.store.from(0, 0)[0] };
    (await cluster.firstClient).oneway(request);
    expect(await told).toMatchObject({
      commitOrRollback: '8',
      tranStateTableOffset: '7',
      fromTransactionCheck: 'true',
    });
    await shop.stop();
  });

  it('does not retry a non-retryable error', async () => {
    cluster.rejections.push({ code: ResponseCode.MESSAGE_ILLEGAL, remark: 'too large' });
    const sending = producer.send({ topic: 'Orders', body: Buffer.from('b') });
    await expect(sending).rejects.toThrow('too large');
    expect(cluster.sends).toBe(1);
  });

  it('limits retries after NO_PERMISSION', async () => {
    const rejection = { code: ResponseCode.NO_PERMISSION, remark: 'no right' };
    cluster.rejections.push(...Array.from({ length: 9 }, () => rejection));
    const sending = producer.send({ topic: 'Orders', body: 'b' });
    await expect(sending).rejects.toMatchObject({ code: 'SEND_FAILED', responseCode: ResponseCode.NO_PERMISSION });
    expect(cluster.sends).toBe(4);
  });

  it('propagates injected OpenTelemetry trace context', async () => {
    const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
    const traced = make({ inject: (properties) => Object.assign(properties, { traceparent }) });
    const message = { topic: 'Orders', body: 'b', properties: { mine: '1' } };
    await traced.send(message);
    await traced.stop();
    const [stored] = decodeMessages(Buffer.concat(cluster.store.from(0, 0)));
    expect(Object.fromEntries(stored?.properties ?? [])).toMatchObject({ mine: '1', traceparent });
    expect(message.properties).toEqual({ mine: '1' });
  });

  it('stops waiting for a reply when aborted', async () => {
    const controller = new AbortController();
    const reply = producer.request({ topic: 'Orders', body: 'anybody there?' }, { signal: controller.signal });
    await cluster.store.more();
    controller.abort('enough');
    await expect(reply).rejects.toMatchObject({ code: 'ABORTED', cause: 'enough' });
  });

  it('rejects a name server address without a port', () => {
    expect(() => make({ nameServers: 'localhost' })).toThrow('"localhost" is not host:port');
  });

  it('reports the last failure when a send times out', async () => {
    const impatient = make({ sendTimeoutMs: 50 });
    const error: unknown = await impatient.send({ topic: 'Nowhere', body: Buffer.from('b') }).catch((e) => e);
    expect(error).toBeInstanceOf(ClientError);
    expect(error).toMatchObject({ code: 'SEND_FAILED', message: expect.stringContaining('Nowhere') as string });
    await impatient.stop();
  });

  it('uses the template route for a topic that does not exist yet', async () => {
    cluster.createsTopic = true;
    const message = { topic: 'Orders', body: Buffer.from('b') };
    expect(await producer.send(message)).toMatchObject({ attempts: 1 });
    cluster.queues = 2;
    const later = [await producer.send(message), await producer.send(message), await producer.send(message)];
    expect(new Set(later.map(({ queueId }) => queueId))).toEqual(new Set([0, 1]));
  });

  it('fails over to a reachable name server', async () => {
    const fallback = make({ nameServers: `127.0.0.1:1;${cluster.address}` });
    expect((await fallback.send({ topic: 'Orders', body: Buffer.from('b') })).queueOffset).toBe(0);
    await fallback.stop();
  });
});
