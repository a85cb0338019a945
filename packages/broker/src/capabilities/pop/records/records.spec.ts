import { decodeAck, encodeAck, type Ack } from './ack';
import { decodeCheckPoint, encodeCheckPoint, type CheckPoint } from './check-point';

const POINT: CheckPoint = {
  topic: 'orders',
  group: 'billing',
  queueId: 2,
  startOffset: 100,
  popTime: 1700000000000,
  brokerName: 'broker-a',
  invisibleTime: 60000,
  offsets: [100, 101, 107],
  rePutTimes: 0,
};

const text = (body: Buffer): string => String(body);
const id = { topic: 'orders', group: 'billing', queueId: 2, startOffset: 100, popTime: 17, brokerName: 'broker-a' };

describe('checkpoints', () => {
  // A PopCheckPoint of RocketMQ 5.4.0, serialized by fastjson2.
  const JAVA =
    '{"bm":0,"bn":"broker-a","c":"billing","d":[0,1,7],"it":60000,"n":3,"pt":1700000000000,"q":2,"reviveTime":1700000060000,"ro":0,"so":100,"t":"orders"}';

  it('match the Java encoding', () => {
    expect(text(encodeCheckPoint(POINT))).toBe(JAVA);
    expect(decodeCheckPoint(Buffer.from(JAVA))).toEqual(POINT);
  });

  it('include rePutTimes', () => {
    const again = { ...POINT, rePutTimes: 3 };
    expect(text(encodeCheckPoint(again))).toContain('"rp":"3"');
    expect(decodeCheckPoint(encodeCheckPoint(again))).toEqual(again);
    expect(decodeCheckPoint(Buffer.from(JAVA.replace('"bm":0', '"rp":"x"')))?.rePutTimes).toBe(127);
  });

  it('are decoded without offset deltas, omitting acked messages', () => {
    const old = JAVA.replace('"d":[0,1,7],', '');
    expect(decodeCheckPoint(Buffer.from(old))?.offsets).toEqual([100, 101, 102]);
    expect(decodeCheckPoint(Buffer.from(JAVA.replace('"bm":0', '"bm":5')))?.offsets).toEqual([101]);
  });

  it.each(['', '[]', 'null', '{}', '0-17', JAVA.replace('"t":"orders"', '"t":4'), JAVA.replace('"n":3', '"n":33')])(
    'are not decoded from %j',
    (body) => expect(decodeCheckPoint(Buffer.from(body))).toBeUndefined(),
  );
});

describe('acks', () => {
  it.each<[string, Ack]>([
    ['{"ao":107,"bn":"broker-a","c":"billing","pt":17,"q":2,"so":100,"t":"orders"}', { ...id, offsets: [107] }],
    [
      '{"ao":-1,"aol":[100,107],"bn":"broker-a","c":"billing","pt":17,"q":2,"so":100,"t":"orders"}',
      { ...id, offsets: [100, 107] },
    ],
  ])('%s', (java, ack) => {
    expect(text(encodeAck(ack))).toBe(java);
    expect(decodeAck(Buffer.from(java))).toEqual(ack);
  });

  it('are read with long names', () => {
    const long =
      '{"ackOffset":7,"startOffset":5,"consumerGroup":"g","topic":"t","queueId":1,"popTime":9,"brokerName":"b"}';
    expect(decodeAck(Buffer.from(long))).toEqual({
      topic: 't',
      group: 'g',
      queueId: 1,
      startOffset: 5,
      popTime: 9,
      brokerName: 'b',
      offsets: [7],
    });
    expect(decodeAck(Buffer.from('{"ao":7}'))).toBeUndefined();
  });
});
