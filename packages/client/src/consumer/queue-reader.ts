import { masterOf } from '@batonmq/cluster-client';
import type { SubscriptionData } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { ClientError, responseCodeOf } from '../errors';
import { failureOf, isPermanent } from '../session/events';
import type { Session } from '../session/session';
import { keyOf, type MessageQueue } from './message-queue';
import type { OffsetStore } from './offset-store';
import type { ConsumerOptions } from './options';
import { ProcessQueue, parsedEntry } from './process-queue';
import { PullRequests, type PullResult } from './pull-requests';
import { QueueLock } from './queue-lock';

const RETRY_MS = 100;
/** Delay if the queue is locked by another member, or after a permanent error. */
const BLOCKED_MS = 1000;

export interface ReaderDeps {
  readonly session: Session;
  readonly options: ConsumerOptions<unknown>;
  readonly offsets: OffsetStore;
  /** Called when messages were added to the reader's process queue. */
  onReady(reader: QueueReader): void;
  /** Refreshes the route and heartbeat after a failed pull. */
  renew(topic: string): Promise<void>;
}

/** Pulls one assigned queue from its current master into a process queue, and commits its offset. */
export class QueueReader {
  private readonly requests: PullRequests;
  private readonly lock: QueueLock | undefined;
  private processQueue: ProcessQueue | undefined;
  private committed: { readonly offset: number | undefined; readonly master: string | undefined } | undefined;
  private committing: Promise<unknown> = Promise.resolve();
  private poll: { readonly address: string; cancel(): void } | undefined;
  private handlers = 0;
  private closed: Promise<void> | undefined;
  private finishClosing = (): void => {};

  constructor(
    readonly queue: MessageQueue,
    subscription: SubscriptionData,
    private readonly deps: ReaderDeps,
  ) {
    const { session, options } = deps;
    this.requests = new PullRequests(session, options, queue, subscription);
    this.lock = options.ordered && !options.broadcast ? new QueueLock(session, options.group, queue) : undefined;
  }

  /** The process queue, if a handler may start on it now. */
  get available(): ProcessQueue | undefined {
    const isBlocked = this.deps.options.ordered && (this.handlers > 0 || this.lock?.isHeld(this.master) === false);
    return this.closed !== undefined || isBlocked ? undefined : this.processQueue;
  }

  /** `close` waits for the matching `handlerEnded`. */
  handlerStarted(): void {
    this.handlers += 1;
  }

  handlerEnded(): void {
    if (--this.handlers === 0) this.finishClosing();
  }

  /** Status for admin tools, with RocketMQ's field names (including `droped`). */
  state(): { commitOffset: number; cachedMsgCount: number; locked: boolean; droped: boolean } {
    return {
      commitOffset: this.processQueue?.commitOffset ?? 0,
      cachedMsgCount: this.processQueue?.count ?? 0,
      locked: this.lock?.isHeld(this.master) ?? false,
      droped: this.closed !== undefined,
    };
  }

  /** Continues at `offset`, or else at the committed offset. In-flight messages no longer affect commits. */
  seek(offset: number | undefined): void {
    this.interrupt();
    // Each pull commits, so an ordered consumer that pulls only when it is idle repeats little after a failover.
    this.processQueue =
      offset === undefined ? undefined : new ProcessQueue(offset, this.deps.options.ordered ? 1 : undefined);
    this.committed = undefined;
  }

  /** Stops waiting if the master has changed or the lock was lost. */
  checkMaster(): void {
    const { master, poll } = this;
    if (this.lock?.isHeld(master) === false || (poll && master && master !== poll.address)) this.interrupt();
  }

  /** Commits the offset unless the current master has it. Commits run in turn, so a retry never undoes a later one. */
  commit(): Promise<void> {
    const result = this.committing.then(async () => {
      const { master, committed } = this;
      const offset = this.processQueue?.commitOffset;
      if (offset === undefined || (offset === committed?.offset && (master ?? committed.master) === committed.master)) {
        return;
      }
      await this.deps.offsets.save(this.queue, offset).catch(async (error: unknown) => {
        if (responseCodeOf(error) !== ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST) throw error;
        // A new master may lack a group that was auto-created just before the failover. A heartbeat creates it.
        await this.deps.renew(this.queue.topic);
        await this.deps.offsets.save(this.queue, offset);
      });
      this.committed = { offset, master };
    });
    this.committing = result.catch(() => {});
    return result;
  }

