// Clients without retries, so that every rejection is seen. A failed connection is a response with the code -1.
import { createHmac } from 'node:crypto';
import { connect } from 'node:http2';
import { createRequire } from 'node:module';
import { sum } from '../capacity/usage.mjs';
import { succeeded, times } from './tally.mjs';

const require = createRequire(import.meta.url);
const { nodeHost, silentLog } = require('../../../packages/host/dist/index.js');
const { messagingService } = require('../../../packages/proxy/dist/index.js');
const { RemotingClient, RequestCode, signWith } = require('../../../packages/remoting/dist/index.js');

export const Code = RequestCode;
export const QUEUES = 8;
const BROKER = 'broker-a';
const host = nodeHost(silentLog);
const idPrefix = String(Date.now()).padStart(16, '0');
let idCount = 0;
const newId = () => idPrefix + String(++idCount).padStart(16, '0');
const propertiesOf = (values) =>
  Object.entries({ UNIQ_KEY: newId(), WAIT: true, ...values })
    .map(([name, value]) => `${name}\u0001${value}\u0002`)
    .join('');

/** The body of a batch of `count` messages. */
export function batchOf(count, bytes, properties = (_index) => ({})) {
  return Buffer.concat(
    times(count, (index) => {
      const text = propertiesOf(properties(index));
      const entry = Buffer.alloc(22 + bytes + text.length);
      entry.writeInt32BE(entry.length);
      entry.writeInt32BE(bytes, 16);
      entry.writeInt16BE(text.length, 20 + bytes);
      entry.write(text, 22 + bytes);
      return entry;
    }),
  );
}

/** One remoting connection. Each topic is consumed by the group of the same name. */
export class Client {
  disconnections = 0;
  timeoutMs = 30_000;
  #address;
  #remoting;

  constructor({ address, credentials, tls }) {
    this.#address = address;
    this.#remoting = new RemotingClient(host, { tls, sign: credentials && signWith(host.checksums, credentials) });
    this.#remoting.onConnectionLost(() => {
      this.disconnections += 1;
    });
  }

  call(code, header, content) {
    const body = content === undefined || Buffer.isBuffer(content) ? content : Buffer.from(JSON.stringify(content));
    return this.#remoting
      .invoke(this.#address, { code, header, body }, this.timeoutMs)
      .catch((error) => ({ code: -1, remark: error.message }));
  }

  createTopic(topic, type = 'NORMAL') {
    const queues = { readQueueNums: QUEUES, writeQueueNums: QUEUES, perm: 6, attributes: `+message.type=${type}` };
    return this.call(Code.UPDATE_AND_CREATE_TOPIC, {
      topic,
      ...queues,
      defaultTopic: 'TBW102',
      topicFilterType: 'SINGLE_TAG',
      order: false,
    });
  }

  createGroup(groupName) {
    return this.call(Code.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName });
  }

  route(topic) {
    return this.call(Code.GET_ROUTEINFO_BY_TOPIC, { topic });
  }

  send(topic, body, properties) {
    return this.call(Code.SEND_MESSAGE_V2, sendHeader(topic, properties), body);
  }

  sendBatch(topic, body) {
    return this.call(Code.SEND_BATCH_MESSAGE, { ...sendHeader(topic), m: true }, body);
  }

  sendOneway(topic, body) {
    return this.#remoting.oneway(this.#address, { code: Code.SEND_MESSAGE_V2, header: sendHeader(topic), body });
  }

  async transact(topic, body) {
    const msgId = newId();
    const half = await this.send(topic, body, { UNIQ_KEY: msgId, TRAN_MSG: true, PGROUP: topic });
    if (half.code !== 0) return half;
    const position = { tranStateTableOffset: half.extFields.queueOffset, commitLogOffset: offsetOf(half) };
    const header = {
      topic,
      producerGroup: topic,
      ...position,
      commitOrRollback: 8,
      fromTransactionCheck: false,
      msgId,
      transactionId: msgId,
      bname: BROKER,
    };
    await this.#remoting.oneway(this.#address, { code: Code.END_TRANSACTION, header });
    return half;
  }

  /** @param sent the response to the send of the message */
  sendBack(originTopic, group, sent, delayLevel) {
    return this.call(Code.CONSUMER_SEND_MSG_BACK, {
      offset: offsetOf(sent),
      group,
      delayLevel,
      originTopic,
      maxReconsumeTimes: 16,
      unitMode: false,
      bname: BROKER,
    });
  }

  pull(topic, queueId, suspendTimeoutMillis) {
    const position = { topic, consumerGroup: topic, queueId, queueOffset: 0, commitOffset: 0, bname: BROKER };
    const filter = { subscription: '*', subVersion: 1, expressionType: 'TAG' };
    return this.call(Code.PULL_MESSAGE, { ...position, ...filter, maxMsgNums: 32, sysFlag: 6, suspendTimeoutMillis });
  }

  /** Pops up to 32 messages and acknowledges them. @returns their number */
  async consume(topic, tally, pollTime = 500) {
    const names = { topic, consumerGroup: topic, bname: BROKER };
    const options = { queueId: -1, maxMsgNums: 32, invisibleTime: 60_000, initMode: 0, order: false };
    const popped = await tally.of(
      this.call(Code.POP_MESSAGE, { ...names, ...options, pollTime, bornTime: Date.now() }),
    );
    if (popped.code !== 0) return 0;
    const { popTime, invisibleTime, reviveQid, startOffsetInfo, msgOffsetInfo } = popped.extFields;
    const starts = startOffsetInfo.split(';').map((queue) => queue.split(' ')[2]);
    const acks = msgOffsetInfo.split(';').flatMap((queue, index) => {
      const [retry, queueId, offsets] = queue.split(' ');
      return offsets.split(',').map((offset) => {
        const extraInfo = [starts[index], popTime, invisibleTime, reviveQid, retry, BROKER, queueId, offset].join(' ');
        return tally.of(this.call(Code.ACK_MESSAGE, { ...names, queueId, offset, extraInfo }));
      });
    });
    return (await Promise.all(acks)).length;
  }

  /** The number of readable messages in a topic. */
  async count(topic) {
    const ends = await Promise.all(
      times(QUEUES, (queueId) => this.call(Code.GET_MAX_OFFSET, { topic, queueId, bname: BROKER })),
    );
    return sum(ends.map((end) => Number(succeeded(end).extFields.offset)));
  }

  close() {
    void this.#remoting.stop();
  }
}

