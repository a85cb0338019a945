// The loads of the large-store benchmark. Each takes a broker's address, and works on RocketMQ too.
import { existsSync, readdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeHost, silentLog } from '@batonmq/host';
import { pair } from '@batonmq/message';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { QUEUES_PER_TOPIC } from './disk.mjs';

const SEND_EVERY_MS = 5;
const CONSUME_MS = 10_000;
/** RocketMQ deletes a file at its next check, within 10 s, and its queues follow at the one after. */
const EXPIRY_MS = 25_000;
const TIMERS = 10_000;
const TIMER_DELAY_MS = 75_000;
const LIMIT_MS = 1_200_000;

const client = new RemotingClient(nodeHost(silentLog));
/** The producer has a connection of its own, so that it does not wait behind large responses. */
const producer = new RemotingClient(nodeHost(silentLog));
const inParallel = (length, work) => Promise.all(Array.from({ length }, (_, index) => work(index)));

async function invoke(address, code, header, body = Buffer.alloc(0), via = client) {
  const response = await via.invoke(address, { code, header, body }, 30_000);
  if (response.code !== 0) throw new Error(`request ${code}: code ${response.code}: ${response.remark}`);
  return response.extFields;
}

export function send(address, topic = 'live', bytes = 1000, properties = '') {
  const header = { a: 'bench', b: topic, c: 'TBW102', d: 1, e: 0, f: 0, g: Date.now(), h: 0, i: properties };
  return invoke(address, RequestCode.SEND_MESSAGE_V2, header, Buffer.alloc(bytes), producer);
}

export function createTopic(address, topic) {
  const queues = { readQueueNums: QUEUES_PER_TOPIC, writeQueueNums: QUEUES_PER_TOPIC };
  const header = { topic, ...queues, defaultTopic: 'TBW102', perm: 6, topicFilterType: 'SINGLE_TAG', order: false };
  return invoke(address, RequestCode.UPDATE_AND_CREATE_TOPIC, header);
}

/** Repeats `attempt` until it neither fails nor returns false. @returns the seconds that this took */
export async function secondsUntil(attempt, everyMs = 20) {
  const beganMs = performance.now();
  let failure;
  while (performance.now() - beganMs < LIMIT_MS) {
    try {
      if ((await attempt()) !== false) return (performance.now() - beganMs) / 1000;
    } catch (error) {
      failure = error;
    }
    await sleep(everyMs);
  }
  throw new Error(`not within ${LIMIT_MS} ms: ${attempt}`, { cause: failure });
}

/** Runs `work` beside a producer that sends 200 messages per second, without waiting for responses. */
export async function besideProducer(address, work) {
  const sends = [];
  let failedSends = 0;
  const timedSend = async () => {
    const beganMs = performance.now();
    await send(address).catch(() => failedSends++);
    return performance.now() - beganMs;
  };
  const timer = setInterval(() => sends.push(timedSend()), SEND_EVERY_MS);
  const result = await work().finally(() => clearInterval(timer));
  const times = (await Promise.all(sends)).sort((a, b) => a - b);
  const sendP99Ms = times[Math.floor(times.length * 0.99)];
  return { ...result, sends: times.length, sendP99Ms, sendMaxMs: times.at(-1), failedSends };
}

/** Reads a topic from its start, with one pull in flight per queue. */
export async function consume(address, topic) {
  const beganMs = performance.now();
  let count = 0;
  await inParallel(QUEUES_PER_TOPIC, async (queueId) => {
    const queue = { consumerGroup: 'lagging', topic, queueId };
    const pull = { ...queue, maxMsgNums: 32, sysFlag: 4, commitOffset: 0, suspendTimeoutMillis: 0, subVersion: 0 };
    const end = Number((await invoke(address, RequestCode.GET_MAX_OFFSET, queue)).offset);
    let queueOffset = Number((await invoke(address, RequestCode.GET_MIN_OFFSET, queue)).offset);
    while (queueOffset < end && performance.now() - beganMs < CONSUME_MS) {
      const header = { ...pull, queueOffset, subscription: '*', expressionType: 'TAG' };
      const next = Number((await invoke(address, RequestCode.PULL_MESSAGE, header)).nextBeginOffset);
      count += next - queueOffset;
      queueOffset = next;
    }
  });
  return { messages: count, perSecond: (1000 * count) / (performance.now() - beganMs) };
}

/**
 * Deletes the oldest commit log file. It takes `EXPIRY_MS` for every broker, because one stall sets the p99 of a short
 * period, but not that of a long one.
 * @throws Error unless a queue has followed within that time
 */
export async function expire(address, root) {
  const oldest = join(root, 'commitlog', readdirSync(join(root, 'commitlog')).sort()[0]);
  const minOffset = async () => (await invoke(address, RequestCode.GET_MIN_OFFSET, { topic: 't0', queueId: 0 })).offset;
  const before = await minOffset();
  utimesSync(oldest, 1, 1);
  await invoke(address, RequestCode.DELETE_EXPIRED_COMMITLOG, {});
  await sleep(EXPIRY_MS);
  if (existsSync(oldest) || (await minOffset()) === before) throw new Error(`no expiry within ${EXPIRY_MS} ms`);
  return {};
}

/** Sends timer messages that lie 64 KB apart in the log. @returns the epoch ms at which all of them are due */
export async function sendTimers(address, topic) {
  const dueMs = Math.ceil((Date.now() + TIMER_DELAY_MS) / 1000) * 1000;
  await createTopic(address, topic);
  await inParallel(10, async () => {
    for (let left = TIMERS / 10; left > 0; left--) {
      await send(address, topic, 1000, pair('TIMER_DELIVER_MS', String(dueMs)));
      await send(address, 'live', 64_000);
    }
  });
  return dueMs;
}

export async function awaitTimers(address, topic) {
  const end = () => invoke(address, RequestCode.GET_MAX_OFFSET, { topic, queueId: 0 });
  const seconds = await secondsUntil(async () => Number((await end()).offset) >= TIMERS);
  return { messages: TIMERS, perSecond: TIMERS / seconds };
}
