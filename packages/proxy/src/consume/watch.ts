import type { Host } from '@batonmq/host';
import { Backoff, sleep } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { isEmptyPop } from './poppers';

/** The time from one notification to the next, while they achieve nothing. */
const INTERVAL_MS = { min: 1, max: 200 };
/** Limits that time to 16 ms while pops skip new messages, because the next one may match. */
const MAX_SKIPPING_ROUNDS = 3;
/**
 * A Java broker answers no notification when an ordered queue is unlocked, or when the proxy that it has notified does
 * not pop. It looks again only at the timeout, so its notifications are short, and shortest just after a delivery.
 */
const JAVA_POLL_MS = { min: 5, max: 1000 };
/** A broker ends a long poll 50 ms early. */
const MIN_POLL_MS = 60;

/** A receive, as a watch sees it. */
export interface Receiver {
  /** The most messages that it takes. */
  readonly count: number;
  /** Asks it to pop at the watch's broker. It does so at once, unless it is cancelled or lacks memory. */
  wake(watch: Watch): void;
  /** Sends a notification with its credentials. The request can outlive the receive. */
  notify(brokerName: string, maxPollMs: number): Promise<RemotingCommand>;
}

export interface WatchDeps {
  readonly host: Pick<Host, 'clock' | 'timers'>;
  /** The replica groups whose latest notification was answered by a BatonMQ broker. */
  readonly ownBrokers: Set<string>;
}

/**
 * Waits at one replica group for all receives with the same subscription, with one NOTIFICATION request, which takes no
 * message (decision 39).
 *
 * Invariant: while a receive waits here, a pop is running or a notification is pending. A broker answers a notification
 * at once if it has messages, so an answer that finds no waiting receive can be dropped.
 */
export class Watch {
  /** Why the broker has not responded, until it does. */
  failure: unknown = undefined;
  /** Oldest first. */
  private readonly waiting = new Set<Receiver>();
  private references = 0;
  private runningPops = 0;
  private isNotifying = false;
  /** Only a pop records where a new group starts, so no notification may wait before one has succeeded. */
  private hasPopped = false;
  /** Notifications since messages were last delivered, or a backlog was skipped. */
  private idleRounds = 0;
  private notifiedMs = -Infinity;
  private position: number | undefined = undefined;
  private restNum = 0;

  constructor(
    private readonly deps: WatchDeps,
    readonly brokerName: string,
    private readonly onUnused: () => void,
  ) {}

  /** Whether a pop is unlikely to return messages now. */
  get isQuiet(): boolean {
    return this.isNotifying || this.failure !== undefined;
  }

  /** Keeps the watch until `release`. */
  retain(): void {
    this.references += 1;
  }

  release(): void {
    this.references -= 1;
    if (this.references === 0) this.onUnused();
  }

  join(receiver: Receiver): void {
    this.waiting.add(receiver);
    this.keepWatching();
  }

  /** Finds out whether a broker that has failed is back. Receives with a backlog elsewhere never `join`. */
  probeIfFailed(sender: Receiver): void {
    if (this.failure !== undefined) this.keepWatching(sender);
  }

  leave(receiver: Receiver): void {
    this.waiting.delete(receiver);
  }

  popStarted(): void {
    this.retain();
    this.runningPops += 1;
  }

  /**
   * @param response undefined if the broker has not responded
   * @param sender set to start a notification even if no receive waits
   */
  popEnded(response: RemotingCommand | undefined, sender?: Receiver): void {
    this.runningPops -= 1;
    this.hasPopped = response !== undefined && (response.code === ResponseCode.SUCCESS || isEmptyPop(response));
    if (response !== undefined) {
      const hasMessages = response.code === ResponseCode.SUCCESS;
      const restNum = Requests.PopMessage.response.header.field(response, 'restNum') ?? 0;
      if (hasMessages || restNum < this.restNum) this.idleRounds = 0;
      this.restNum = restNum;
      this.failure = undefined;
      // Java brokers also count the messages of locked queues, so each pop starts only a few more.
      if (hasMessages) this.wakeFor(restNum, this.runningPops + 2);
    }
    this.keepWatching(sender);
    this.release();
  }

  /**
   * Starts a notification, unless one is pending or a pop is running.
   * @param sender by default, the oldest waiting receive, if there is one
   */
  private keepWatching(sender: Receiver | undefined = this.waiting.values().next().value): void {
    if (sender !== undefined && !this.isNotifying && this.runningPops === 0) void this.watch(sender);
  }

  /** Wakes as many receives as are needed, besides the running pops, to take so many messages. */
  private wakeFor(messageCount: number, maxPops: number): void {
    for (const receiver of this.waiting) {
      if (this.runningPops >= maxPops || this.runningPops * receiver.count >= messageCount) return;
      this.waiting.delete(receiver);
      receiver.wake(this);
    }
  }

  private async watch(sender: Receiver): Promise<void> {
    const { clock, timers } = this.deps.host;
    this.retain();
    this.isNotifying = true;
    const intervalMs = this.idleRounds === 0 ? 0 : Backoff.after(this.idleRounds, INTERVAL_MS);
    const delayMs = this.notifiedMs + intervalMs - clock.monotonicMs();
    if (delayMs > 0) await sleep(timers, delayMs);
    this.notifiedMs = clock.monotonicMs();
    const shouldPop = await this.ask(sender);
    this.idleRounds += 1;
    this.isNotifying = false;
    if (shouldPop) this.wakeFor(1, 1);
    this.keepWatching();
    this.release();
  }

  /** @returns whether to pop. Also after a failure: the pop either works, or gets the error for its client */
  private async ask(sender: Receiver): Promise<boolean> {
    const { ownBrokers } = this.deps;
    try {
      const response = await sender.notify(this.brokerName, this.maxPollMs());
      this.failure = undefined;
      if (response.code !== ResponseCode.SUCCESS) return true;
      const { hasMsg, pollingFull, position } = Requests.Notification.response.header.of(response);
      if (position === undefined) ownBrokers.delete(this.brokerName);
      else ownBrokers.add(this.brokerName);
      // A pop that has skipped the messages of other filters was empty, but not in vain. A backlog is skipped at full
      // speed. At the end of the queues, that would cost a notification and a pop for each message of a busy topic.
      if (position !== this.position) {
        this.idleRounds = this.restNum > 0 ? 0 : Math.min(this.idleRounds, MAX_SKIPPING_ROUNDS);
      }
      this.position = position;
      return hasMsg || pollingFull || !this.hasPopped;
    } catch (error) {
      this.failure = error;
      return true;
    }
  }

  private maxPollMs(): number {
    if (!this.hasPopped || this.failure !== undefined) return 0;
    if (this.deps.ownBrokers.has(this.brokerName)) return Infinity;
    return MIN_POLL_MS + Backoff.after(this.idleRounds, JAVA_POLL_MS);
  }
}
