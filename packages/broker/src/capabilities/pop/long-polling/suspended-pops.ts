import { declareLimit, type Cancel, type Clock, type Limits, type Timers } from '@batonmq/host';
import { ChurnMap, TimeSlice, type LimitName } from '@batonmq/host/internals';
import { LMQ_PREFIX } from '@batonmq/message';
import { popRetryTopic } from '@batonmq/protocol';
import type { Payer, Reservation } from '@batonmq/remoting/internals';
import { FanOutQueue } from '../../../core/limits/fan-out-queue';

const QUEUE_LIMIT = declareLimit('popPollingSize');
const BROKER_LIMIT = declareLimit('maxPopPollingSize');

/** A request that waits for a message. */
export interface SuspendedPop {
  readonly topic: string;
  readonly group: string;
  /** Negative: for a message in any queue. */
  readonly queueId: number;
  /** Is charged `bytes` for the wait. */
  readonly payer: Payer;
  readonly bytes: number;
  /**
   * When the request arrived, in monotonic ms. With it, a request that was woken in vain returns to its place in the
   * list. At the end, it would wait behind the client that has just been served, which would get every message.
   */
  readonly arrivedMs?: number;
  /** False once the client has disconnected. */
  isOpen(): boolean;
  /** Whether a message with this tag hash may match the request's filter. */
  matchesTags(tagsCode: number): boolean;
  /**
   * Runs the request again; it may be suspended again.
   * @param isEnding respond without reading, as all others do in this tick
   */
  wake(isEnding: boolean): void;
}

export interface LongPollingLimits {
  /** Maximum number of suspended requests per group and queue. */
  readonly popPollingSize: number;
  readonly maxPopPollingSize: number;
  /** Every nth message wakes a request regardless of its tag filter, so that the offset advances. 0 disables this. */
  readonly popLongPollingForceNotifyInterval: number;
}

interface Waiter {
  readonly pop: SuspendedPop;
  readonly cancel: Cancel;
  readonly reservation: Reservation;
}

/** The suspended requests of one topic and group, by queue, oldest first. */
interface WaitList {
  readonly topic: string;
  readonly group: string;
  readonly queues: Map<number, Waiter[]>;
}

const ANY = -1;
/**
 * Comparing this many groups with every message of a tick is cheap enough, except in LMQs: one message can reach
 * thousands.
 */
const FEW_GROUPS = 32;
/**
 * This long after the first arrival of a tick, requests are woken without a comparison. Wake-ups that merely wait for
 * their turn must not cause that: the needless ones would then keep the queue full.
 */
const MAX_COMPARING_MS = 20;
/**
 * A message is compared with the filters of so many requests of a group. They differ while a subscription changes,
 * because a notification with the old filter outlives its consumer.
 */
const MAX_SKIPPED = 8;

/**
 * Long polling for pops that found no messages. A new message wakes one request per group, since only one can receive
 * it. A message in a retry topic (V1 or V2 name) wakes the requests for the original topic.
 * @source PopLongPollingService
 */
export class SuspendedPops {
  private readonly waitLists = new ChurnMap<string, WaitList>();
  /** Wait lists by the topic that wakes them: their own topic and its retry topics. */
  private readonly byArrival = new ChurnMap<string, Set<WaitList>>();
  private count = 0;
  private readonly fanOut: FanOutQueue;
  private readonly comparing: TimeSlice;
  private isEnding = false;

  constructor(
    private readonly host: {
      readonly clock: Pick<Clock, 'monotonicMs'>;
      readonly timers: Pick<Timers, 'after' | 'endOfTick'>;
      readonly limits: Limits;
    },
    private readonly limits: () => LongPollingLimits,
  ) {
    this.fanOut = new FanOutQueue(host);
    this.comparing = new TimeSlice(host, MAX_COMPARING_MS);
  }

  get size(): number {
    return this.count;
  }

  sizeOf(topic: string, group: string, queueId: number): number {
    return this.waitLists.get(`${topic}@${group}`)?.queues.get(Math.max(queueId, ANY))?.length ?? 0;
  }

  /**
   * @param waitMs the long polling timeout
   * @returns the limit that prevents it, if any
   */
  suspend(pop: SuspendedPop, waitMs: number): LimitName | undefined {
    const { popPollingSize, maxPopPollingSize } = this.limits();
    const queueId = Math.max(pop.queueId, ANY);
    if (this.sizeOf(pop.topic, pop.group, queueId) >= popPollingSize) return this.refuse(QUEUE_LIMIT, pop);
    if (this.count >= maxPopPollingSize) return this.refuse(BROKER_LIMIT, pop);
    const reservation = pop.payer.tryReserve(pop.bytes);
    if (reservation === undefined) return 'memory.state';
    const waitList = this.waitListOf(pop);
    const cancel = this.host.timers.after(waitMs, () => this.expire(waitList, queueId, waiter));
    const waiter: Waiter = { pop, cancel, reservation };
    const waiters = waitList.queues.get(queueId);
    if (waiters === undefined) waitList.queues.set(queueId, [waiter]);
    else waiters.splice(placeOf(pop, waiters), 0, waiter);
    this.count += 1;
    return undefined;
  }

