import { SYS_FLAG, encodeBatch, pair, BLANK_BYTES, MAX_PROPERTIES_BYTES, PROPERTY_CRC } from '@batonmq/message';
import { FILE, ObservedStore, RECORD, letter } from '../../test/observed-store';
import { Fixture, message, removeTempRoots, tempRoot } from '../../test/store-fixture';
import { MAX_BATCH_COUNT } from '../format/batch-unit';
import { LMQ_OFFSETS } from '../lmq/lmq-dispatch';
import { LmqIndex } from '../lmq/lmq-index';
import { QueueTable } from '../queue/queue-table';
import type { MessageInput } from './messages';

afterEach(() => jest.restoreAllMocks());
afterAll(removeTempRoots);

it('keeps no entry for the topic of a rejected put', async () => {
  const { store } = await Fixture.open(tempRoot(), { enableLmq: true });
  const added = jest.spyOn(QueueTable.prototype, 'topic');
  const { status } = store.put(message('%LMQ%a', 0, 'x', { properties: 'p'.repeat(40_000) }));
  await store.stop();
  expect(status).toBe('PROPERTIES_SIZE_EXCEEDED');
  expect(added).not.toHaveBeenCalled();
});

const LMQ = '%LMQ%a';
const OPTIONS = { enableLmq: true, enableMultiDispatch: true, isBatchTopic: (topic: string) => topic === 'B' };
/** What a record of topic T has besides its body and properties. */
const RECORD_OVERHEAD = 92;
const MAX_BATCH_MESSAGES = 7575;
const LARGEST_BODY = 'x'.repeat(FILE - BLANK_BYTES - RECORD_OVERHEAD);

function batchOf(bodies: string[], properties = ''): MessageInput {
  return message('T', 0, encodeBatch(bodies.map((body) => ({ body: Buffer.from(body), properties }))));
}

function innerBatch(count: number, more = ''): MessageInput {
  return letter('a', { topic: 'B', sysFlag: SYS_FLAG.innerBatch, properties: pair('INNER_NUM', String(count)) + more });
}

