import { pathToFileURL } from 'node:url';
import { parentPort, workerData, type MessagePort } from 'node:worker_threads';
import { codeOf, nodeHost, silentLog, textOf } from '@batonmq/host';
import type { OpenObjectStore } from '../object-store';
import { localRunner, type JobRunner } from './jobs';
import { OPENED, movable, received } from './thread-messages';
import type { JobRequest, JobResponse, JobThreadData, Payload } from './thread-messages';

const port = parentPort as MessagePort;
const running = new Map<number, AbortController>();

async function open({ source: [path, name], settings }: JobThreadData): Promise<JobRunner> {
  const host = nodeHost(silentLog);
  const exports = (await import(pathToFileURL(path).href)) as Record<string, OpenObjectStore>;
  return localRunner(host.checksums, await (exports[name] as OpenObjectStore)(settings, host));
}

async function respond(id: number, work: Promise<object>): Promise<void> {
  try {
    const output: Payload = await work;
    port.postMessage({ id, output } satisfies JobResponse, movable(output));
  } catch (error) {
    port.postMessage({ id, error: { code: codeOf(error), message: textOf(error) } } satisfies JobResponse);
  }
  running.delete(id);
}

const runner = open(workerData as JobThreadData);
const opened = runner.then(() => ({}));
void respond(OPENED, opened);
port.on('message', ({ id, job }: JobRequest) => {
  if (job === undefined) return running.get(id)?.abort();
  const controller = new AbortController();
  running.set(id, controller);
  const work = runner.then((jobs) => jobs.run(job.name, received(job.input) as never, controller.signal));
  void respond(id, work);
});
