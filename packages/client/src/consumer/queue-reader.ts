import { masterOf } from '@batonmq/cluster-client';
import type { Cancel } from '@batonmq/host';
import { InFlight } from '@batonmq/host/internals';
import type { SubscriptionData } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { ClientError, responseCodeOf } from '../errors';
import { failureOf, isPermanent } from '../session/events';
import type { Session } from '../session/session';
import { parsedEntry, plainEntry } from './entry';
import type { CallSettings, HandlerCall } from './handler-call';
import type { MemoryBudget, Reservation } from './memory-budget';
import { keyOf, type MessageQueue } from './message-queue';
import type { OffsetStore } from './offset-store';
import type { BatchConsumerOptions } from './options';
import { ProcessQueue, maxMessagesOf } from './process-queue';
import { PullRequests, type PullResult } from './pull-requests';
import { QueueLock } from './queue-lock';
import { RecreationCheck } from './recreation-check';
import { ResetCheck } from './reset-check';

const RETRY_MS = 100;
/** Delay if the queue is locked by another member, or after a permanent error. */
const BLOCKED_MS = 1000;
/** How long other queues wait for a pull that has reserved memory. */
const OVERDUE_MS = 1000;
/** How long an aborted handler may take to return before its queue's lock is left to expire. */
const ABORT_GRACE_MS = 1000;

type RunningHandler = Pick<HandlerCall, 'abort' | 'followReset'> & Partial<Pick<HandlerCall, 'messages'>>;

export interface ReaderDeps {
  readonly session: Session;
  readonly options: BatchConsumerOptions<unknown>;
  readonly offsets: OffsetStore;
  readonly budget: MemoryBudget;
  readonly calls: CallSettings;
  /** Called when messages were added to the reader's process queue, or a batch should no longer wait. */
  onReady(reader: QueueReader): void;
  /** Refreshes the route and heartbeat after a failed pull. */
  renew(queue: MessageQueue): Promise<void>;
}

/** Pulls one assigned queue from its current master into a process queue, and commits its offset. */
export class QueueReader {
  /** Why the last attempt to pull has failed, until a pull succeeds. */
  failure: ClientError | undefined;
  private readonly requests: PullRequests;
  private readonly lock: QueueLock | undefined;
  private processQueue: ProcessQueue | undefined;
  private committed: { readonly offset: number | undefined; readonly master: string | undefined } | undefined;
  private committing: Promise<unknown> = Promise.resolve();
  private poll: { readonly address: string; cancel(): void } | undefined;
  private reservation: Reservation | undefined;
  private cancelFillTimer: Cancel | undefined;
  private recreation: RecreationCheck;
  private readonly resetCheck = new ResetCheck();
  private readonly handlers = new InFlight<RunningHandler>();
  private closed: Promise<void> | undefined;
  private finishClosing = (): void => {};

  constructor(
    readonly queue: MessageQueue,
    subscription: SubscriptionData,
    private readonly deps: ReaderDeps,
  ) {
    const { session, options } = deps;
    this.requests = new PullRequests(session, options, queue, subscription);
    this.recreation = new RecreationCheck(session, queue);
    if (!options.ordered || options.broadcast) return;
    this.lock = new QueueLock(session, options.group, queue, {
      onAnswer: () => (this.lock?.isHeld() ? deps.onReady(this) : this.checkMaster()),
      onDoubt: () => this.abortHandlers('QUEUE_LOST', 'the connection has closed, so the lock may end'),
    });
  }

  /** The process queue, if a handler may start on it now. */
  get available(): ProcessQueue | undefined {
    if (this.closed !== undefined || (this.deps.options.ordered && this.handlers.size > 0)) return undefined;
    const isBlocked = this.processQueue?.head !== undefined && this.lock?.mayStart(this.master) === false;
    return isBlocked ? undefined : this.processQueue;
  }

  /** False once the reader has been closed, or has moved to another offset. */
  isReading(processQueue: ProcessQueue): boolean {
    return this.closed === undefined && processQueue === this.processQueue;
  }

