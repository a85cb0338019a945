import type { Cancel } from '@batonmq/host';
import { InFlight } from '@batonmq/host/internals';
import { originalTopic } from '@batonmq/protocol';
import { ClientError } from '../errors';
import type { BatchContext } from '../leases/batch-context';
import { LeasedBatch, type Leased } from '../leases/leased-batch';
import { REQUEST_TIMEOUT_MS } from '../session/session';

/**
 * How many outcomes a replica group may have left to confirm before it is asked for more jobs. If it then fails to
 * store them, these jobs run again.
 */
const MAX_UNCONFIRMED = 256;
/** How long an aborted handler may take to return before its job goes to another worker. */
const ABORT_GRACE_MS = 1000;

interface Job {
  readonly batch: LeasedBatch;
  readonly done: Promise<void>;
}

/** A worker's jobs, from their pop until the broker has confirmed their outcome. */
export class RunningJobs {
  private readonly jobs = new InFlight<Job>();
  private readonly byBroker = new Map<string, { count: number; readonly onRoom: (() => void)[] }>();

  constructor(
    private readonly context: BatchContext,
    private readonly concurrency: number,
  ) {}

  /** @param slot frees the job's slot. A job without one is returned to the broker */
  start(job: Leased, slot: Cancel | undefined): void {
    const { context } = this;
    const { message, brokerName } = job;
    // A broker may deliver a retry under the name of its retry topic.
    const isRetryTopic =
      message.topic !== context.topic && originalTopic(message.topic, context.group) === context.topic;
    const named = isRetryTopic ? { ...job, message: { ...message, topic: context.topic } } : job;

    const held = this.byBroker.getOrInsertComputed(brokerName, () => ({ count: 0, onRoom: [] }));
    held.count += 1;
    const batch = new LeasedBatch(context, [named], slot);
    const done = batch.run().then(() => {
      this.jobs.take(id);
      held.count -= 1;
      if (this.hasRoom(held.count)) held.onRoom.shift()?.();
    });
    const id = this.jobs.add({ batch, done });
  }

  /** Waits while the replica group is too far behind with its confirmations. */
  waitForRoom(brokerName: string): Promise<void> | undefined {
    const held = this.byBroker.get(brokerName);
    if (held === undefined || this.hasRoom(held.count)) return undefined;
    return new Promise((resolve) => held.onRoom.push(resolve));
  }

  /**
   * Waits up to `timeoutMs` for the running handlers, and returns the other jobs without counting an attempt.
   * @param popped resolves when no more jobs arrive
   */
  async stop(timeoutMs: number, popped: Promise<unknown>): Promise<void> {
    const { session } = this.context;
    for (const { batch } of this.jobs) batch.isInterrupted = true;
    await session.within(timeoutMs, this.whenDone());

    const aborted = this.unfinished();
    if (aborted.length > 0) {
      for (const { batch } of aborted) batch.abort('STOPPED', 'the worker no longer waits for this handler');
      const text = `jobs that are still running will be redelivered: ${aborted.length}`;
      session.events.report(new ClientError('TIMEOUT', text, { hint: 'raise stopTimeoutMs to let them finish' }));
      await session.within(ABORT_GRACE_MS, Promise.all(aborted.map(({ done }) => done)));
    }

    const givenUp = new Map(this.unfinished().map((job) => [job, job.batch.giveUp()]));
    const settle = (): Promise<unknown> => Promise.all([...this.jobs].map((job) => givenUp.get(job) ?? job.done));
    await session.within(REQUEST_TIMEOUT_MS, popped.then(settle));
  }

  private hasRoom(count: number): boolean {
    return count < this.concurrency + MAX_UNCONFIRMED;
  }

  private unfinished(): Job[] {
    return [...this.jobs].filter(({ batch }) => batch.hasSlot);
  }

  private whenDone(): Promise<unknown> {
    return Promise.all([...this.jobs].map(({ done }) => done));
  }
}
