import type { Cancel, Host } from '@batonmq/host';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { withDeadline } from '../access/call-context';
import { POLL_GRACE_MS, pollContext, type Call } from '../call';
import { StatusError } from '../errors';
import { isEmptyPop, type PopParams, type Popper } from './poppers';
import type { ResponseMemory } from './response-memory';
import type { Receiver, Watch } from './watch';

/** A pop without a response for this long no longer keeps its receive from the other replica groups. */
const OVERDUE_MS = 1000;
/** A notification also serves later receives, so it does not end with a receive that has little time left. */
const MIN_NOTIFICATION_MS = 5000;
/** A client can set a deadline of years. */
const MAX_OVERTIME_MS = 30_000;

/** A response with messages, or a rejection. */
export interface PopResult {
  readonly brokerName: string;
  readonly response: RemotingCommand;
  /** Ends the pop's reservation of memory. */
  readonly unreserve: () => void;
}

export interface ReceivePlan {
  readonly call: Call;
  readonly popper: Popper;
  readonly params: Omit<PopParams, 'brokerName'>;
  /** The replica groups to receive from, beginning with the requested one. They are released at the end. */
  readonly watches: readonly Watch[];
  /** The end of the long poll, in monotonic time. */
  readonly endMs: number;
  /** Takes the messages that arrive after the receive has ended. */
  readonly onLate: (response: RemotingCommand, brokerName: string) => void;
}

/**
 * A receive until it has messages. It pops, without waiting at the broker, wherever there may be some. In between it
 * waits for its watches, or for memory (decision 39).
 */