  /** Whether a running handler has several messages. */
  get isInBatch(): boolean {
    return [...this.handlers].some(({ messages = [] }) => messages.length > 1);
  }

  /** Whether the next batch should wait for more messages. If so, `onReady` is called when its time is up. */
  waitsToFill(batchSize: number): boolean {
    this.cancelFillTimer?.();
    const untilMs = this.processQueue?.fillsUntilMs(batchSize);
    if (untilMs === undefined) return false;

    const { clock, timers } = this.deps.session.host;
    const remainingMs = Math.ceil(untilMs - clock.monotonicMs());
    if (remainingMs <= 0) return false;
    this.cancelFillTimer = timers.after(remainingMs, () => this.deps.onReady(this));
    return true;
  }

  /** @returns the id for the matching `handlerEnded`, for which `close` waits */
  handlerStarted(handler: RunningHandler): number {
    return this.handlers.add(handler);
  }

  handlerEnded(id: number): void {
    this.handlers.take(id);
    if (this.handlers.size === 0) this.finishClosing();
  }

  /** Fires the signals of the running handlers. */
  abortHandlers(code: 'QUEUE_LOST' | 'STOPPED', reason: string): void {
    for (const handler of this.handlers) handler.abort(new ClientError(code, `${keyOf(this.queue)}: ${reason}`));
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
    this.processQueue?.discard();
    if (offset === 0) this.recreation = new RecreationCheck(this.deps.session, this.queue);
    this.processQueue =
      offset === undefined ? undefined : new ProcessQueue(offset, this.deps.budget, maxMessagesOf(this.deps.options));
    this.committed = undefined;
  }

  /** Continues where an operator has said. The messages of running handlers are then either skipped or read again. */
  followReset(offset: number): void {
    this.followMove(offset, 'an operator has reset it');
    const reason = new ClientError('OFFSET_MOVED', `${keyOf(this.queue)}: the offset was reset to ${offset}`);
    for (const handler of this.handlers) handler.followReset(offset, reason);
  }

  /** Stops waiting if the master has changed or the lock was lost. */
  checkMaster(): void {
    const { master, poll } = this;
    const isLockLost = this.lock?.isHeld(master) === false;
    if (isLockLost) this.abortHandlers('QUEUE_LOST', 'the lock was lost');
    if (isLockLost || (poll && master && master !== poll.address)) this.interrupt();
  }

  connectionLost(address: string): void {
    this.lock?.connectionLost(address);
  }

  /** Looks for changes that no event announces: memory that other queues have freed, a recreated queue, and a reset. */
  checkQueue(): void {
    const { master, processQueue } = this;
    if (master === undefined || processQueue === undefined) return;
    processQueue.checkCapacity();
    // A failed check is repeated. If the master is unavailable, the pull reports it.
    if (this.recreation.isDue(processQueue.nextOffset)) this.rewindIfRecreated(processQueue, master).catch(() => {});

    const { session, options } = this.deps;
    const isWaiting = this.poll === undefined && !options.broadcast;
    if (isWaiting && this.resetCheck.begin(session.host.clock.monotonicMs())) this.lookForReset(master);
  }

