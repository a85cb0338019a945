import { decodeMessages } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { Consumer, Producer, PullConsumer, SimpleConsumer, Worker, json, parseValue } from '../src';
import { FakeCluster } from './fake-cluster';

const badOption = (text: string) => ({ code: 'BAD_OPTION', message: expect.stringContaining(text) });

describe('options', () => {
  const valid = { nameServers: '127.0.0.1:9876', group: 'g', topic: 't' };

  it.each([
    [{ group: 'billing.v1' }, 'options.group'],
    [{ group: undefined }, 'options.group'],
    [{ topics: ['t'] }, 'options.topics'],
    [{ topic: 'a b' }, 'options.topic'],
    [{ concurrency: 0 }, 'options.concurrency'],
    [{ from: new Date(NaN) }, 'options.from'],
    [{ maxRetry: 3 }, 'unknown option'],
    [{ tls: { caCert: '' } }, 'options.tls.caCert'],
    [{ log: {} }, 'options.log'],
    [{ nameServers: 'a:9876,b:9876' }, 'is not host:port'],
    [{ nameServers: 'http://a:9876' }, 'is not host:port'],
    [{ credentials: 'user:secret' }, 'expected { accessKey, secretKey }'],
  ])('rejects %j', (more, text) => {
    for (const Type of [Consumer, PullConsumer, SimpleConsumer, Worker]) {
      expect(() => new Type({ ...valid, ...more } as never, () => {})).toThrow(
        expect.objectContaining(badOption(text)),
      );
    }
  });

  it('rejects a batch size that would fail every message of the batch', () => {
    const { nameServers } = valid;
    expect(() => new Producer({ nameServers, autoBatch: { maxBytes: 32 << 20 } })).toThrow('autoBatch.maxBytes');
  });

  it('rejects missing arguments', async () => {
    await expect(parseValue(undefined as never, json())).rejects.toMatchObject(badOption('a received message'));
    await expect(parseValue({ body: Buffer.from('1') }, undefined as never)).rejects.toMatchObject(badOption('schema'));
    expect(() => new Producer(undefined as never)).toThrow('expected an object');
    expect(() => new Producer({} as never)).toThrow('no name server');
    expect(() => new Consumer(valid, undefined as never)).toThrow('invalid handler');
  });
});

describe('calls', () => {
  let cluster: FakeCluster;
  let producer: Producer;
  beforeEach(async () => {
    cluster = new FakeCluster('t');
    await cluster.server.start();
    const limits = { compressFromBytes: Infinity, attemptTimeoutMs: 60_000, sendTimeoutMs: 60_000, maxPendingSends: 2 };
    producer = new Producer({
      nameServers: cluster.address,
      group: 'g',
      checkTransaction: async () => 'unknown',
      ...limits,
    });
  });
  afterEach(async () => {
    await producer.stop();
    await cluster.server.stop();
  });

  it.each([
    ['either a body or a value', { body: undefined }],
    ['use "value" for JSON', { body: { id: 1 } }],
    ['fit in a request', { body: new Uint8Array(17 << 20) }],
    ['properties.n', { properties: { n: 1 } }],
    ['"constructor" must be a string', { properties: { constructor: 1 } }],
    ['TRAN_MSG is reserved', { properties: { TRAN_MSG: 'true' } }],
    ['plain object', { properties: new Map() }],
    ['at most 32767', { properties: { n: 'x'.repeat(40_000) } }],
    ['cannot contain a space', { keys: 'order 4711' }],
    ['delayMs', { delayMs: NaN }],
    ['no field "tag"', { tag: 'a' }],
  ])('an invalid message does not affect the next: %s', async (text, more) => {
    const body = new TextEncoder().encode('not good').subarray(4);
    const sends = [producer.send({ topic: 't', body, ...more } as never), producer.send({ topic: 't', body })];
    expect(await Promise.allSettled(sends)).toMatchObject([{ reason: badOption(text) }, { value: { attempts: 1 } }]);
    expect(decodeMessages(Buffer.concat(cluster.store.from(0, 0))).map((one) => String(one.body))).toEqual(['good']);
  });

  it('validates injected properties', async () => {
    const inject = (properties: object) => Object.assign(properties, { traceparent: undefined });
    await producer.stop();
    producer = new Producer({ nameServers: cluster.address, inject });
    await expect(producer.send({ topic: 't', body: 'x' })).rejects.toMatchObject(badOption('"traceparent"'));
  });

  it('bounds the pending sends', async () => {
    const results = await Promise.allSettled([1, 2, 3].map((value) => producer.send({ topic: 't', value })));
    expect(results).toMatchObject([{ value: {} }, { value: {} }, { reason: { code: 'BUFFER_FULL' } }]);
  });

  it('leaves a transaction pending if its callback returns nothing', async () => {
    const end = jest.fn(() => ({ code: ResponseCode.SUCCESS }));
    cluster.server.handle(RequestCode.END_TRANSACTION, end);
    await expect(producer.sendInTransaction({ topic: 't', body: 'x' }, (() => {}) as never)).rejects.toMatchObject(
      badOption('found undefined'),
    );
    expect(end).not.toHaveBeenCalled();
  });

  it('rejects a transaction with an order key before it sends or runs anything', async () => {
    const work = jest.fn(async () => 'commit' as const);
    const sending = producer.sendInTransaction({ topic: 't', body: 'x', orderKey: 'k' }, work);
    await expect(sending).rejects.toMatchObject(badOption('outbox'));
    expect([cluster.sends, work.mock.calls.length]).toEqual([0, 0]);
  });

  it('start rejects without permission', async () => {
    cluster.deniesHeartbeats = true;
    const consumer = new Consumer({ nameServers: cluster.address, group: 'g', topic: 't' }, () => {});
    await expect(consumer.start()).rejects.toMatchObject({ responseCode: ResponseCode.NO_PERMISSION });
  });
});
