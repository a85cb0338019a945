// Preload (node --require) that appends a line of JSON to `$BATONMQ_PAUSES/<pid>` for each pause of the event loop, and
// for each long garbage collection. Times are epoch milliseconds. Linux only.
const fs = require('node:fs');
const { join } = require('node:path');
const { PerformanceObserver, constants } = require('node:perf_hooks');
const { isMainThread } = require('node:worker_threads');

const TICK_MS = 2;
const MIN_PAUSE_MS = 10;
const MIN_COLLECTION_MS = 2;
const { openSync, readSync, writeSync } = fs;

/** The path of each descriptor. */
const paths = new Map();
/** The longest synchronous file call since the last tick. */
let longest = { ms: 0 };

function timeFileCalls() {
  for (const name of Object.keys(fs).filter((one) => one.endsWith('Sync'))) {
    const original = fs[name];
    fs[name] = Object.assign((target, ...rest) => {
      const beganMs = performance.now();
      try {
        const result = original(target, ...rest);
        if (name === 'openSync') paths.set(result, target);
        return result;
      } finally {
        const ms = performance.now() - beganMs;
        if (ms > longest.ms) longest = { ms, name, path: String(paths.get(target) ?? target) };
      }
    }, original);
  }
}

function watchTicks(write) {
  const file = openSync('/proc/thread-self/schedstat', 'r');
  const text = Buffer.alloc(64);
  const sample = () => {
    const [runningNs, queuedNs] = text.toString('latin1', 0, readSync(file, text, 0, text.length, 0)).split(' ');
    return { atMs: performance.now(), cpuMs: Number(runningNs) / 1e6, queuedMs: Number(queuedNs) / 1e6 };
  };
  let before = sample();
  const tick = () => {
    const now = sample();
    const ms = now.atMs - before.atMs - TICK_MS;
    const used = { cpuMs: now.cpuMs - before.cpuMs, queuedMs: now.queuedMs - before.queuedMs };
    if (ms > MIN_PAUSE_MS) write({ atMs: performance.timeOrigin + before.atMs, ms, ...used, call: longest });
    longest = { ms: 0 };
    before = now;
  };
  setInterval(tick, TICK_MS).unref();
}

function watchCollections(write) {
  const observer = new PerformanceObserver((list) => {
    for (const entry of list.getEntries().filter(({ duration }) => duration > MIN_COLLECTION_MS)) {
      const { kind } = /** @type {any} */ (entry).detail;
      const collection = kind === constants.NODE_PERFORMANCE_GC_MINOR ? 'minor' : 'full';
      write({ atMs: performance.timeOrigin + entry.startTime, ms: entry.duration, collection });
    }
  });
  observer.observe({ entryTypes: ['gc'] });
}

if (isMainThread) {
  const output = openSync(join(String(process.env.BATONMQ_PAUSES), String(process.pid)), 'a');
  const write = (event) => writeSync(output, `${JSON.stringify(event)}\n`);
  timeFileCalls();
  watchTicks(write);
  watchCollections(write);
}
