import { Worker, type MessageHandler, type WorkerOptions } from '@batonmq/client';
import { clientFixture, recordingLog, text } from '../support/client-fixture';

/** A simulated cluster whose group `billing` consists of workers, each on its own machine. */
export async function workerFixture(...parameters: Parameters<typeof clientFixture>) {
  const fixture = await clientFixture(...parameters);
  const { cluster, member, run } = fixture;
  /** `machine body attempt` for each call of a handler. */
  const starts: string[] = [];
  const { log, codes } = recordingLog();

  async function work<T = undefined>(machine: string, more: Partial<WorkerOptions<T>>, handler: MessageHandler<T>) {
    const worker = new Worker<T>({ ...member, host: cluster.client(machine), log, ...more }, (job, context) => {
      starts.push(`${machine} ${text(job)} ${job.attempt}`);
      return handler(job, context);
    });
    await run(worker.start());
    return worker;
  }

  return { ...fixture, starts, codes, work, now: () => fixture.client.host.clock.monotonicMs() };
}
