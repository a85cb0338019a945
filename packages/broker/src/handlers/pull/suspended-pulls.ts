import type { MessageFilter } from '@batonmq/broker-store';
import { MAX_FILTER_WORK } from '@batonmq/broker-store/internals';
import type { Cancel, Clock, Timers } from '@batonmq/host';
import type { Peer, RemotingCommand } from '@batonmq/remoting';
import { SharedCount, type Reservation } from '@batonmq/remoting/internals';

export interface SuspendedPull {
  readonly request: RemotingCommand;
  readonly peer: Peer;
  readonly offset: number;
  readonly filter: MessageFilter | undefined;
  readonly deadlineMs: number;
  /** Released when the pull is resumed or dropped, or cannot be suspended. */
  readonly reservation: Reservation;
}

const SWEEP_MS = 500;

/** Pulls resumed per event-loop tick. Thousands may be waiting for the same message. */
const WOKEN_PER_TICK = 100;

/** Every message is compared with every pull of its queue. Beyond this many comparisons between sweeps, all are woken. */
const MAX_COMPARISONS = 2_000_000;
/** Queues with no more pulls than this are exempt, so that one user does not end the long polls of all others. */
const FEW_PULLS = 32;

/** Pulls that found nothing and wait for a message (long polling). @source PullRequestHoldService */
export class SuspendedPulls {
  private readonly queues = new Map<string, SuspendedPull[]>();
  private readonly count = new SharedCount();
  /** Since the last sweep. */
  private comparisons = 0;
  /** Pulls that are ready but not yet resumed. */
  private woken: SuspendedPull[] = [];
  private isWaking = false;
  private cancelSweep: Cancel = () => {};

  constructor(
    private readonly host: { readonly clock: Clock; readonly timers: Timers },
    /** Resumes the pull. It must not be suspended again. */
    private readonly wake: (pull: SuspendedPull) => void,
    private readonly limit = 100_000,
  ) {}

  start(): void {
    this.cancelSweep = this.host.timers.every(SWEEP_MS, () => this.sweep());
  }

  stop(): void {
    this.cancelSweep();
    this.wakeAll();
    while (this.woken.length > 0) this.wakeSome();
  }

  get size(): number {
    return this.count.total;
  }

  /** @returns false if the limit is reached; the caller must respond immediately */
  suspend(topic: string, queueId: number, pull: SuspendedPull): boolean {
    if (!this.count.allows(pull.reservation.user, this.limit)) {
      pull.reservation.release();
      return false;
    }
    const key = keyOf(topic, queueId);
    const waiting = this.queues.get(key);
    if (waiting === undefined) this.queues.set(key, [pull]);
    else waiting.push(pull);
    this.count.add(pull.reservation.user, 1);
    return true;
  }

  /** Wakes the pulls of the queue whose filter may match a newly visible message. */
  arrived(topic: string, queueId: number, maxOffset: number, tagsCode: number): void {
    if (this.count.total === 0) return;
    const key = keyOf(topic, queueId);
    const waiting = this.queues.get(key);
    if (waiting === undefined) return;
    if (waiting.length > FEW_PULLS && (this.comparisons += waiting.length) > MAX_COMPARISONS)
      this.release(key, () => true);
    else this.release(key, (pull) => maxOffset > pull.offset && pull.filter?.matchesTags?.(tagsCode) !== false);
  }

  wakeAll(): void {
    for (const key of [...this.queues.keys()]) this.release(key, () => true);
  }

  private sweep(): void {
    this.comparisons = 0;
    const now = this.host.clock.monotonicMs();
    for (const key of [...this.queues.keys()]) this.release(key, (pull) => now >= pull.deadlineMs || pull.peer.closed);
  }

  private release(key: string, due: (pull: SuspendedPull) => boolean): void {
    const waiting = this.queues.get(key) ?? [];
    const ready = waiting.filter(due);
    if (ready.length === 0) return;
    const rest = waiting.filter((pull) => !due(pull));
    if (rest.length === 0) this.queues.delete(key);
    else this.queues.set(key, rest);
    for (const pull of ready) this.woken.push(pull);
    if (!this.isWaking) this.wakeSome();
  }

  private wakeSome(): void {
    const some = this.woken.splice(0, WOKEN_PER_TICK);
    this.isWaking = true;
    let work = 0;
    for (const [at, pull] of some.entries()) {
      const { reservation, filter } = pull;
      this.count.add(reservation.user, -1);
      reservation.release();
      const before = filter?.work?.() ?? 0;
      if (!pull.peer.closed) this.wake(pull);
      work += (filter?.work?.() ?? 0) - before;
      if (work < MAX_FILTER_WORK) continue;
      // Other users go first in the next tick.
      const isOwn = (other: SuspendedPull): number => Number(other.reservation.user === reservation.user);
      this.woken = [...some.slice(at + 1), ...this.woken].sort((a, b) => isOwn(a) - isOwn(b));
      break;
    }
    this.isWaking = this.woken.length > 0 || work >= MAX_FILTER_WORK;
    if (this.isWaking) this.host.timers.after(0, () => this.wakeSome());
  }
}

const keyOf = (topic: string, queueId: number): string => `${topic}@${queueId}`;