  /** Called when a message becomes visible. `offset` is a queue offset. */
  arrived(topic: string, queueId: number, offset: number, tagsCode: number): void {
    if (this.count === 0) return;
    const waitLists = this.byArrival.get(topic);
    if (waitLists === undefined) return;
    const interval = this.limits().popLongPollingForceNotifyInterval;
    const isForced = interval > 0 && offset % interval === 0;
    // A woken request leaves its list until its turn, so further messages are not compared with it.
    const isOverloaded = (waitLists.size > FEW_GROUPS || topic.startsWith(LMQ_PREFIX)) && this.comparing.isUsedUp();
    for (const waitList of [...waitLists]) {
      const wakesAny = isOverloaded || waitList.topic !== topic;
      const matches = (pop: SuspendedPop): boolean => isForced || wakesAny || pop.matchesTags(tagsCode);
      if (this.wakeFirst(waitList, ANY, matches)) continue;
      // A retry message can go to a request for any queue.
      const queues = wakesAny ? [queueId, ...waitList.queues.keys()] : [queueId];
      queues.some((id) => this.wakeFirst(waitList, id, matches));
    }
  }

  /**
   * Wakes one request because the queue has more messages.
   * @returns whether a request was waiting
   */
  wakeOne(topic: string, group: string, queueId: number): boolean {
    const waitList = this.waitLists.get(`${topic}@${group}`);
    return waitList !== undefined && this.wakeFirst(waitList, Math.max(queueId, ANY), () => true);
  }

  /** Calls `wakeOne` after a delay, if a request is waiting now. */
  wakeOneAfter(delayMs: number, topic: string, group: string, queueId: number): void {
    if (this.sizeOf(topic, group, queueId) === 0) return;
    this.host.timers.after(delayMs, () => this.wakeOne(topic, group, queueId));
  }

  /** Ends all requests, because this broker stops being master. */
  wakeAll(): void {
    this.isEnding = true;
    for (const waitList of [...this.waitLists.values()]) {
      for (const [queueId, waiters] of [...waitList.queues]) {
        for (const waiter of [...waiters]) if (this.remove(waitList, queueId, waiter)) this.release(waiter).wake(true);
      }
    }
    this.fanOut.flush();
    this.isEnding = false;
  }

  private refuse(limit: LimitName, { payer, group }: SuspendedPop): LimitName {
    this.host.limits.reached(limit, payer.user, `a pop of the group ${group} cannot wait for messages`);
    return limit;
  }

  private wakeFirst(waitList: WaitList, queueId: number, matches: (pop: SuspendedPop) => boolean): boolean {
    const waiters = waitList.queues.get(queueId) ?? [];
    let skipped = 0;
    for (let waiter = waiters[0]; waiter !== undefined && skipped < MAX_SKIPPED; waiter = waiters[skipped]) {
      if (waiter.pop.isOpen() && !matches(waiter.pop)) {
        skipped += 1;
        continue;
      }
      this.remove(waitList, queueId, waiter);
      if (waiter.pop.isOpen()) {
        this.wake(waiter);
        return true;
      }
      this.release(waiter);
    }
    return false;
  }

  private expire(waitList: WaitList, queueId: number, waiter: Waiter): void {
    if (!this.remove(waitList, queueId, waiter)) return;
    if (waiter.pop.isOpen()) this.wake(waiter);
    else this.release(waiter);
  }

  /** The request counts against the limits until its turn. */
  private wake(waiter: Waiter): void {
    this.fanOut.run(waiter.reservation.user, () => {
      const pop = this.release(waiter);
      if (pop.isOpen()) pop.wake(this.isEnding);
      else this.wakeOne(pop.topic, pop.group, pop.queueId);
    });
  }

  private release({ pop, reservation }: Waiter): SuspendedPop {
    reservation.release();
    this.count -= 1;
    return pop;
  }

  private remove(waitList: WaitList, queueId: number, waiter: Waiter): boolean {
    const waiters = waitList.queues.get(queueId) ?? [];
    const at = waiters.indexOf(waiter);
    if (at < 0) return false;
    waiters.splice(at, 1);
    waiter.cancel();
    if (waiters.length === 0) waitList.queues.delete(queueId);
    if (waitList.queues.size === 0) this.removeWaitList(waitList);
    return true;
  }

  private waitListOf({ topic, group }: SuspendedPop): WaitList {
    const key = `${topic}@${group}`;
    const known = this.waitLists.get(key);
    if (known !== undefined) return known;
    const waitList: WaitList = { topic, group, queues: new Map() };
    this.waitLists.set(key, waitList);
    for (const name of arrivalsFor(waitList)) {
      const waitLists = this.byArrival.get(name);
      if (waitLists === undefined) this.byArrival.set(name, new Set([waitList]));
      else waitLists.add(waitList);
    }
    return waitList;
  }

  private removeWaitList(waitList: WaitList): void {
    this.waitLists.delete(`${waitList.topic}@${waitList.group}`);
    for (const name of arrivalsFor(waitList)) {
      const waitLists = this.byArrival.get(name);
      waitLists?.delete(waitList);
      if (waitLists?.size === 0) this.byArrival.delete(name);
    }
  }
}

const placeOf = ({ arrivedMs }: SuspendedPop, waiters: readonly Waiter[]): number =>
  arrivedMs === undefined ? waiters.length : waiters.findLastIndex(({ pop }) => (pop.arrivedMs ?? 0) <= arrivedMs) + 1;

const arrivalsFor = ({ topic, group }: WaitList): string[] => [
  topic,
  popRetryTopic(topic, group, 1),
  popRetryTopic(topic, group, 2),
];
