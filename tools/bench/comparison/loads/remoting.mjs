// Loads that write frames of the remoting protocol themselves.
import { createHmac, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { encodeBatch } from '@batonmq/message';
import { Requests, encodeBatchAcks } from '@batonmq/protocol';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { numberAt } from '../../pull-load.mjs';
import { BACKLOG, QUEUES, allowanceOf, closedLoop, laneOf } from './closed-loop.mjs';
import { Connection } from './connection.mjs';

export const BROKER_NAME = 'broker-a';
export const PULL_BATCH = 32;
/** Longer than the row takes, so that no side revives checkpoints during its rounds. */
const INVISIBLE_MS = 1_800_000;
const MAX_POP_ATTEMPTS = 1000;
const NEXT_OFFSET = Buffer.from('"nextBeginOffset":');
/** Pull flag: the subscription comes with the request. */
const WITH_SUBSCRIPTION = 4;

export const jsonOf = (header) => JSON.stringify(header, (key, value) => (key === '' ? value : String(value)));

export const connect = ({ proxy, master }, count, tls = false) =>
  Promise.all(Array.from({ length: count }, () => Connection.open((proxy ?? master).address, { tls })));

/** @param fields as JSON, sorted by name (remoting.md 17) */
function signed(fields, body, { accessKey, secretKey }) {
  const text = accessKey + Object.values(JSON.parse(fields)).join('');
  const signature = createHmac('sha1', secretKey).update(text).update(body).digest('base64');
  return `{"AccessKey":"${accessKey}","Signature":"${signature}",${fields.slice(1)}`;
}

/**
 * Lanes that send to all queues in turn. `inFlight` counts the messages on all connections; a request has `batch` of
 * them. `complete(socket, head, done)` gets the header of each successful response, and ends the operation. With
 * `isNumbered`, the flag of a message is the number of sends that the lanes have started before it. With `cycle`,
 * its property `n` is that number modulo `cycle`.
 */
export async function sendLanes(cluster, topic, shape) {
  const { bytes, connections, inFlight, batch = 1, queues = QUEUES, tls, credentials, isNumbered, cycle } = shape;
  const { properties = {}, sysFlag = 0, complete = (_socket, _head, done) => done(undefined, batch) } = shape;
  const more = Object.entries(properties)
    .map(([name, value]) => `${name}\\u0001${value}\\u0002`)
    .join('');
  const moreOf = cycle === undefined ? () => more : (n) => `${more}n\\u0001${n % cycle}\\u0002`;
  const sockets = await connect(cluster, connections, tls);
  const idPrefix = randomBytes(10).toString('hex').toUpperCase();
  const message = randomBytes(bytes);
  const bodyOf = batch === 1 ? () => message : batchEncoder(message, batch, idPrefix);
  const requestCode = batch === 1 ? RequestCode.SEND_MESSAGE_V2 : RequestCode.SEND_BATCH_MESSAGE;
  const fieldsOf = (n) =>
    `{"a":"bench","b":"${topic}","c":"TBW102","d":"4","e":"${n % queues}","f":"${sysFlag}","g":"${Date.now()}",` +
    `"h":"${isNumbered ? n : 0}",` +
    `"i":"UNIQ_KEY\\u0001${idPrefix}${1e11 + n}\\u0002WAIT\\u0001true\\u0002${moreOf(n)}","j":"0","k":"false",` +
    `"m":"${batch > 1}","n":"${BROKER_NAME}"}`;
  let sent = 0;
  const lane = (socket) => (done) => {
    const fields = fieldsOf(sent++);
    const body = bodyOf();
    const onResponse = (code, head) =>
      code === 0 ? complete(socket, head, done) : done(new Error(`a send failed: ${head}`));
    socket.request(requestCode, credentials ? signed(fields, body, credentials) : fields, onResponse, body);
  };
  return {
    lanes: Array.from({ length: inFlight / batch }, (_, index) => lane(sockets[index % connections])),
    close: () => sockets.forEach((socket) => socket.close()),
  };
}

/** @param shape see `sendLanes` */
export async function sendLoad(cluster, topic, shape) {
  const { lanes, close } = await sendLanes(cluster, topic, shape);
  const requestBytes = (shape.batch ?? 1) * shape.bytes;
  return { run: (ms, requests = allowanceOf(cluster, requestBytes, ms)) => closedLoop(lanes, ms, requests), close };
}

/** Each message gets its own id, as from a client library, because brokers index it. */
function batchEncoder(body, length, idPrefix) {
  let id = 2e11;
  const message = () => ({ body, properties: `UNIQ_KEY\u0001${idPrefix}${id++}\u0002WAIT\u0001true\u0002` });
  return () => encodeBatch(Array.from({ length }, message));
}

/** Sends `shape.messages`, and waits until they can be read. */
export async function fill(cluster, topic, shape) {
  const load = await sendLoad(cluster, topic, shape);
  await load.run(Infinity, shape.messages).finally(load.close);
  await cluster.dispatched();
}

/** @param shape see `backlogReader`; and the number of `messages` */
export async function pullLoad(cluster, topic, { messages = BACKLOG.messages, ...shape }) {
  await fill(cluster, topic, { ...BACKLOG, messages, queues: shape.queues });
  return backlogReader(cluster, topic, messages, shape);
}

/** Pulls a backlog with an SQL filter that matches one message in 101, and counts the messages that it passes. */
export async function sqlPullLoad(cluster, topic) {
  // A prime, so that each queue has its share of the matches.
  await fill(cluster, topic, { ...BACKLOG, cycle: 101 });
  const reader = await backlogReader(cluster, topic, BACKLOG.messages, { sql: 'n = 0' });
  return {
    async run(ms) {
      const result = await reader.run(ms);
      if (result.messages <= PULL_BATCH * result.latencies.length) throw new Error('the filter has skipped nothing');
      return result;
    },
    close: reader.close,
  };
}

/**
 * Reads the first `messages` of the topic again and again, or with `readOnce` from the start. Each of the `queues` has
 * one pull in flight, and they share the `connections`. With `isApart`, they begin at evenly spaced positions. With
 * a filter in `sql`, the messages that it skips count too.
 */
export async function backlogReader(cluster, topic, messages, shape = {}) {
  const { queues = QUEUES, connections = queues, isApart = false, sql } = shape;
  const sockets = await connect(cluster, connections);
  const perQueue = messages / queues;
  const offsets = Array.from({ length: queues }, (_, queueId) =>
    isApart ? Math.floor((queueId * perQueue) / queues) : 0,
  );
  const lanes = offsets.map((_, queueId) => {
    const socket = sockets[queueId % connections];
    const header = Requests.PullMessage.header.encode({
      consumerGroup: topic,
      topic,
      queueId,
      queueOffset: -1,
      maxMsgNums: PULL_BATCH,
      commitOffset: 0,
      sysFlag: WITH_SUBSCRIPTION,
      suspendTimeoutMillis: 0,
      subVersion: 0,
      subscription: sql ?? '*',
      expressionType: sql === undefined ? 'TAG' : 'SQL92',
    });
    const [before, after] = jsonOf(header).split('"queueOffset":"-1"');
    return (done) =>
      socket.request(RequestCode.PULL_MESSAGE, `${before}"queueOffset":"${offsets[queueId]}"${after}`, (code, head) => {
        const hasNoMatch = sql !== undefined && code === ResponseCode.PULL_RETRY_IMMEDIATELY;
        if (code !== 0 && !hasNoMatch) return done(new Error(`a pull failed: ${head}`));
        const next = numberAt(head, NEXT_OFFSET);
        const count = next - offsets[queueId];
        offsets[queueId] = next < perQueue ? next : 0;
        done(undefined, count);
      });
  });
  const readQueue = async (lane, queueId) => {
    const pull = promisify(lane);
    offsets[queueId] = 0;
    do await pull();
    while (offsets[queueId] > 0);
  };
  return {
    run: (ms) => closedLoop(lanes, ms),
    readOnce: () => Promise.all(lanes.map(readQueue)),
    close: () => sockets.forEach((socket) => socket.close()),
  };
}

/**
 * One connection per queue pops a batch of a backlog and acknowledges it. At the end of the queue it joins a new group.
 */
export async function popLoad(cluster, topic) {
  await fill(cluster, topic, BACKLOG);
  const sockets = await connect(cluster, QUEUES);
  const lanes = sockets.map((socket, queueId) => {
    const invoke = (code, header, body) =>
      new Promise((resolve, reject) => {
        const onResponse = (result, head) =>
          result === 0
            ? resolve(JSON.parse(head).extFields)
            : reject(new Error(`request ${code} failed: ${head}`, { cause: result }));
        socket.request(code, jsonOf(header), onResponse, body);
      });
    // RocketMQ can respond before it has unlocked the queue, and then returns nothing to the next pop.
    const pop = (header, attempt = 1) =>
      invoke(RequestCode.POP_MESSAGE, header).catch((error) => {
        if (error.cause !== ResponseCode.POLLING_TIMEOUT || attempt === MAX_POP_ATTEMPTS) throw error;
        return pop(header, attempt + 1);
      });
    let popped = 0;
    return laneOf(async () => {
      const group = `${topic}-${Math.floor((popped * QUEUES) / BACKLOG.messages)}`;
      const header = Requests.PopMessage.header.encode({
        consumerGroup: group,
        topic,
        queueId,
        maxMsgNums: PULL_BATCH,
        invisibleTime: INVISIBLE_MS,
        pollTime: 0,
        bornTime: Date.now(),
        initMode: 0,
        order: false,
      });
      const ack = ackOf(await pop(header));
      const body = encodeBatchAcks({ brokerName: BROKER_NAME, acks: [{ group, topic, queueId, ...ack }] });
      await invoke(RequestCode.BATCH_ACK_MESSAGE, {}, body);
      popped += ack.offsets.length;
      return ack.offsets.length;
    });
  });
  return { run: (ms) => closedLoop(lanes, ms), close: () => sockets.forEach((socket) => socket.close()) };
}

/**
 * Uses only the header of the response: decoding the messages would take more CPU time than the broker needs for them.
 */
function ackOf(fields) {
  const { popTime, invisibleTime, reviveQid, startOffsetInfo, msgOffsetInfo } =
    Requests.PopMessage.response.header.decode(fields);
  const [retry, , startOffset] = startOffsetInfo.split(' ');
  const offsets = msgOffsetInfo.split(' ')[2].split(',').map(Number);
  return {
    retry: /** @type {import('@batonmq/protocol').RetryMark} */ (retry),
    startOffset: Number(startOffset),
    reviveQueueId: reviveQid,
    popTime,
    invisibleTime,
    offsets,
  };
}
