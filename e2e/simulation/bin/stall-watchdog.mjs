// The simulator notices events that do not advance virtual time. It cannot notice a single event that never ends, such
// as an endless loop or chain of promises, because that blocks its thread. So another thread watches for those.
import { writeSync } from 'node:fs';
import { Worker, isMainThread, parentPort, workerData } from 'node:worker_threads';

/** The simulator yields several times a second. The limit is in CPU time, so that a busy machine does not reach it. */
const MAX_BLOCKED_CPU_MS = 120_000;
const CHECK_MS = 250;
const STDOUT = 1;

/**
 * Kills the process if its event loop is blocked for `limitMs` of CPU time.
 * @returns a function that sets the text to print in that case
 */
export function startStallWatchdog(limitMs = MAX_BLOCKED_CPU_MS) {
  const worker = new Worker(import.meta.filename, { workerData: limitMs, execArgv: [] });
  worker.unref();
  setInterval(() => worker.postMessage(undefined), CHECK_MS).unref();
  return (report) => worker.postMessage(report);
}

function watch(limitMs) {
  let report = '';
  let usageAtHeartbeat = process.cpuUsage();
  parentPort.on('message', (newReport) => {
    report = newReport ?? report;
    usageAtHeartbeat = process.cpuUsage();
  });
  setInterval(() => {
    if (process.cpuUsage(usageAtHeartbeat).user / 1000 < limitMs) return;
    // In a worker, `console` needs the blocked main thread, and `process.exit` ends only the worker.
    writeSync(STDOUT, `${report}\n`);
    process.kill(process.pid, 'SIGKILL');
  }, CHECK_MS);
}

if (!isMainThread) watch(workerData);
