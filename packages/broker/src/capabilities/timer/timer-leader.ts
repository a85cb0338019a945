import { NotCached, CLOCK_TOLERANCE_MS } from '@batonmq/broker-store/internals';
import { numberOf, propertyOf, type StoredMessage } from '@batonmq/message';
import { deleteKeyOf } from '../../core/records/timed-properties';
import type { EarlyReader } from '../../core/storage/timer-sources';
import { MAX_CLOCK_SKEW_MS } from '../../state/countdown';
import type { Leader, LeaderLog, Now } from '../../state/state-machine';
import { isAnyDelivered, targetsOf } from './delivered-copies';
import { DistantSlots } from './distant-slots';
import { EarlyRoll, MOVABLE_SHARE_OF_LOG } from './early-roll';
import type { TimedRecord } from './files/timer-store';
import type { Slot } from './files/timer-wheel';
import { FutureTimers } from './future-timers';
import { SlotDelivery } from './slot-delivery';
import { timedRecordOf } from './timer-copy';
import { TimerOutput, type TimerOutputDeps } from './timer-output';
import {
  ALL_SLOTS,
  deliveredBeforeMs,
  doneBelow,
  partOfSlot,
  wholeSlot,
  withRange,
  type TimerProgress,
} from './timer-progress';

/** The longest waits, with and without pending messages, so that a clock step or a changed setting is noticed. */
const POLL_MS = 100;
const IDLE_MS = 1000;
const RETRY_MS = 500;
/** While delivery is less than this late, small steps keep request latency low: a request spans several ticks. */
const IN_TIME_MS = 250;
const MESSAGES_IN_TIME = 32;
/** A step of this size takes a few milliseconds. `WorkPace` runs several in one tick if delivery stays behind. */
const MESSAGES_WHEN_LATE = 64;
/** One load covers several steps, so that its reads keep the disk busy. */
const MESSAGES_PER_LOAD = 256;

export interface TimerSwitches {
  readonly timerStopEnqueue: boolean;
  readonly timerStopDequeue: boolean;
}

/**
 * The delivery of what was in the log, and due, at one moment. It starts once that log is applied, so that no message
 * or delete marker for these slots is still waiting for replication.
 */
interface Round extends Now {
  readonly logEnd: number;
}

/**
 * Delivers the due slots, earliest first.
 * @source TimerMessageStore
 */
export class TimerLeader implements Leader<TimerProgress> {
  /** With `timerStopEnqueue`: the commit log offset from which messages wait. Otherwise Infinity. */
  enqueuedBelow = Infinity;
  private readonly output: TimerOutput;
  private readonly future: FutureTimers;
  private readonly distant: DistantSlots;
  private readonly readers: readonly EarlyReader[];
  private earlyRoll: EarlyRoll | undefined;
  private round: Round | undefined;
  private delivery: SlotDelivery | undefined;
  private lastWallMs = 0;
  /** The slot that the previous master may have begun without recording it. */
  private readonly firstInheritedMs: number | undefined;

  constructor(
    private readonly deps: TimerOutputDeps,
    private readonly switches: TimerSwitches,
    private readonly log: LeaderLog,
    public progress: TimerProgress | undefined,
    earlyReaders: readonly EarlyReader[],
  ) {
    this.output = new TimerOutput(deps, log);
    this.future = new FutureTimers(deps, log, this.output, (record) => this.isPending(record));
    this.readers = [this.future, ...earlyReaders];
    this.distant = new DistantSlots(deps.timers, this.output, this.readers, (below) => this.nextSlot(below));
    this.firstInheritedMs = deps.timers.wheel.slots[0]?.timeMs;
  }