  /** Stops pulling, waits up to `timeoutMs` for running handlers and commits. A second call can shorten the wait. */
  close(timeoutMs: number): Promise<void> {
    this.interrupt();
    this.closed ??= new Promise<void>((resolve) => {
      this.finishClosing = resolve;
    }).then(() => this.commitAndUnlock());
    if (this.handlers === 0) this.finishClosing();
    else void this.deps.session.within(timeoutMs, this.closed).then(this.finishClosing);
    return this.closed;
  }

  /** Pulls until the reader is closed. Never rejects. */
  async run(): Promise<void> {
    const { session, renew } = this.deps;
    const operation = `pulling ${this.queue.topic} from ${this.queue.brokerName}`;
    while (this.closed === undefined) {
      try {
        await this.pullOnce();
        session.events.recovered(operation);
      } catch (error) {
        if (this.closed !== undefined) return;
        session.events.failed(operation, error);
        await session.pause(isPermanent(error) ? BLOCKED_MS : RETRY_MS);
        if (this.closed === undefined) await renew(this.queue.topic);
      }
    }
  }

  private get master(): string | undefined {
    return masterOf(this.deps.session.routes.cached(this.queue.topic), this.queue.brokerName);
  }

  private interrupt(): void {
    this.processQueue?.release();
    this.poll?.cancel();
  }

  private async commitAndUnlock(): Promise<void> {
    const { events } = this.deps.session;
    if (this.handlers > 0) {
      events.report(
        new ClientError(
          'TIMEOUT',
          `${this.handlers} handlers of ${keyOf(this.queue)} are still running; their messages will be redelivered`,
        ),
      );
    }
    await this.commit().catch((error: unknown) =>
      events.report(failureOf(`the final commit of ${keyOf(this.queue)}`, error)),
    );
    if (this.handlers > 0) this.lock?.abandon();
    else await this.lock?.release();
  }

  /** Takes one step: locks the queue, finds the start offset, waits for capacity, or pulls. */
  private async pullOnce(): Promise<void> {
    const { session, options, offsets, onReady } = this.deps;
    const { master: address, processQueue, lock } = this;
    if (address === undefined) throw new ClientError('NO_ROUTE', `${this.queue.brokerName} has no master now`);
    if (lock?.isHeld(address) === false) {
      // Another member may have advanced the offset in the meantime.
      this.seek(undefined);
      if (!(await lock.acquire(address))) await session.pause(BLOCKED_MS);
      return;
    }
    if (processQueue === undefined) {
      const offset = await offsets.load(address, this.queue);
      const start = offset ?? (await this.requests.startOffset(address));
      if (this.processQueue !== undefined || this.closed !== undefined) return;
      this.seek(start);
      this.committed = { offset, master: address };
      return;
    }
    const capacity = processQueue.waitForCapacity();
    if (capacity !== undefined) return capacity;
    const result = await new Promise<PullResult | undefined>((resolve, reject) => {
      this.poll = { address, cancel: () => resolve(undefined) };
      this.requests.pull(address, processQueue.nextOffset, processQueue.commitOffset).then(resolve, reject);
    }).finally(() => {
      this.poll = undefined;
    });
    if (result === undefined) return this.closed === undefined ? this.deps.renew(this.queue.topic) : undefined;
    const { schema } = options;
    const entries =
      schema === undefined
        ? result.messages.map((message) => ({ message }))
        : await Promise.all(result.messages.map((one) => parsedEntry(one, schema)));
    if (this.closed !== undefined || processQueue !== this.processQueue) return;
    if (result.offsetMoved) return this.seek(result.nextOffset);
    processQueue.add(entries);
    processQueue.readTo(result.nextOffset);
    if (entries.length > 0) onReady(this);
  }
}