const offsetOf = (sent) => parseInt(sent.extFields.msgId.slice(-16), 16);

function sendHeader(topic, properties) {
  const queueId = idCount % QUEUES;
  const sysFlag = properties?.TRAN_MSG ? 4 : 0;
  return {
    a: topic,
    b: topic,
    c: 'TBW102',
    d: 4,
    e: queueId,
    f: sysFlag,
    g: Date.now(),
    h: 0,
    i: propertiesOf(properties),
    n: BROKER,
  };
}

/** One gRPC connection, with the `send` and `consume` of {@link Client}. */
export class GrpcClient {
  disconnections = 0;
  #headers = { ':method': 'POST', 'content-type': 'application/grpc', te: 'trailers', 'x-mq-client-id': newId() };
  #session;
  #subscribed;

  constructor({ address, credentials, tls }) {
    const options = { ...tls, maxSessionMemory: 1000, settings: { initialWindowSize: 2 ** 20 } };
    this.#session = connect(`${tls ? 'https' : 'http'}://${address}`, options, (session) =>
      session.setLocalWindowSize(2 ** 20),
    );
    this.#session
      .on('error', () => {})
      .on('close', () => {
        this.disconnections += 1;
      });
    if (credentials === undefined) return;
    const date = '20260101T000000Z';
    this.#headers['x-mq-date-time'] = date;
    const signature = createHmac('sha1', credentials.secretKey).update(date).digest('hex').toUpperCase();
    this.#headers.authorization = `MQv2-HMAC-SHA1 Credential=${credentials.accessKey}, SignedHeaders=x-mq-date-time, Signature=${signature}`;
  }

  send(name, body) {
    const systemProperties = { messageId: newId(), messageType: 1, bodyEncoding: 1, bornHost: 'bench' };
    return this.#call('SendMessage', { messages: [{ topic: { name }, systemProperties, body }] });
  }

  async consume(name, tally) {
    const topic = { name };
    const group = { name };
    const expression = { type: 1, expression: '*' };
    const settings = { clientType: 2, subscription: { group, subscriptions: [{ topic, expression }] } };
    this.#subscribed ??= new Promise((resolve) =>
      this.#open('Telemetry', { settings }).on('data', resolve).on('close', resolve),
    );
    await this.#subscribed;
    const messageQueue = { topic, id: -1, broker: { name: BROKER } };
    const options = {
      filterExpression: expression,
      batchSize: 32,
      autoRenew: true,
      longPollingTimeout: { seconds: 5 },
    };
    const { parts } = await tally.of(this.#call('ReceiveMessage', { group, messageQueue, ...options }));
    const entries = parts.flatMap(({ message }) => message?.systemProperties ?? []);
    if (entries.length > 0) await tally.of(this.#call('AckMessage', { group, topic, entries }));
    return entries.length;
  }

  close() {
    this.#session.destroy();
  }

  #open(method, request, headers) {
    const { path, requestSerialize } = messagingService[method];
    const frame = Buffer.concat([Buffer.alloc(5), requestSerialize(request)]);
    frame.writeUInt32BE(frame.length - 5, 1);
    const stream = this.#session.request({ ':path': path, ...this.#headers, ...headers }).on('error', () => {});
    stream.write(frame);
    return stream;
  }

  async #call(method, request) {
    const parts = [];
    try {
      const bytes = Buffer.concat(await this.#open(method, request, { 'grpc-timeout': '30S' }).end().toArray());
      for (let at = 0, end; at < bytes.length; at = end) {
        end = at + 5 + bytes.readUInt32BE(at + 1);
        parts.push(messagingService[method].responseDeserialize(bytes.subarray(at + 5, end)));
      }
    } catch (error) {
      return { code: -1, remark: error.message, parts };
    }
    const status = parts.find((part) => part.status)?.status;
    return { code: status?.code ?? -1, remark: status?.message ?? 'no status', parts };
  }
}
