import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { BatonError, textOf } from '@batonmq/host';
import { TieredError, type TieredErrorCode } from '../errors';
import type { JobInput, JobName, JobOutput, JobRunner } from './jobs';
import { OPENED, movable, received } from './thread-messages';
import type { JobRequest, JobResponse, JobThreadData, Payload } from './thread-messages';

/**
 * Runs jobs on a worker thread. If it exits, its jobs fail with TIERED_UNAVAILABLE, and the next job starts another.
 */
export class ThreadRunner implements JobRunner {
  private readonly waiting = new Map<number, { resolve(output: Payload): void; reject(error: Error): void }>();
  private worker: Worker | undefined;
  private lastId = OPENED;

  private constructor(private readonly data: JobThreadData) {}

  /** @throws BatonError if the object store cannot be opened */
  static async start(data: JobThreadData): Promise<JobRunner> {
    const runner = new ThreadRunner(data);
    runner.thread();
    try {
      await runner.outputOf(OPENED);
      return runner;
    } catch (error) {
      runner.close();
      throw error;
    }
  }

  run<Name extends JobName>(name: Name, input: JobInput<Name>, signal: AbortSignal): Promise<JobOutput<Name>> {
    const worker = this.thread();
    const id = ++this.lastId;
    const job = { name, input: input as Payload };
    worker.postMessage({ id, job } satisfies JobRequest, movable(job.input));
    signal.addEventListener('abort', () => worker.postMessage({ id } satisfies JobRequest), { once: true });
    return this.outputOf(id) as Promise<JobOutput<Name>>;
  }

  close(): void {
    void this.worker?.terminate();
  }

  private outputOf(id: number): Promise<Payload> {
    return new Promise((resolve, reject) => this.waiting.set(id, { resolve, reject }));
  }

  private thread(): Worker {
    if (this.worker !== undefined) return this.worker;
    const worker = new Worker(join(__dirname, 'job-thread.js'), { workerData: this.data });
    let reason = 'it was stopped';
    worker.on('message', (response: JobResponse) => this.settle(response));
    worker.on('error', (error) => {
      reason = textOf(error);
    });
    worker.on('exit', () => {
      this.worker = undefined;
      const error = { code: undefined, message: `the thread of tiered storage has exited: ${reason}` };
      for (const id of this.waiting.keys()) this.settle({ id, error });
    });
    this.worker = worker;
    return worker;
  }

  private settle(response: JobResponse): void {
    const caller = this.waiting.get(response.id);
    this.waiting.delete(response.id);
    if ('output' in response) return caller?.resolve(received(response.output));
    const { code = 'TIERED_UNAVAILABLE', message } = response.error;
    caller?.reject(
      code.startsWith('TIERED_') ? new TieredError(code as TieredErrorCode, message) : new BatonError(code, message),
    );
  }
}
