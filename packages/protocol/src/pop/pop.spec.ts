import type { ReceivedMessage } from '@batonmq/message';
import { batchAcksOf, decodeBatchAcks, encodeBatchAcks } from './batch-ack';
import { formatPopHandle, parsePopHandle, type PopHandle } from './handle';
import { OffsetInfo, withHandles } from './offset-info';
import { markedTopic, originalTopic, popRetryTopic, retryMark } from './retry-topic';

const HANDLE: PopHandle = {
  startOffset: 100,
  popTime: 1700000000000,
  invisibleTime: 60000,
  reviveQueueId: 3,
  retry: '0',
  brokerName: 'broker-a',
  queueId: 2,
  queueOffset: 103,
};

describe('retry topics of pop', () => {
  it.each([
    ['%RETRY%group_topic', 1, '1'],
    ['%RETRY%group+topic', 2, '2'],
  ] as const)('%s', (name, version, mark) => {
    expect(popRetryTopic('topic', 'group', version)).toBe(name);
    expect(retryMark(name)).toBe(mark);
    expect(markedTopic('topic', 'group', mark)).toBe(name);
    expect(originalTopic(name, 'group')).toBe('topic');
  });

  it('leaves other topics alone', () => {
    expect(originalTopic('topic', 'group')).toBe('topic');
    expect(originalTopic('%RETRY%groups', 'group')).toBe('%RETRY%groups');
    expect(retryMark('a+b')).toBe('0');
  });
});

describe('handles', () => {
  it('are RocketMQ’s extraInfo', () => {
    const text = '100 1700000000000 60000 3 0 broker-a 2 103';
    expect(formatPopHandle(HANDLE)).toBe(text);
    expect(parsePopHandle(text)).toEqual(HANDLE);
    expect(parsePopHandle(`${text} 4711`)).toEqual(HANDLE);
  });

  it('may lack the offset of the message', () => {
    expect(parsePopHandle('100 1 2 3 1 b 2')).toMatchObject({ retry: '1', queueOffset: undefined });
  });

  it.each(['', '1 2 3', '1 2 3 4 5 b 6 7', 'x 1 2 3 0 b 2 3', '1 1 2 3 0  2 3', '1 1 2 3 0 b -2 3'])(
    'rejects %j',
    (text) => expect(parsePopHandle(text)).toBeUndefined(),
  );
});

describe('OffsetInfo', () => {
  const rest = {
    physicalOffset: 0,
    flag: 0,
    sysFlag: 0,
    bornTimestamp: 0,
    storeTimestamp: 0,
    bornHost: '1.2.3.4:5',
    storeHost: '1.2.3.4:5',
    preparedTransactionOffset: 0,
    reconsumeTimes: 0,
    body: Buffer.alloc(0),
  };
  const message = (
    topic: string,
    queueId: number,
    queueOffset: number,
    properties = new Map<string, string>(),
  ): ReceivedMessage => ({ ...rest, topic, queueId, queueOffset, properties });
  const response = { popTime: 7, invisibleTime: 8, reviveQid: 999 };

  it('writes what clients read', () => {
    const info = new OffsetInfo();
    info.add('0', 1, 10, [10, 12]);
    info.add('1', 0, 5, [5]);
    info.addCounts('0', 1, new Map([[12, 3]]), 0);
    expect(info).toEqual({
      startOffsets: '0 1 10;1 0 5',
      messageOffsets: '0 1 10,12;1 0 5',
      orderCounts: '0 qo1%12 3;0 1 0',
    });
    const messages = [message('t', 1, 10), message('t', 1, 12), message('t', 9, 1)];
    const popped = withHandles(
      messages,
      { ...response, startOffsetInfo: info.startOffsets, orderCountInfo: info.orderCounts },
      'b',
    );
    expect(popped.map(({ handle, reconsumeTimes }) => [handle, reconsumeTimes])).toEqual([
      ['10 7 8 999 0 b 1 10', 0],
      ['10 7 8 999 0 b 1 12', 3],
    ]);
  });

  it('keeps the handle of a redelivered message', () => {
    const own = '3 7 8 1 1 b 0 4';
    const [popped] = withHandles([message('t', 0, 4, new Map([['POP_CK', own]]))], response, 'b');
    expect(popped?.handle).toBe(own);
  });
});

describe('batch acks', () => {
  it('group the messages of one checkpoint in a Java BitSet', () => {
    const handles = [103, 100, 110].map((queueOffset) => formatPopHandle({ ...HANDLE, queueOffset }));
    const other = formatPopHandle({ ...HANDLE, retry: '2', queueId: 0 });
    const acks = batchAcksOf('topic', 'group', [...handles, other, 'nonsense']);
    expect(acks.map((ack) => [ack.retry, ack.offsets])).toEqual([
      ['0', [100, 103, 110]],
      ['2', [103]],
    ]);
    const body = encodeBatchAcks({ brokerName: 'broker-a', acks });
    // BitSet {0, 3, 10}: bytes 9, 4
    expect(JSON.parse(String(body))).toMatchObject({ acks: [{ b: 'CQQ=', r: '0', rq: 3, so: 100 }, { r: '2' }] });
    expect(decodeBatchAcks(body)).toEqual({ brokerName: 'broker-a', acks });
  });

  it.each(['so', 'q', 'rq', 'pt', 'it'])('are rejected as a whole if one entry lacks %s', (field) => {
    const complete = { c: 'g', t: 't', r: '0', so: 5, q: 1, rq: 1, pt: 2, it: 3, b: 'Aw==' };
    const body = Buffer.from(JSON.stringify({ acks: [complete, { ...complete, [field]: undefined }] }));
    expect(() => decodeBatchAcks(body)).toThrow(`expected a whole number as ${field} `);
  });

  it('accept long field names and skip invalid entries', () => {
    const long = {
      consumerGroup: 'g',
      topic: 't',
      retry: '1',
      startOffset: 5,
      queueId: 0,
      reviveQueueId: 1,
      popTime: 2,
      invisibleTime: 3,
      bitSet: 'Aw==',
    };
    const body = Buffer.from(JSON.stringify({ acks: [long, { ...long, retry: 'x' }, null, 3, {}] }));
    expect(decodeBatchAcks(body).acks.map((ack) => ack.offsets)).toEqual([[5, 6]]);
    expect(decodeBatchAcks(Buffer.from('[]')).acks).toEqual([]);
  });
});
