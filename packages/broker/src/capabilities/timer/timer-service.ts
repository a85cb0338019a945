import { CLOCK_TOLERANCE_MS, type MessageStore } from '@batonmq/broker-store';
import { slotTime } from './files/slot-assignment';
import type { TimerCheckpoint, TimerProgress } from './files/timer-checkpoint';
import type { TimedRecord, TimerStore } from './files/timer-store';
import { textOf, type Cancel, type Host } from '@batonmq/host';
import { decodeMessage, type StoredMessage, TIMER_TOPIC } from '@batonmq/message';
import type { AckWaiter } from '../../core/ack-waiter';
import { FutureTimers } from './future-timers';
import { SlotDelivery } from './slot-delivery';
import { timedRecordOf } from './timer-copy';
import { TimerTracker, type TimerState } from './timer-tracker';
import * as limits from './timer-limits';
import type { TimerMetrics } from './timer-metrics';
import { NO_DEDUP_WINDOW, TimerOutput } from './timer-output';
import type { NeededLog } from './timer-retention';
import { TimerCounts, TimerRates, type TimerStatus } from './timer-status';
import { UnlinkedMarkers } from './unlinked-markers';
import { isForDeletedTopic, type TopicDeletions } from '../../core/destination';

export interface TimerServiceOptions {
  readonly timerFlushIntervalMs: number;
  readonly timerStopEnqueue: boolean;
  readonly timerStopDequeue: boolean;
  readonly timerCongestNumEachSlot: number;
}

/**
 * Links timer topic messages into the wheel on every replica, and delivers due messages on the master. Progress is
 * saved and synced only with the log offset that it depends on, and is rewound on disk before the log is truncated.
 * @source TimerMessageStore
 */
