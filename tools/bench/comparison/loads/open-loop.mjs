// Sends at fixed rates, whether or not earlier sends have been answered.
import { sum } from '../../capacity/usage.mjs';
import { sendLanes } from './remoting.mjs';

/** Messages per second, up to more than any side sustains on two cores. */
const OFFERED = [1000, 5000, 10_000, 15_000, 20_000, 25_000, 30_000, 40_000, 50_000, 70_000];
const WARM_UP_RATE = 10_000;
const STEP_MS = 2000;
const SETTLE_MS = 1000;
/** How long after the end of the schedule overdue operations may still start. */
const GRACE_MS = 250;
const SHAPE = { bytes: 1024, connections: 4, inFlight: 1024 };

const REAL_TIME = {
  now: () => performance.now(),
  everyMs(task) {
    const timer = setInterval(task, 1);
    return () => clearInterval(timer);
  },
};

/**
 * Schedules `perSecond` operations per second for `ms`. Latency counts from the scheduled time, so a stall counts for
 * every operation that it delays. An operation waits while all lanes are busy. If it has not started `GRACE_MS` after
 * the end, it is dropped, and counts with its latency so far.
 * @param lanes as for `closedLoop`; they bound the operations in flight
 */
export function openLoop(lanes, perSecond, ms, time = REAL_TIME) {
  const began = time.now();
  const total = Math.ceil((perSecond * ms) / 1000);
  const dueAt = (index) => began + (1000 * index) / perSecond;
  const latencies = new Float64Array(total);
  const idle = [...lanes];
  let started = 0;
  let messages = 0;
  return new Promise((resolve, reject) => {
    const stop = time.everyMs(advance);
    function start(lane, index) {
      lane((error, count) => {
        if (error) {
          stop();
          return reject(error);
        }
        latencies[index] = time.now() - dueAt(index);
        messages += count;
        idle.push(lane);
        advance();
      });
    }
    function advance() {
      const now = time.now();
      const isOver = now > began + ms + GRACE_MS;
      while (!isOver && started < total && dueAt(started) <= now && idle.length > 0) start(idle.shift(), started++);
      if (idle.length < lanes.length || (started < total && !isOver)) return;
      stop();
      for (let index = started; index < total; index++) latencies[index] = now - dueAt(index);
      resolve({ messages, seconds: Math.max(ms, now - began) / 1000, latencies: Array.from(latencies) });
    }
  });
}

/** A round has `steps`: a result for each `offered` rate, in ascending order. */
export async function sweepLoad(cluster, topic) {
  const { lanes, close } = await sendLanes(cluster, topic, SHAPE);
  async function round(scale) {
    // Not counted: work that is overdue after a suspension would otherwise decide the p99 of the first step.
    await openLoop(lanes, OFFERED[0], SETTLE_MS * scale);
    const steps = [];
    for (const offered of OFFERED) steps.push({ offered, ...(await openLoop(lanes, offered, STEP_MS * scale)) });
    const [messages, seconds] = ['messages', 'seconds'].map((key) => sum(steps.map((step) => step[key])));
    return { messages, seconds, latencies: [], steps };
  }
  return { run: (ms) => openLoop(lanes, WARM_UP_RATE, ms), round, close };
}