export class PendingReceive implements Receiver {
  /** Undefined if there was no message in time. Only the requested replica group can make the receive fail. */
  readonly result: Promise<PopResult | undefined>;
  private resolve!: (result: PopResult | undefined) => void;
  private reject!: (error: unknown) => void;
  private readonly requested: Watch;
  /** Where to pop, in this order. */
  private readonly due = new Set<Watch>();
  /** Where to wait. A watch is in neither set during its pop, or after that has failed. */
  private readonly idle = new Set<Watch>();
  /** The pop that must end, or become overdue, before the next one starts. */
  private current: Watch | undefined = undefined;
  private cancelTimeout: Cancel | undefined = undefined;
  private hasTimedOut = false;
  /** Set once the receive has had to wait for memory. */
  private cancelMemoryTimeout: Cancel | undefined = undefined;
  private isOver = false;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly memory: ResponseMemory,
    private readonly plan: ReceivePlan,
  ) {
    this.requested = plan.watches[0] as Watch;
    this.result = new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
    });
  }

  get count(): number {
    return this.plan.params.count;
  }

  start(): void {
    const { watches } = this.plan;
    for (const watch of watches) (watch.isQuiet ? this.idle : this.due).add(watch);
    // Even a quiet group is popped if it was requested, because only a pop validates the request and finds the batch
    // of a repeated attempt. It comes last, so that a consumer with a backlog elsewhere does not get that far.
    if (watches.length === 1 || this.requested.failure === undefined) this.makeDue(this.requested);
    for (const watch of this.idle) watch.probeIfFailed(this);
    this.advance();
  }

  /** Ends the receive. Does nothing the second time. */
  end(result?: PopResult): void {
    if (this.isOver) return;
    this.isOver = true;
    this.cancelTimeout?.();
    this.cancelMemoryTimeout?.();
    this.stopWaiting();
    for (const watch of this.plan.watches) watch.release();
    this.resolve(result);
  }

  wake(watch: Watch): void {
    this.makeDue(watch);
    this.advance();
  }

  notify(brokerName: string, maxPollMs: number): Promise<RemotingCommand> {
    const { popper, params, call, endMs } = this.plan;
    const nowMs = this.host.clock.monotonicMs();
    const leftMs = Math.max(Math.ceil(endMs - nowMs), MIN_NOTIFICATION_MS);
    const context = withDeadline(call, nowMs + leftMs + POLL_GRACE_MS);
    return popper.notify({ ...params, brokerName }, Math.min(leftMs, maxPollMs), context);
  }

  private readonly advance = (): void => {
    if (this.isOver || this.current !== undefined) return;
    const { call, params, endMs } = this.plan;
    if (call.cancelled) return this.end();
    for (const watch of this.due) {
      const pop = { ...params, brokerName: watch.brokerName };
      const unreserve = this.memory.tryReserve(pop, call);
      if (unreserve !== undefined) return void this.pop(watch, pop, unreserve);
    }
    const leftMs = endMs - this.host.clock.monotonicMs();
    if (this.due.size > 0) this.waitForMemory();
    else if (this.hasTimedOut || leftMs <= 0) return this.endWithoutMessages();
    this.cancelTimeout ??= this.host.timers.after(Math.max(0, leftMs), () => this.timeOut());
    for (const watch of this.idle) watch.join(this);
  };

  /**
   * An empty response would tell the client that there is no backlog. So this wait outlasts the long poll, by half of
   * the time until the client's deadline, and then ends with an error.
   */
  private waitForMemory(): void {
    const { call, endMs } = this.plan;
    this.memory.waiters.add(this.advance);
    if (this.cancelMemoryTimeout !== undefined) return;
    const reason = this.memory.reportDelay(call);
    const lastMs = endMs + Math.min((call.deadlineMs - endMs) / 2, MAX_OVERTIME_MS);
    this.cancelMemoryTimeout = this.host.timers.after(Math.max(0, lastMs - this.host.clock.monotonicMs()), () => {
      this.cancelMemoryTimeout = undefined;
      if (this.current !== undefined || this.due.size === 0) return;
      this.reject(new StatusError('TOO_MANY_REQUESTS', reason, { hint: 'retry, or raise maxClientMemoryBytes' }));
      this.end();
    });
  }

  private timeOut(): void {
    this.hasTimedOut = true;
    // The receive that this one repeats may have been waiting too, at any proxy, and have taken a batch since. No
    // notification announces a locked batch, and after an empty response the client uses another attempt id.
    if (this.plan.params.attemptId !== undefined) this.makeDue(this.requested);
    this.advance();
  }

  private endWithoutMessages(): void {
    const { requested } = this;
    const awaitsRequested = !this.idle.has(requested);
    if (awaitsRequested) return this.stopWaiting();
    if (requested.failure !== undefined) this.reject(requested.failure);
    this.end();
  }

  private async pop(watch: Watch, params: PopParams, unreserve: () => void): Promise<void> {
    const { popper, call, endMs, watches } = this.plan;
    const hasAlternatives = watches.length > 1;

    this.due.delete(watch);
    this.current = watch;
    this.stopWaiting();
    watch.popStarted();
    const cancel = hasAlternatives ? this.host.timers.after(OVERDUE_MS, () => this.overdue(watch)) : undefined;

    const context = pollContext(
      call,
      Math.max(endMs, this.host.clock.monotonicMs()),
      () => this.isOver || call.cancelled,
    );

    let response: RemotingCommand | undefined;
    try {
      response = await popper.pop(params, context);
      this.take(watch, { brokerName: watch.brokerName, response, unreserve });
    } catch (error) {
      unreserve();
      if (!call.cancelled) watch.failure = error;
      if (watch === this.requested) {
        this.reject(error);
        this.end();
      }
    }

    cancel?.();
    // A notification spares the next receives a pop at this group, even if this one finds messages at another.
    const isWorthWatching = hasAlternatives && (response === undefined || isEmptyPop(response));
    watch.popEnded(response, isWorthWatching ? this : undefined);
    if (this.current === watch) this.current = undefined;
    this.advance();
  }

  private take(watch: Watch, result: PopResult): void {
    const { response, brokerName } = result;
    const hasMessages = response.code === ResponseCode.SUCCESS;
    if (isEmptyPop(response)) {
      this.idle.add(watch);
    } else if (!this.isOver && (hasMessages || watch === this.requested)) {
      return this.end(result);
    } else if (hasMessages) {
      this.plan.onLate(response, brokerName);
    }
    result.unreserve();
  }

  private overdue(watch: Watch): void {
    watch.failure ??= new StatusError('HA_NOT_AVAILABLE', `the master of ${watch.brokerName} does not respond`);
    this.current = undefined;
    this.advance();
  }

  private makeDue(watch: Watch): void {
    if (this.idle.delete(watch)) this.due.add(watch);
  }

  private stopWaiting(): void {
    this.memory.waiters.delete(this.advance);
    for (const watch of this.plan.watches) watch.leave(this);
  }
}