  /**
   * Whether a delete marker that is appended now is certain to come before the delivery of its message.
   * @throws NotCached
   */
  allowsRecall(marker: Pick<StoredMessage, 'properties'>): boolean {
    const { store } = this.deps;
    const slotMs = numberOf(marker.properties, 'TIMER_OUT_MS') ?? 0;
    if (this.round !== undefined && this.dueMs(slotMs) <= this.round.wallMs) return false;
    if (!this.future.allowsRecall(deleteKeyOf(marker), slotMs)) return false;
    const targets = store.reads.attempt(() => this.targetsOf(marker, slotMs));
    const topic = propertyOf(marker.properties, 'REAL_TOPIC') ?? '';
    if (store.reads.attempt(() => isAnyDelivered(store, targets, topic, false))) return false;
    const mayBeBegun = slotMs === this.firstInheritedMs && slotMs < this.log.now().wallMs + MAX_CLOCK_SKEW_MS;
    if (slotMs >= deliveredBeforeMs(this.progress) && !mayBeBegun) return true;
    // A clock was ahead, so only the message's offset tells. If the key index lacks it, the recall fails.
    return targets.map(timedRecordOf).some((record) => record !== undefined && this.isPending(record));
  }

  /**
   * A message is usually in the slot in which it is due, or not applied yet, which limits the search to the index files
   * since then. All files are searched only for a message that is rolled, delivered or unknown.
   */
  private targetsOf(marker: Pick<StoredMessage, 'properties'>, slotMs: number): StoredMessage[] {
    const { store, timers } = this.deps;
    const firstPhy = timers.wheel.slot(slotMs)?.firstPhy ?? this.log.appliedOffset;
    const recent = targetsOf(store, marker, store.timeOfRecord(firstPhy));
    const isRolled = recent.some(({ properties }) => propertyOf(properties, 'TIMER_ROLL_TIMES') !== undefined);
    const isComplete = recent.length > 0 && !isRolled && slotMs >= deliveredBeforeMs(this.progress);
    return isComplete ? recent : targetsOf(store, marker);
  }

  /**
   * Begins to roll what is pending below a commit log offset; see `EarlyRoll`.
   * @returns the roll in progress, which may be an earlier one; undefined if none can begin now
   */
  beginEarlyRoll(below: number, maxBytes: number): EarlyRoll | undefined {
    const { timers, store } = this.deps;
    if (this.earlyRoll?.isOver === false) return this.earlyRoll;
    const isSwitchedOff = this.switches.timerStopEnqueue || this.switches.timerStopDequeue;
    const isSettled = doneBelow(this.progress, ALL_SLOTS - 1) <= (timers.wheel.oldest?.firstPhy ?? Infinity);
    if (isSwitchedOff || !isSettled || this.log.appliedOffset < below) return undefined;
    const maxTotalBytes = MOVABLE_SHARE_OF_LOG * (store.log.maxOffset() - store.log.minOffset());
    this.earlyRoll = new EarlyRoll(timers, this.output, this.readers, below, { maxBytes, maxTotalBytes });
    return this.earlyRoll;
  }

  step(now: Now): number {
    const { timerStopEnqueue, timerStopDequeue } = this.switches;
    this.enqueuedBelow = timerStopEnqueue ? Math.min(this.enqueuedBelow, this.log.appliedOffset) : Infinity;
    if (now.wallMs < this.lastWallMs - CLOCK_TOLERANCE_MS) {
      this.deps.host.log.warn({ backMs: this.lastWallMs - now.wallMs }, 'the clock stepped back');
      this.future.rescan();
    }
    this.lastWallMs = now.wallMs;
    if (timerStopDequeue) return POLL_MS;
    const pollMs = this.deps.timers.wheel.slots.length > 0 ? POLL_MS : IDLE_MS;
    return this.deps.store.reads.attempt(() =>
      Math.min(pollMs, this.deliverDue(now), this.future.run(now) ? 0 : Infinity, this.rollEarly(now)),
    );
  }

  /** @returns the milliseconds until there may be more to do */
  private rollEarly(now: Now): number {
    if (this.earlyRoll?.isOver !== false || this.round !== undefined || this.enqueuedBelow < Infinity) return Infinity;
    this.earlyRoll.step(this, now);
    return 0;
  }

