// Resource use of processes, from Linux's /proc.
import { readFileSync, readdirSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';

/** User and system time of all threads so far, in ms. Linux counts it in hundredths of a second. */
export function cpuMsOf(pid) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10;
}

export const mainThreadCpuMsOf = (pid) => cpuMsOf(`${pid}/task/${pid}`);

/** What it has read from storage so far, by system calls or page faults. Hits in the page cache do not count. */
export const diskReadBytesOf = (pid) => Number(/^read_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))[1]);

export const residentMbOf = (pid) =>
  Math.round(Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1024);

/** @returns the CPU ms that each process used during `work`, and the elapsed seconds */
export async function cpuDuring(pids, work) {
  const before = pids.map(cpuMsOf);
  const startMs = performance.now();
  await work();
  return { cpuMs: pids.map((pid, at) => cpuMsOf(pid) - before[at]), seconds: (performance.now() - startMs) / 1000 };
}

/** Prints one result as a JSON line, with three significant digits and the machine's load. */
export function report(what, values) {
  const rounded = (_, value) => (typeof value === 'number' && value % 1 !== 0 ? Number(value.toPrecision(3)) : value);
  console.log(JSON.stringify({ what, ...values, load: loadavg()[0], cores: cpus().length }, rounded));
}

/** A process and its descendants, such as a supervisor and its broker. */
export function processTreeOf(pid) {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
  return [pid, ...children.flatMap((child) => processTreeOf(Number(child)))];
}

/** The CPU ms so far of each of HotSpot's compiler threads in the descendants of this process. */
function compilerThreads(attempts = 20) {
  try {
    const threads = processTreeOf(process.pid).flatMap((pid) =>
      readdirSync(`/proc/${pid}/task`).map((id) => `${pid}/task/${id}`),
    );
    const compilers = threads.filter((thread) => /^C\d Compiler/.test(readFileSync(`/proc/${thread}/comm`, 'utf8')));
    return new Map(compilers.map((thread) => [thread, cpuMsOf(thread)]));
  } catch (error) {
    const hasThreadEnded = error.code === 'ENOENT' || error.code === 'ESRCH';
    if (hasThreadEnded && attempts > 1) return compilerThreads(attempts - 1);
    throw error;
  }
}

/** @returns the `result` of `work`, and the CPU ms that JVMs below this process spent on compiling meanwhile */
export async function compilerCpuDuring(work) {
  const before = compilerThreads();
  const result = await work();
  return { result, compilerMs: sum([...compilerThreads()].map(([thread, ms]) => ms - (before.get(thread) ?? 0))) };
}

/** Resident memory without mapped files, which are page cache. */
export const anonymousMbOf = (pid) =>
  Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1024;

export const sum = (values) => values.reduce((total, value) => total + value, 0);
