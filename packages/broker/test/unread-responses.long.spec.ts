import type { Connection } from '@batonmq/host';
import { parseOffsetMessageId } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { FrameReader, RequestCode, ResponseCode, encodeFrame, type OutgoingRequest } from '@batonmq/remoting';
import { BrokerFixture } from './broker-fixture';

const topic = 'Orders';
const MESSAGE_BYTES = 1_000_000;
/** So many responses with such a message fill the connection's 4 MiB and the kernel's socket buffers. */
const MAX_BUFFERED_MESSAGES = 50;
/** Bits of a pull's `sysFlag`. */
const MAY_SUSPEND = 2;
const HAS_SUBSCRIPTION = 4;

let work: BrokerFixture;
let connection: Connection;
/** The codes of the responses that the client has read. */
let codes: number[];

beforeEach(async () => {
  work = new BrokerFixture();
  await work.start();
  connection = await work.host.network.connect({ host: '127.0.0.1', port: work.port, timeoutMs: 60_000 });
  codes = [];
  const reader = new FrameReader();
  connection.receive({ data: (bytes) => reader.push(bytes, ({ code }) => void codes.push(code)), close: () => {} });
});

afterEach(async () => {
  connection.destroy();
  await work.end();
});

/** Stops reading, and then sends the requests in one write. */
function sendWithoutReading(requests: readonly OutgoingRequest[]): void {
  connection.pause();
  const frames: Buffer[] = [];
  for (const [index, request] of requests.entries()) {
    encodeFrame({ ...request, opaque: index + 1, flag: 0 }, (bytes) => frames.push(bytes));
  }
  connection.write(Buffer.concat(frames));
}

async function readResponses(count: number): Promise<void> {
  connection.resume();
  await work.until('all responses have arrived', async () => codes.length === count);
}

it('does not buffer a message for every pull of a client that stopped reading', async () => {
  const pullCount = 300;
  await work.send(topic, 'first');
  const pullOfNextMessage = Requests.PullMessage.request({
    consumerGroup: 'readers',
    topic,
    queueId: 0,
    queueOffset: 1,
    maxMsgNums: 32,
    sysFlag: MAY_SUSPEND | HAS_SUBSCRIPTION,
    commitOffset: 0,
    suspendTimeoutMillis: 600_000,
    subscription: '*',
    subVersion: 0,
  });
  const sendFields = {
    producerGroup: 'writers',
    topic,
    defaultTopic: 'TBW102',
    defaultTopicQueueNums: 4,
    queueId: 0,
    sysFlag: 0,
    bornTimestamp: 0,
    flag: 0,
    properties: '',
    reconsumeTimes: 0,
    unitMode: false,
    batch: false,
  };
  const largeSend = Requests.SendMessageV2.request(sendFields, Buffer.alloc(MESSAGE_BYTES, 'x'));

  // The send uses the same connection, so it arrives after all pulls are suspended.
  sendWithoutReading([...Array.from({ length: pullCount }, () => pullOfNextMessage), largeSend]);
  await work.until('all have a response', async () => work.responded(RequestCode.PULL_MESSAGE) === pullCount);
  await readResponses(pullCount + 1);

  const successes = codes.filter((code) => code === ResponseCode.SUCCESS).length;
  const pullsWithMessage = successes - 1;
  expect(pullsWithMessage).toBeGreaterThan(0);
  expect(pullsWithMessage).toBeLessThan(MAX_BUFFERED_MESSAGES);
  expect(new Set(codes)).toEqual(new Set([ResponseCode.SUCCESS, ResponseCode.PULL_RETRY_IMMEDIATELY]));
});

it.each(['VIEW_MESSAGE_BY_ID', 'QUERY_MESSAGE'] as const)(
  'does not buffer a message for every %s of a client that stopped reading',
  async (name) => {
    const requestCount = 100;
    const key = 'order-1';
    const sent = await work.send(topic, 'x'.repeat(MESSAGE_BYTES), { properties: `KEYS\u0001${key}\u0002` });
    const offset = parseOffsetMessageId(String(sent.extFields['msgId'])).physicalOffset;
    const request =
      name === 'VIEW_MESSAGE_BY_ID'
        ? Requests.ViewMessageById.request({ topic, offset })
        : Requests.QueryMessage.request({
            topic,
            key,
            maxNum: 1,
            beginTimestamp: 0,
            endTimestamp: Number.MAX_SAFE_INTEGER,
          });

    sendWithoutReading(Array.from({ length: requestCount }, () => request));
    await work.until('the first have a response', async () => work.responded(request.code) > 0);
    expect(work.responded(request.code)).toBeLessThan(MAX_BUFFERED_MESSAGES);

    await readResponses(requestCount);
    expect(new Set(codes)).toEqual(new Set([ResponseCode.SUCCESS]));
  },
);
