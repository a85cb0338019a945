// Loads on the remoting protocol. A load is { run(ms), close() }. `run` works for about that long, and resolves to the
// number of `messages`, the `seconds` that they took, and `latencies` in ms. It rejects if any request fails.
import { randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';
import { numberAt } from '../pull-load.mjs';
import { Connection } from './connection.mjs';

const require = createRequire(import.meta.url);
const { Requests } = require('@batonmq/protocol');
const { encodeBatchAcks } = require('@batonmq/protocol/internals');
const { RequestCode, ResponseCode } = require('@batonmq/remoting');

export const QUEUES = 8;
export const BROKER_NAME = 'broker-a';
/** Bounds disk use: a round ends early when all replicas together have been sent this much for each of its seconds. */
const MAX_BYTES_PER_SECOND = 400 << 20;
const BACKLOG_PER_QUEUE = 8000;
const BATCH = 32;
/** Longer than the row takes, so that no side revives checkpoints during its rounds. */
const INVISIBLE_MS = 1_800_000;
const MAX_POP_ATTEMPTS = 1000;
const NEXT_OFFSET = Buffer.from('"nextBeginOffset":');
/** Pull flag: the subscription comes with the request. */
const WITH_SUBSCRIPTION = 4;

/**
 * Repeats each lane's operation, one at a time per lane, until `ms` have passed or `maxOperations` have begun.
 * @param lanes functions that start an operation, and call back with an error or the number of messages
 */
export function closedLoop(lanes, ms, maxOperations = Infinity) {
  const began = performance.now();
  const latencies = [];
  let [messages, begun, running] = [0, 0, lanes.length];
  return new Promise((resolve, reject) => {
    const next = (lane, since) => {
      if (since - began >= ms || begun++ >= maxOperations) {
        if (--running === 0) resolve({ messages, seconds: (since - began) / 1000, latencies });
        return;
      }
      lane((error, count) => {
        if (error) return reject(error);
        const now = performance.now();
        latencies.push(now - since);
        messages += count;
        next(lane, now);
      });
    };
    for (const lane of lanes) next(lane, began);
  });
}

/** A lane for an async function that resolves to the number of messages. */
export const laneOf = (operation) => (done) => operation().then((count) => done(undefined, count), done);

const jsonOf = (header) => JSON.stringify(header, (key, value) => (key === '' ? value : String(value)));

const connect = (cluster, count) => Promise.all(Array.from({ length: count }, () => Connection.open(cluster.master)));

/** Each connection has `inFlight` sends outstanding; they go to all queues in turn. */
export async function sendLoad(cluster, topic, { bytes, connections, inFlight }) {
  const sockets = await connect(cluster, connections);
  const body = randomBytes(bytes);
  const idPrefix = randomBytes(10).toString('hex').toUpperCase();
  let sent = 0;
  const fields = (n) =>
    `{"a":"bench","b":"${topic}","c":"TBW102","d":"4","e":"${n % QUEUES}","f":"0","g":"${Date.now()}","h":"0",` +
    `"i":"UNIQ_KEY\\u0001${idPrefix}${1e11 + n}\\u0002WAIT\\u0001true\\u0002","j":"0","k":"false","m":"false"}`;
  const lane = (socket) => (done) => {
    const onResponse = (code, head) => done(code === 0 ? undefined : new Error(`a send failed: ${head}`), 1);
    socket.request(RequestCode.SEND_MESSAGE_V2, fields(sent++), onResponse, body);
  };
  const lanes = sockets.flatMap((socket) => Array.from({ length: inFlight }, () => lane(socket)));
  const allowance = (ms) => ((ms / 1000) * MAX_BYTES_PER_SECOND) / cluster.replicas / bytes;
  return {
    run: (ms, count = allowance(ms)) => closedLoop(lanes, ms, count),
    close: () => sockets.forEach((socket) => socket.close()),
  };
}

async function fillBacklog(cluster, topic) {
  const load = await sendLoad(cluster, topic, { bytes: 1024, connections: 4, inFlight: 64 });
  await load.run(Infinity, QUEUES * BACKLOG_PER_QUEUE).finally(load.close);
  await cluster.dispatched();
}

/** One connection per queue reads a backlog of 1 KB messages again and again. */
export async function pullLoad(cluster, topic) {
  await fillBacklog(cluster, topic);
  const sockets = await connect(cluster, QUEUES);
  const lanes = sockets.map((socket, queueId) => {
    const header = Requests.PullMessage.header.encode({
      ...{ consumerGroup: topic, topic, queueId, queueOffset: -1, maxMsgNums: BATCH, commitOffset: 0 },
      ...{
        sysFlag: WITH_SUBSCRIPTION,
        suspendTimeoutMillis: 0,
        subVersion: 0,
        subscription: '*',
        expressionType: 'TAG',
      },
    });
    const [before, after] = jsonOf(header).split('"queueOffset":"-1"');
    let offset = 0;
    return (done) =>
      socket.request(RequestCode.PULL_MESSAGE, `${before}"queueOffset":"${offset}"${after}`, (code, head) => {
        if (code !== 0) return done(new Error(`a pull failed: ${head}`));
        const count = numberAt(head, NEXT_OFFSET) - offset;
        offset = (offset + count) % BACKLOG_PER_QUEUE;
        done(undefined, count);
      });
  });
  return { run: (ms) => closedLoop(lanes, ms), close: () => sockets.forEach((socket) => socket.close()) };
}

/** One connection per queue pops a batch of a backlog and acknowledges it. At the end of the queue it joins a new group. */
export async function popLoad(cluster, topic) {
  await fillBacklog(cluster, topic);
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
      const group = `${topic}-${Math.floor(popped / BACKLOG_PER_QUEUE)}`;
      const header = Requests.PopMessage.header.encode({
        ...{ consumerGroup: group, topic, queueId, maxMsgNums: BATCH, invisibleTime: INVISIBLE_MS, pollTime: 0 },
        ...{ bornTime: Date.now(), initMode: 0, order: false },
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

/** Uses only the header of the response: decoding the messages would take more CPU time than the broker needs for them. */
function ackOf(fields) {
  const { popTime, invisibleTime, reviveQid, startOffsetInfo, msgOffsetInfo } =
    Requests.PopMessage.response.header.decode(fields);
  const [retry, , startOffset] = startOffsetInfo.split(' ');
  const offsets = msgOffsetInfo.split(' ')[2].split(',').map(Number);
  return {
    retry: /** @type {import('@batonmq/protocol/internals').RetryMark} */ (retry),
    startOffset: Number(startOffset),
    reviveQueueId: reviveQid,
    popTime,
    invisibleTime,
    offsets,
  };
}