  private isPending(record: TimedRecord): boolean {
    return record.phy >= doneBelow(this.progress, this.deps.timers.assignSlot(record).slotMs);
  }

  private dueMs(slotMs: number): number {
    return slotMs + this.deps.timers.shape.precisionMs;
  }

  /** @returns the milliseconds until there may be more to do */
  private deliverDue(now: Now): number {
    if (this.round === undefined) {
      const slot = this.nextSlot(this.enqueuedBelow);
      if (slot === undefined) return Infinity;
      const dueInMs = this.dueMs(slot.timeMs) - now.wallMs;
      if (dueInMs > 0) {
        if (this.enqueuedBelow === Infinity) this.delivery = this.distant.begin(this.progress, now);
        if (this.delivery === undefined) return dueInMs;
      }
      this.round = { wallMs: now.wallMs, monotonicMs: now.monotonicMs, logEnd: this.log.end };
    }
    const { round } = this;
    if (this.log.appliedOffset < round.logEnd) return Math.min(100, 1 + (now.monotonicMs - round.monotonicMs) / 4);
    this.delivery ??= this.beginSlot(round, now);
    if (this.delivery !== undefined) return this.continueSlot(this.delivery, now);
    this.round = undefined;
    return 1;
  }

  /** The earliest slot with a pending node below a commit log offset. */
  private nextSlot(below: number): Slot | undefined {
    return this.deps.timers.wheel.slots.find(({ timeMs, firstPhy, lastPhy }) => {
      const from = doneBelow(this.progress, timeMs, true);
      return lastPhy >= from && Math.max(from, firstPhy) < below;
    });
  }

  private beginSlot(round: Round, now: Now): SlotDelivery | undefined {
    const below = Math.min(round.logEnd, this.enqueuedBelow);
    const slot = this.nextSlot(below);
    if (slot === undefined || this.dueMs(slot.timeMs) > Math.min(round.wallMs, now.wallMs)) return undefined;
    const range = { slotMs: slot.timeMs, from: doneBelow(this.progress, slot.timeMs), below };
    return new SlotDelivery(this.deps.timers.readSlot(slot), range, this.output);
  }

  private continueSlot(delivery: SlotDelivery, now: Now): number {
    const { slotMs, below } = delivery.range;
    const isInTime = now.wallMs - this.dueMs(slotMs) < IN_TIME_MS;
    // Rolling is enqueuing: the copy would wait, while its delete marker is consumed.
    const mayRoll = this.enqueuedBelow === Infinity;

    let outcome: ReturnType<SlotDelivery['step']> | undefined;
    try {
      outcome = delivery.step(isInTime ? MESSAGES_IN_TIME : MESSAGES_WHEN_LATE, mayRoll);
    } catch (error) {
      if (error instanceof NotCached) {
        for (const { phy, size } of delivery.upcoming(MESSAGES_PER_LOAD)) this.deps.store.addToLoad(error, phy, size);
      }
      throw error;
    } finally {
      // A step that ends at a load has appended outputs too.
      if (outcome !== 'done' && delivery.doneBelow > delivery.range.from) {
        this.progress = withRange(this.progress, partOfSlot(slotMs, delivery.doneBelow));
      }
    }

    if (delivery.range.rollsAll === true && this.distant.hasGivenUp) {
      this.deps.host.log.warn(
        { slotMs },
        'a timer message is too large to be rolled; it holds the log until it is due',
      );
      // A slot that is not due must not hold up those that become due.
      this.delivery = undefined;
      this.round = undefined;
    }

    if (outcome !== 'done') return outcome === 'more' ? 0 : RETRY_MS;
    const oldest = Math.min(this.deps.timers.wheel.oldest?.firstPhy ?? Infinity, this.log.appliedOffset);
    this.progress = withRange(withRange(this.progress, wholeSlot(slotMs, below)), [ALL_SLOTS, oldest]);
    this.delivery = undefined;
    // A rolled copy can belong to one of the next slots.
    if (delivery.hasRolled) this.round = undefined;
    return 0;
  }
}