export class TimerService {
  private readonly counts = new TimerCounts();
  private readonly perSecond: TimerRates;
  private readonly output: TimerOutput;
  private readonly future: FutureTimers;
  private readonly markers: UnlinkedMarkers;
  private tracker: TimerTracker;
  /** The next timer topic offset to link. */
  private position = 0;
  private leading = false;
  /** False while a new master is still linking the messages that the previous master had handled. */
  private delivering = false;
  /**
   * Delivery waits until the queue is linked up to this offset. After a crash, slots may hold messages not recorded as
   * handled; delivering them first would duplicate them when the queue is read.
   */
  private linkedFirst = 0;
  private leadLogEnd = 0;
  private delivery: SlotDelivery | undefined;
  /** Up to two of the master's checkpoints, oldest first, each waiting for the log to reach `at`. */
  private readonly offered: { readonly state: TimerState; readonly at: number }[] = [];
  private nowMs = 0;
  /** Slots up to this time may have been delivered while the clock was ahead. */
  private aheadUntilMs = 0;
  private saved: TimerProgress | undefined;
  private stateVersion = 0;
  private running = false;
  private cancels: Cancel[] = [];
  private cancelTick: Cancel = () => {};
  private stopListening: () => void = () => {};
  /** No work is pending until a message or a checkpoint from the master arrives. */
  private idle = false;
  private failing = false;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'log'>,
    private readonly store: MessageStore,
    private readonly files: TimerStore,
    ackWaiter: AckWaiter,
    readonly metrics: TimerMetrics,
    private readonly options: TimerServiceOptions,
    private readonly topics: TopicDeletions,
  ) {
    this.perSecond = new TimerRates(host.clock, this.counts);
    this.markers = new UnlinkedMarkers(store.log);
    this.output = new TimerOutput(host, store, files, ackWaiter, metrics, this.counts, topics, this.markers);
    this.future = new FutureTimers(host.clock, store, this.output, topics);
    this.tracker = new TimerTracker({ readTimeMs: 0, handled: 0, logEnd: 0 });
  }

  // ---- lifecycle ----

  /**
   * Call after loading the store.
   * @param topics the known topics, to resolve the hashes in the timer log
   * @throws StoreError STORE_CORRUPT; HostError
   */
  async load(topics: Iterable<string>): Promise<void> {
    const { files, store } = this;
    this.metrics.load();
    const progress = files.load();
    const now = this.alignedNow();
    if (progress === undefined) {
      this.tracker = new TimerTracker({ readTimeMs: now, handled: 0, logEnd: -1 });
    } else {
      const oldest = now - (files.shape.slots - 60) * files.shape.precisionMs;
      this.tracker = new TimerTracker({ ...progress, readTimeMs: progress.readTimeMs || oldest });
      // A power loss can take linked messages from the log. New ones then get the same queue offsets.
      this.position = Math.min(progress.position, store.maxOffsetInQueue(TIMER_TOPIC, 0));
      this.saved = progress;
    }
    if (this.current.logEnd > store.log.maxOffset()) this.goTo(this.back(limits.BACK_AFTER_LOSS_MS));
    this.metrics.revise(files.countByTopic(this.current.readTimeMs), topics);
    const isLost = (progress?.position ?? 0) > store.recoveredEndOfQueue(TIMER_TOPIC, 0);
    if (isLost || (progress?.logEnd ?? 0) > store.log.maxOffset()) await this.saveRewound();
  }

  start(): void {
    this.running = true;
    const { store } = this;
    const forget = [
      store.beforeTruncate((offset) => {
        this.rewindTo(offset);
        return this.saveRewound();
      }),
      store.onTruncate((offset) => this.rewindTo(offset)),
      store.onArrival((topic) => topic === TIMER_TOPIC && this.idle && this.tickAgain(0)),
    ];
    this.stopListening = () => forget.forEach((each) => each());
    this.cancels = [
      this.host.timers.every(this.options.timerFlushIntervalMs, () => void this.save()),
      this.host.timers.every(limits.CLEAN_MS, () => this.clean()),
    ];
    this.tickAgain(0);
  }

  /** Starts delivering as master. `epoch` becomes the state version of `timercheck`. */
  lead(epoch: number): void {
    if (this.leading) return;
    this.stateVersion = epoch;
    this.leading = true;
    this.offered.length = 0;
    this.leadLogEnd = this.store.log.maxOffset();
    if (this.current.logEnd < 0) this.goTo(this.back(limits.BACK_WITHOUT_LOG_END_MS));
    else this.position = Math.min(this.position, this.current.handled);
    this.tickAgain(0);
  }

  /** Stops delivering. A slave only links the messages that its master has handled. */
  follow(): void {
    if (!this.leading) return;
    this.leading = false;
    this.delivering = false;
    this.goTo(this.tracker.newest(this.store.dispatchedOffset()) ?? this.back(limits.BACK_AFTER_LOSS_MS));
  }

  /**
   * Queues a checkpoint from the master.
   * @param logEnd the log offset that it depends on
   * @param isOurs false for a Java master, whose checkpoint may be ahead of its deliveries
   */
  offer(check: TimerCheckpoint, logEnd: number, isOurs: boolean): void {
    if (this.leading || check.readTimeMs <= 0) return;
    const { readTimeMs, handled } = check;
    const state = { readTimeMs, handled, logEnd: isOurs ? logEnd : -1 };
    // Keep the oldest: under steady traffic a lagging slave would never reach the newest.
    this.offered[Math.min(this.offered.length, 1)] = { state, at: logEnd };
  }

  /** Call before stopping the store. */
  async stop(): Promise<void> {
    if (!this.running) return;
    this.running = false;
    this.stopListening();
    this.cancelTick();
    for (const cancel of this.cancels.splice(0)) cancel();
    await this.save(true);
    this.files.close();
  }

  // ---- queries ----

  get status(): TimerStatus {
    const { store, files } = this;
    return {
      ...this.counts,
      pending: files.wheel.pendingCount,
      readBehindMs: Math.max(0, this.host.clock.wallMs() - this.current.readTimeMs - files.shape.precisionMs),
      offsetBehind: Math.max(0, store.maxOffsetInQueue(TIMER_TOPIC, 0) - this.position),
    };
  }

  /** On a slave: the dispatched messages that the master has handled and that are still to be linked here. */
  get unlinkedCount(): number {
    if (this.options.timerStopEnqueue) return 0;
    const { handled } = this.offered.at(-1)?.state ?? this.current;
    return Math.max(0, Math.min(handled, this.store.maxOffsetInQueue(TIMER_TOPIC, 0)) - this.position);
  }

  /** The part of the commit log that holds pending messages, whether linked or not. */
  neededLog(): NeededLog {
    const { handled, logEnd } = this.current;
    this.reloadSlots();
    const unlinked = this.store.logOffsetOf(TIMER_TOPIC, 0, Math.min(this.position, handled));
    return { offset: Math.min(unlinked, this.files.lowestLogOffset()), logEnd };
  }

  /** Messages per second since the previous sample, which is at least one second old. */
  rates(): { readonly enqueued: number; readonly delivered: number } {
    return this.perSecond.read();
  }

  /** The checkpoint for slaves, with the log offset that it depends on. */
  publishedCheckpoint(): { readonly check: TimerCheckpoint; readonly logEnd: number } | undefined {
    const state = this.tracker.newest(this.store.dispatchedOffset());
    if (state === undefined || !this.leading) return undefined;
    return { check: this.files.check({ ...state, position: state.handled }), logEnd: Math.max(0, state.logEnd) };
  }

  /**
   * Flow control per slot: the rejection probability rises linearly from 0 at the limit to 1 at twice the limit. In
   * RocketMQ it falls over that range.
   * @source TimerMessageStore.isReject
   */
  isCongested(slotMs: number): boolean {
    const limit = this.options.timerCongestNumEachSlot;
    const count = this.files.wheel.slot(slotMs)?.count ?? 0;
    return count > limit && this.host.random.next() < (count - limit) / limit;
  }

  /** Whether delivery of a slot has begun. After the clock has stepped back, that can be a slot in the future. */
  hasPassed(slotMs: number): boolean {
    return slotMs < Math.max(this.openSlotMs, this.nowMs);
  }

  /** Holds back the delivery of a slot until the delete marker that is about to be appended for it is linked. */
  expectMarker(slotMs: number): void {
    this.markers.add(slotMs);
  }

  // ---- the loop ----

  private get current(): TimerState {
    return this.tracker.current;
  }

  private alignedNow(): number {
    this.nowMs = Math.max(this.nowMs, slotTime(this.host.clock.wallMs(), this.files.shape.precisionMs));
    return this.nowMs;
  }

  /** Rewinds after the clock steps back, so that new messages are not delivered early. */
  private followClockBack(): void {
    const now = slotTime(this.host.clock.wallMs(), this.files.shape.precisionMs);
    const { readTimeMs, handled } = this.current;
    const furthestMs = Math.max(this.nowMs, readTimeMs);
    if (now >= furthestMs - CLOCK_TOLERANCE_MS) return;
    // A slave stays in this state for as long as its master's clock is ahead.
    const level = furthestMs - now > limits.MAX_CLOCK_SKEW_MS ? 'error' : 'warn';
    if (this.leading || furthestMs > this.aheadUntilMs + limits.MAX_CLOCK_SKEW_MS)
      this.host.log[level]({ backMs: furthestMs - now }, 'clock stepped back; rewinding the timer');
    this.nowMs = now;
    this.aheadUntilMs = Math.max(this.aheadUntilMs, furthestMs);
    // Delivery may have been behind even the corrected clock.
    if (this.leading) this.goTo({ readTimeMs: Math.min(readTimeMs, now), handled, logEnd: -1 });
  }

  private tickAgain(delayMs: number): void {
    if (!this.running) return;
    this.cancelTick();
    this.cancelTick = this.host.timers.after(delayMs, () => this.tick());
  }

  private tick(): void {
    let pauseMs = Math.min(limits.IDLE_MS, Math.max(10, this.files.shape.precisionMs / 10));
    this.idle = false;
    try {
      pauseMs = this.work() ?? pauseMs;
      this.idle = this.hasNothingToDo && pauseMs > 0;
      if (this.idle) pauseMs = limits.IDLE_MS;
      this.failing = false;
    } catch (error) {
      if (!this.failing) this.host.log.error({ error: textOf(error) }, 'timer service failed; retrying');
      this.failing = true;
      pauseMs = limits.RETRY_MS;
    }
    this.tickAgain(pauseMs);
  }

  /** @returns the delay in ms before the next run; undefined for the default */
  private work(): number | undefined {
    const { timerStopEnqueue, timerStopDequeue } = this.options;
    // Otherwise the messages that are about to be removed would be linked again.
    if (this.store.isTruncating) return undefined;
    this.reloadSlots();
    this.followClockBack();
    if (!this.leading) this.takeOffer();
    const linked = timerStopEnqueue ? 'idle' : this.link();
    if (linked === 'rejected') return limits.RETRY_MS;
    const heldFromMs = this.firstHeldSlot();
    if (linked === 'idle' && this.delivering) this.linkedFirst = 0;
    if (this.leading && !this.delivering) this.openDelivery();
    if (this.delivering && this.position < this.linkedFirst) return 0;
    const delivered = !this.delivering || timerStopDequeue ? 'idle' : this.deliverDue(heldFromMs);
    if (delivered === 'rejected') return limits.RETRY_MS;
    const hasMore = this.delivering && !timerStopDequeue && this.future.run();
    return hasMore || linked === 'more' || delivered === 'more' ? 0 : undefined;
  }

  private get hasNothingToDo(): boolean {
    const { wheel } = this.files;
    const waits = this.leading && !this.delivering;
    return !waits && wheel.liveCount === 0 && this.position >= this.store.maxOffsetInQueue(TIMER_TOPIC, 0);
  }

  /** Deletes the timer log files whose messages have all expired from the commit log. */
  private clean(): void {
    try {
      this.files.removeExpired(this.store.log.minOffset());
    } catch (error) {
      this.host.log.error({ error: textOf(error) }, 'failed to clean timer log; retrying');
    }
  }

  private takeOffer(): void {
    const [first] = this.offered;
    if (first === undefined || this.store.log.maxOffset() < first.at) return;
    this.offered.shift();
    this.files.rewindTo(first.state.readTimeMs);
    this.tracker.accept(first.state);
    this.files.dropBelow(first.state.readTimeMs);
  }

  /** Enables delivery once all previously handled messages are linked and all earlier deliveries are indexed. */
  private openDelivery(): void {
    const { store, leadLogEnd, current } = this;
    if (store.dispatchedOffset() < leadLogEnd) return;
    const max = store.maxOffsetInQueue(TIMER_TOPIC, 0);
    if (this.position < Math.min(current.handled, max)) return;
    if (current.handled > max) this.tracker.advance(current.readTimeMs, max, current.logEnd);
    // If the checkpoint covers the whole log, there are no unrecorded deliveries.
    const known = current.logEnd === leadLogEnd;
    const beforeMs = Math.max(this.alignedNow() + limits.MAX_CLOCK_SKEW_MS, this.aheadUntilMs);
    this.output.dedupWindow = known ? NO_DEDUP_WINDOW : { below: leadLogEnd, beforeMs };
    this.linkedFirst = max;
    this.future.rescan();
    this.delivering = true;
  }

  // ---- linking ----

  private link(): 'idle' | 'more' | 'rejected' {
    const { store } = this;
    this.position = Math.max(this.position, store.minOffsetInQueue(TIMER_TOPIC, 0));
    for (let count = 0; count < limits.MESSAGES_PER_TICK;) {
      const end = Math.min(store.maxOffsetInQueue(TIMER_TOPIC, 0), this.mayDeliver ? Infinity : this.current.handled);
      if (this.position >= end) return 'idle';
      const wanted = Math.min(limits.LINK_BATCH, end - this.position);
      const found = store.scan(TIMER_TOPIC, 0, this.position, wanted, limits.LINK_BATCH_BYTES);
      if (found.messages.length === 0) {
        if (found.nextBeginOffset <= this.position) return 'idle';
        this.reach(found.nextBeginOffset);
      }
      for (const bytes of found.messages) {
        for (let at = 0; at < bytes.length && this.position < end; count++) {
          const message = decodeMessage(bytes, at);
          if (!this.handle(message)) return 'rejected';
          at += message.totalSize;
          this.reach(message.queueOffset + 1);
        }
      }
    }
    return 'more';
  }

  private firstHeldSlot(): number {
    if (this.markers.isEmpty) return Infinity;
    const slotMs = this.markers.firstSlot(this.linkedTo());
    // While nothing is linked, waiting for an empty slot would only delay the later ones.
    return this.options.timerStopEnqueue && this.files.wheel.slot(slotMs) === undefined ? Infinity : slotMs;
  }

  /** The log offset below which every timer message is linked. */
  private linkedTo(): number {
    const { store, position } = this;
    const isAtEnd = position >= store.maxOffsetInQueue(TIMER_TOPIC, 0);
    return isAtEnd ? store.dispatchedOffset() : store.logOffsetOf(TIMER_TOPIC, 0, position);
  }

  private advance(readTimeMs: number, handled: number): void {
    this.tracker.advance(readTimeMs, handled, Math.max(this.current.logEnd, this.output.copiesEnd));
  }

  private get mayDeliver(): boolean {
    return this.leading && this.delivering;
  }

  private reach(offset: number): void {
    this.position = Math.max(this.position, offset);
    const { readTimeMs, handled } = this.current;
    if (this.mayDeliver && this.position > handled) this.advance(readTimeMs, this.position);
  }

  /** @returns false if the store is rejecting writes */
  private handle(message: StoredMessage): boolean {
    const record = timedRecordOf(message);
    if (record === undefined) {
      if (this.counts.dropped++ === 0)
        this.host.log.error({ queueOffset: message.queueOffset }, 'dropping malformed message in the timer topic');
      return true;
    }
    if (isForDeletedTopic(this.topics, record.topic, record.phy)) return true;
    const { slotMs, roll } = this.files.assignSlot(record);
    const passed = slotMs < this.openSlotMs;
    if (message.queueOffset < this.current.handled) {
      if (!passed) this.linkOne(record);
      return true;
    }
    if (!passed) {
      this.linkOne(record);
      this.future.observe(message.queueOffset, record.storeTimestamp);
      this.counts.enqueued++;
      return true;
    }
    // A delete marker that comes too late has nothing to delete.
    return (record.remove && !roll) || this.output.deliverAtOnce(message, roll, slotMs);
  }

  private linkOne(record: TimedRecord): void {
    this.files.link(record);
    this.metrics.add(record.topic, record.remove ? -1 : 1);
  }

  /** The first slot that accepts messages. The slot being delivered does not. */
  private get openSlotMs(): number {
    const { readTimeMs } = this.current;
    return this.delivery === undefined ? readTimeMs : readTimeMs + this.files.shape.precisionMs;
  }

  // ---- delivering ----

  /** @param heldFromMs the first slot that must not be delivered yet */
  private deliverDue(heldFromMs: number): 'idle' | 'more' | 'rejected' {
    const { precisionMs } = this.files.shape;
    const now = Math.min(this.alignedNow(), heldFromMs);
    if (now - this.current.readTimeMs > limits.LONG_GAP_SLOTS * precisionMs) this.passGap(now);
    let empty = 0;
    for (let slotMs = this.current.readTimeMs; slotMs < now; slotMs += precisionMs) {
      if (this.delivery === undefined) {
        const reader = this.files.readSlot(slotMs);
        if (reader === undefined) {
          this.advance(slotMs + precisionMs, this.current.handled);
          if (++empty > limits.EMPTY_SLOTS_PER_TICK) return 'more';
          continue;
        }
        this.delivery = new SlotDelivery(reader, this.output);
      }
      const isInTime = this.host.clock.wallMs() - (slotMs + precisionMs) < limits.IN_TIME_MS;
      const result = this.delivery.step(isInTime ? limits.MESSAGES_PER_TICK_ON_TIME : limits.MESSAGES_PER_TICK);
      if (result === 'more' || result === 'rejected') return result;
      this.delivery = undefined;
      if (result === 'broken') {
        this.relink(slotMs);
        return 'more';
      }
      this.advance(slotMs + precisionMs, this.current.handled);
      this.files.dropSlot(slotMs);
      return 'more';
    }
    return 'idle';
  }

  /** Jumps to the next non-empty slot after long downtime or a forward clock step. */
  private passGap(now: number): void {
    if (this.delivery !== undefined) return;
    const next = this.files.wheel.nextTime(this.current.readTimeMs);
    this.advance(Math.min(next ?? now, now), this.current.handled);
  }

  /** Recovers from a corrupt slot list by linking the whole queue again before delivery resumes. */
  private relink(slotMs: number): void {
    this.host.log.error({ slotMs }, 'corrupt timer log slot; rebuilding from the timer topic');
    this.files.wheel.drop(slotMs);
    this.position = 0;
    this.leadLogEnd = this.store.log.maxOffset();
    this.delivering = false;
  }

  // ---- rewinding ----

  private rewindTo(offset: number): void {
    const end = this.store.queueOffsetAt(TIMER_TOPIC, 0, offset);
    this.tracker.revise((state) => ({ ...state, handled: Math.min(state.handled, end) }));
    this.output.copiesEnd = Math.min(this.output.copiesEnd, offset);
    this.goTo(this.tracker.truncateTo(offset) ?? this.back(limits.BACK_AFTER_LOSS_MS));
  }

  /** Returns the state `ms` earlier. Repeated deliveries are deduplicated against the log. */
  private back(ms: number): TimerState {
    const { readTimeMs, handled } = this.current;
    const to = slotTime(Math.max(0, readTimeMs - ms), this.files.shape.precisionMs);
    const offset = this.store.offsetByTime(TIMER_TOPIC, 0, this.host.clock.wallMs() - ms, 'LOWER');
    return { readTimeMs: to, handled: Math.min(handled, offset), logEnd: -1 };
  }

  private goTo(state: TimerState): void {
    this.delivery = undefined;
    this.delivering = false;
    this.leadLogEnd = this.store.log.maxOffset();
    this.tracker.accept(state);
    this.position = Math.min(this.position, state.handled);
    this.reloadSlots();
  }

  /** Does nothing unless a rewind is incomplete. Slots that a failed read left out would be taken for empty. */
  private reloadSlots(): void {
    this.files.rewindTo(this.current.readTimeMs);
  }

  // ---- saving ----

  /** Replaces saved progress that counts records which the log loses. @throws HostError */
  private async saveRewound(): Promise<void> {
    if (this.saved === undefined && !this.files.isSaving) return;
    const progress = { ...this.current, position: Math.min(this.position, this.current.handled) };
    await this.files.save(progress, this.stateVersion);
    this.saved = progress;
  }

  private async save(final = false): Promise<void> {
    const { store, saved } = this;
    // On a slow disk, waiting checkpoints would accumulate and be written long after a rewind has made them wrong.
    if (this.files.isSaving && !final) return;
    const status = store.status();
    const wholeLog = final && status.failed === undefined;
    const safeEnd = wholeLog ? Infinity : Math.min(status.flushedOffset, store.dispatchedOffset());
    const state = this.tracker.newest(safeEnd);
    if (state === undefined || state.handled === 0) return;
    const logEnd = wholeLog && state === this.current && state.logEnd >= 0 ? store.log.maxOffset() : state.logEnd;
    const progress: TimerProgress = { ...state, logEnd, position: Math.min(this.position, state.handled) };
    const moved = saved === undefined || saved.position !== progress.position || saved.handled !== progress.handled;
    const idle =
      progress.readTimeMs - (saved?.readTimeMs ?? 0) < limits.SAVE_IDLE_MS && this.files.wheel.liveCount === 0;
    if (!moved && idle && !final) return;
    try {
      await this.files.save(progress, this.stateVersion);
      this.saved = progress;
      await this.metrics.saveIfChanged();
    } catch (error) {
      this.host.log.error({ error: textOf(error) }, 'failed to save timer checkpoint; retrying');
    }
  }
}