  /** Commits the offset unless the current master has it. Commits run in turn, so a retry never undoes a later one. */
  commit(): Promise<void> {
    const result = this.committing.then(async () => {
      const { master, committed } = this;
      const offset = this.processQueue?.commitOffset;
      if (offset === undefined || (offset === committed?.offset && (master ?? committed.master) === committed.master)) {
        return;
      }
      // Another member may have moved the offset on meanwhile.
      if (await this.lock?.hasEnded(master)) return;
      await this.deps.offsets.save(this.queue, offset).catch(async (error: unknown) => {
        if (responseCodeOf(error) !== ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST) throw error;
        // A new master may lack a group that was auto-created just before the failover. A heartbeat creates it.
        await this.deps.renew(this.queue);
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
    this.cancelFillTimer?.();
    this.processQueue?.discard();
    this.closed ??= new Promise<void>((resolve) => {
      this.finishClosing = resolve;
    }).then(() => this.commitAndUnlock());
    if (this.handlers.size === 0) this.finishClosing();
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
        this.failure = failureOf(operation, error);
        session.events.failed(operation, error);
        await session.pause(isPermanent(error) ? BLOCKED_MS : RETRY_MS);
        if (this.closed === undefined) await renew(this.queue);
      }
    }
  }

  private get master(): string | undefined {
    return masterOf(this.deps.session.routes.cached(this.queue.topic), this.queue.brokerName);
  }

  /** Like `seek`, for a move that the application did not ask for. */
  private followMove(offset: number, hint: string): void {
    const { session, options } = this.deps;
    const from = this.processQueue?.commitOffset ?? 'its committed value';
    const text = `the offset of ${options.group} in ${keyOf(this.queue)} was moved from ${from} to ${offset}`;
    if (from !== offset) session.events.warn(text, new ClientError('OFFSET_MOVED', text, { hint }));
    this.seek(offset);
  }

  /** Takes its turn among the commits, so that none of them changes the stored offset during the comparison. */
  private lookForReset(master: string): void {
    const differs = this.commit().then(async () => {
      const stored = await this.deps.offsets.load(master, this.queue);
      return stored !== undefined && stored !== this.committed?.offset;
    });
    // A failed check is repeated. If the master is unavailable, the regular commit reports it.
    this.committing = differs
      .catch(() => false)
      .then((isSuspected) => {
        this.resetCheck.end(isSuspected && this.poll === undefined);
        if (this.resetCheck.isSuspected) this.interrupt();
      });
  }

  private interrupt(): void {
    this.processQueue?.release();
    this.reservation?.release();
    this.reservation = undefined;
    this.poll?.cancel();
  }

  private async commitAndUnlock(): Promise<void> {
    const { events } = this.deps.session;
    if (this.handlers.size > 0) {
      this.abortHandlers('STOPPED', 'the consumer no longer waits for this handler');
      events.report(
        new ClientError(
          'TIMEOUT',
          `${this.handlers.size} handlers of ${keyOf(this.queue)} are still running; their messages will be redelivered`,
        ),
      );
    }
    await this.commit().catch((error: unknown) =>
      events.report(failureOf(`the final commit of ${keyOf(this.queue)}`, error)),
    );
    if (this.lock !== undefined && this.handlers.size > 0) {
      const returned = new Promise<void>((resolve) => {
        this.finishClosing = resolve;
      });
      await this.deps.session.within(ABORT_GRACE_MS, returned);
    }
    if (this.handlers.size > 0) await this.lock?.abandon();
    else await this.lock?.release();
  }

  /** Takes one step: locks the queue, finds the start offset, waits for capacity, or pulls. */
  private async pullOnce(): Promise<void> {
    const { session, offsets, budget } = this.deps;
    const { master: address, processQueue, lock } = this;
    if (address === undefined) throw new ClientError('NO_ROUTE', `${this.queue.brokerName} has no master now`);

    if (lock?.isHeld(address) === false) {
      this.abortHandlers('QUEUE_LOST', 'the lock was lost');
      // Another member may have advanced the offset in the meantime.
      this.seek(undefined);
      if (!(await lock.acquire(address))) await session.pause(BLOCKED_MS);
      return;
    }

    // A pull commits the offset, which only the holder may do.
    if (lock?.isDisconnected) return void (await lock.acquire(address));

    if (processQueue === undefined) {
      const offset = await offsets.load(address, this.queue);
      const start = offset ?? (await this.requests.startOffset(address));
      if (this.processQueue !== undefined || this.closed !== undefined) return;
      this.seek(start);
      this.committed = { offset, master: address };
      return;
    }

    if (this.resetCheck.isSuspected) return this.fetchReset(processQueue, address);

    const capacity = processQueue.waitForCapacity();
    if (capacity !== undefined) return capacity;
    if (this.failure !== undefined) await this.rewindIfRecreated(processQueue, address);
    if (!this.isReading(processQueue)) return;

    try {
      if (processQueue.expectedBytes > 0) {
        this.reservation = budget.reserve(this.queue, processQueue.expectedBytes);
        await this.reservation.granted;
        // An interruption ends the wait without granting the room.
        if (this.reservation === undefined) return;
      }
      await this.pullInto(processQueue, this.master ?? address);
    } finally {
      this.reservation?.release();
      this.reservation = undefined;
      budget.grant();
    }
  }

  private async rewindIfRecreated(processQueue: ProcessQueue, address: string): Promise<void> {
    if ((await this.recreation.wasRecreated(address, processQueue.nextOffset)) && this.isReading(processQueue)) {
      this.followMove(0, 'the broker has lost the queue and begun it again');
    }
  }

  /** Pulls although there is no room, and so uses only a new offset. A message that it gets is pulled again later. */
  private async fetchReset(processQueue: ProcessQueue, address: string): Promise<void> {
    const result = await this.pull(processQueue, address, false, 1);
    if (result?.offsetMoved === true && this.isReading(processQueue)) this.followReset(result.nextOffset);
  }

  /** @returns undefined if it was interrupted */
  private async pull(
    processQueue: ProcessQueue,
    address: string,
    isLongPoll: boolean,
    room: number,
  ): Promise<PullResult | undefined> {
    this.resetCheck.notePull();
    const result = await new Promise<PullResult | undefined>((resolve, reject) => {
      this.poll = { address, cancel: () => resolve(undefined) };
      this.requests.pull(address, processQueue, isLongPoll, room).then(resolve, reject);
    }).finally(() => {
      this.poll = undefined;
    });
    if (result !== undefined) this.failure = undefined;
    return result;
  }

  private async pullInto(processQueue: ProcessQueue, address: string): Promise<void> {
    const { session, options, calls, onReady, renew } = this.deps;
    // A long poll would hide the end of a failure, or keep reserved memory from the other queues.
    const isLongPoll = this.failure === undefined && processQueue.expectedBytes === 0;
    const cancelTimer =
      this.reservation && session.host.timers.after(OVERDUE_MS, () => this.reservation?.markOverdue());

    const result = await this.pull(processQueue, address, isLongPoll, processQueue.room).finally(cancelTimer);
    if (result === undefined) return this.closed === undefined ? renew(this.queue) : undefined;
    if (!this.isReading(processQueue)) return;

    if (result.offsetMoved) {
      if (result.isInRange) return this.followReset(result.nextOffset);
      const cause =
        result.nextOffset > processQueue.nextOffset ? 'unread messages have expired' : 'the broker has lost messages';
      return this.followMove(result.nextOffset, `${cause}, or an operator has reset the offset`);
    }

    this.reservation?.use();
    const messages = processQueue.admit(result);
    const last = messages.at(-1);
    if (last === undefined) {
      // The next message may be too large to join a batch that waits for it.
      if (options.batchWaitMs) onReady(this);
      return;
    }
    this.recreation.notePulled(last.storeTimestamp);

    const { schema } = options;
    const entries =
      schema === undefined
        ? messages.map(plainEntry)
        : await Promise.all(messages.map((message) => parsedEntry(message, schema, calls)));

    if (!this.isReading(processQueue)) return;
    const dueMs = options.batchWaitMs ? session.host.clock.monotonicMs() + options.batchWaitMs : undefined;
    processQueue.add(dueMs === undefined ? entries : entries.map((entry) => ({ ...entry, dueMs })));
    if (result.hasMore) this.offerAfterNextPull();
    else onReady(this);
  }

  /**
   * Lets the broker read the next part of a backlog while the handlers run. Requests leave at the end of a tick, so
   * with handlers in this tick, the client and the broker would each wait while the other one works.
   */
  private offerAfterNextPull(): void {
    const { session, options, budget, onReady } = this.deps;
    // An ordered queue pulls only when it is idle. Near its limit, the budget must know which handlers are really idle.
    if (options.ordered || budget.spareBytes <= 0) return onReady(this);
    const { timers } = session.host;
    timers.endOfTick(() => timers.endOfTick(() => onReady(this)));
  }
}