describe('on an empty store', () => {
  let node: ObservedStore;

  beforeEach(async () => {
    node = await ObservedStore.with('', OPTIONS);
  });

  it.each<[string, MessageInput]>([
    ['has a negative queue id', letter('a', { queueId: -1 })],
    ['leaves no room for the blank record', message('T', 0, `${LARGEST_BODY}x`)],
    ['names two LMQs as one', letter('a', { lmq: `${LMQ},${LMQ}b` })],
    ['is an inner batch for an ordinary queue', { ...innerBatch(2), topic: 'T' }],
    ['has a count but is no inner batch', { ...innerBatch(2), sysFlag: 0 }],
    ['is an empty inner batch', innerBatch(0)],
    ['has a fractional count', innerBatch(1.5)],
    ['has a count that a unit cannot hold', innerBatch(MAX_BATCH_COUNT + 1)],
  ])('rejects a message that %s', (_what, rejected) => {
    expect(node.store.put(rejected).status).toBe('MESSAGE_ILLEGAL');
    expect(node.store.log.maxOffset()).toBe(0);
  });

  it.each<[string, MessageInput]>([
    ['is empty', batchOf([])],
    ['is cut short', message('T', 0, batchOf(['a', 'b']).body.subarray(0, -1))],
    ['is larger than a file', batchOf(['a', LARGEST_BODY])],
    ['has a negative queue id', { ...batchOf(['a']), queueId: -1 }],
    ['is transactional', { ...batchOf(['a']), sysFlag: SYS_FLAG.transactionPrepared }],
    ['is delayed', { ...batchOf(['a']), properties: pair('NO_DELAY', '1') + pair('DELAY', '1') }],
    ['has a checksum', { ...batchOf(['a']), properties: pair(PROPERTY_CRC, '1') }],
    ['has a message with a checksum', batchOf(['a'], pair(PROPERTY_CRC, '0123456789'))],
    ['chooses its own LMQ offsets', batchOf(['a'], pair(LMQ_OFFSETS, '7'))],
  ])('stores nothing of a batch that %s', (_what, rejected) => {
    expect(node.store.putBatch(rejected).status).toBe('MESSAGE_ILLEGAL');
    expect(node.put('a')).toMatchObject({ physicalOffset: 0, queueOffset: 0 });
  });

  it('rejects a batch with more messages than a response can name, or with oversized properties', () => {
    const tooMany = batchOf(new Array<string>(MAX_BATCH_MESSAGES + 1).fill(''));
    const oversized = { ...batchOf(['a']), properties: pair('name', 'p'.repeat(MAX_PROPERTIES_BYTES)) };

    expect(node.store.putBatch(tooMany)).toMatchObject({
      reason: `the batch has more than ${MAX_BATCH_MESSAGES} messages`,
    });
    expect(node.store.putBatch(oversized).status).toBe('PROPERTIES_SIZE_EXCEEDED');
  });

  it('rejects a message for an LMQ that the index has no room for', () => {
    jest.spyOn(LmqIndex.prototype, 'hasNoRoomFor').mockImplementation((name) => name === LMQ);
    const properties = pair('INNER_MULTI_DISPATCH', `${LMQ},${LMQ}b`);

    expect(node.store.put(letter('a', { topic: LMQ })).status).toBe('MESSAGE_ILLEGAL');
    expect(node.store.put(letter('a', { properties })).status).toBe('MESSAGE_ILLEGAL');
  });

  it('accepts what just fits', () => {
    expect(node.store.put(message('T', 0, LARGEST_BODY)).status).toBe('PUT_OK');
    expect(node.store.putBatch(batchOf([LARGEST_BODY])).status).toBe('PUT_OK');
    expect(node.store.put(innerBatch(MAX_BATCH_COUNT)).status).toBe('PUT_OK');
  });

  it('applies maxMessageSize to messages and batches, but not to derived records', () => {
    const batch = batchOf(['a']);
    const methods = ['put', 'putBatch', 'putDerived'] as const;
    const acceptedBy = (): string[] => methods.filter((method) => node.store[method](batch).status === 'PUT_OK');

    node.store.reconfigure({ maxMessageSize: batch.body.length });
    expect(acceptedBy()).toEqual(methods);

    node.store.reconfigure({ maxMessageSize: batch.body.length - 1 });
    expect(acceptedBy()).toEqual(['putDerived']);
  });

  it.each(['T', 'B', LMQ])(
    'gives the messages of a batch consecutive offsets in %s, and announces each',
    async (topic) => {
      const onArrival = jest.fn();
      node.store.onArrival(onArrival);
      node.put('a', { topic });

      const result = node.store.putBatch({ ...batchOf(['b', 'c']), topic, properties: pair('NO_DELAY', '1') });
      expect(result).toMatchObject({
        physicalOffset: RECORD,
        endOffset: node.store.log.maxOffset(),
        queueOffset: 1,
        count: 2,
      });
      await node.send('d', { topic });

      expect(node.letters(topic)).toBe('abcd');
      expect(onArrival.mock.calls).toEqual([1, 2, 3, 4].map((maxOffset) => [topic, 0, maxOffset, 0]));
      expect([...node.store.queues]).toHaveLength(1);
    },
  );

  it('rejects a batch whose file cannot be created', () => {
    node.disk.hasFreeInodes = false;

    expect(node.store.putBatch(batchOf(['a'])).status).toBe('CREATE_MAPPED_FILE_FAILED');
  });

  it('numbers an inner batch itself, whatever the producer claims', async () => {
    node.store.put(innerBatch(3));
    node.store.put(innerBatch(2, pair('INNER_BASE', '99')));
    await node.confirm();

    const { messages, maxOffset } = node.store.read('B', 0, 3);

    expect(messages[0]?.properties).toBe(pair('INNER_NUM', '2') + pair('INNER_BASE', '3'));
    expect(maxOffset).toBe(5);
  });

  it('gives the messages of one tick consecutive offsets in their LMQs', async () => {
    await node.send('abc', { properties: pair('INNER_MULTI_DISPATCH', LMQ) });

    expect(node.store.read(LMQ, 0, 0).messages).toEqual(node.store.read('T', 0, 0).messages);
  });

  it.each(['T', LMQ])('gives a prepared transaction no place in %s', async (topic) => {
    await node.send('x', { topic, sysFlag: SYS_FLAG.transactionPrepared });
    expect(node.store.maxOffsetInQueue(topic, 0)).toBe(0);

    expect(node.put('a', { topic }).queueOffset).toBe(0);
  });
});
