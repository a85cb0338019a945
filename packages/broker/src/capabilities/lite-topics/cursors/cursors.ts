import type { Payer } from '@batonmq/remoting/internals';
import { Countdown } from '../../../state/countdown';
import type { BrokerCore } from '../../../core/core';
import type { BoundGroup, Bounds, Catalog } from '../topics/catalog';
import { cursorAt, skipBelow, type Cursor, type Lease } from './cursor';
import type { GroupRecords } from './group-records';

const STATES = ['delivered', 'suspended', 'waiting'] as const;

/** A cursor in the log. */
interface Stored extends Omit<Cursor, 'leases' | 'countdown'> {
  /** `changedMs` by the monotonic clock. It has a meaning only for the master that wrote the record. */
  readonly startedMs?: number | undefined;
  /** Offset, failures, index in STATES, and the end of the invisible time in ms after `changedMs`. */
  readonly leases: readonly (readonly [number, number, number, number])[];
  /**
   * The log offset of the lite topic's newest message at the time, or a later one if that was kept; -1 if it had none.
   */
  readonly anchor: number;
}

/** A cursor, and the messages that it refers to. */
export interface Position extends Bounds {
  readonly cursor: Cursor;
  /** False if the group has never read, nor exclusively subscribed to, the lite topic. */
  readonly isKnown: boolean;
}

/**
 * The cursors of all groups, on the master. A cursor that is older than every message of its lite topic says nothing
 * about them, so the group starts at the first. That one rule covers new groups, expiry, deleted parents and retention.
 */
export class Cursors {
  /** When this broker became master; monotonic. Every inherited invisible time had begun by then. */
  private readonly leadsSinceMs: number;

  /** @param inheritedEnd the end of the log that earlier masters wrote */
  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'store' | 'queues' | 'offsets'>,
    private readonly catalog: Catalog,
    private readonly records: GroupRecords,
    private readonly inheritedEnd: number,
  ) {
    this.leadsSinceMs = core.host.clock.monotonicMs();
  }

  /** @throws HostError */
  get(group: BoundGroup, liteTopic: string): Position {
    const { queues, offsets } = this.core;
    const { queue, first, end } = this.catalog.bounds(group.parent, liteTopic);
    const record = this.records.get<Stored>(group, liteTopic);
    if (!Array.isArray(record?.value.leases)) {
      // Java brokers keep it among the consumer offsets.
      const imported = offsets.query(queue, group.name, 0);
      const cursor = cursorAt(Math.max(first, Math.min(imported ?? 0, end)));
      return { queue, first, end, cursor, isKnown: imported !== undefined };
    }

    const stored = record.value;
    const { next, popTime, attemptId, changedMs, owner, anchor } = stored;
    const startedMs = record.logEnd > this.inheritedEnd ? stored.startedMs : undefined;
    const countdown = startedMs === undefined ? new Countdown(this.leadsSinceMs) : Countdown.startedAt(startedMs);
    const isCurrent = first < end && anchor >= queues.logOffsetNear(queue, 0, first);
    const leases = stored.leases.map(([offset, failures, state, ms]): Lease => {
      return {
        offset,
        failures,
        state: STATES[state] ?? 'waiting',
        untilMs: STATES[state] === 'waiting' ? 0 : changedMs + ms,
      };
    });

    const cursor = isCurrent
      ? skipBelow({ next: Math.min(next, end), leases, popTime, attemptId, changedMs, countdown, owner }, first)
      : { ...cursorAt(first), popTime, owner };
    return { queue, first, end, cursor, isKnown: true };
  }

  /**
   * @param payer is charged if the cursor is new. Omit it to change one that exists
   * @throws RequestRejected SYSTEM_BUSY
   */
  set(group: BoundGroup, liteTopic: string, cursor: Cursor, payer?: Payer): void {
    if (payer !== undefined) this.records.charge(group, liteTopic, payer.user);
    const { queue, first, end } = this.catalog.bounds(group.parent, liteTopic);
    const { countdown, ...fields } = cursor;
    const stored: Stored = {
      ...fields,
      startedMs: countdown.startedMs === undefined ? undefined : Math.floor(countdown.startedMs),
      leases: cursor.leases.map(({ offset, failures, state, untilMs }) => {
        return [offset, failures, STATES.indexOf(state), state === 'waiting' ? 0 : untilMs - cursor.changedMs];
      }),
      anchor:
        first < end ? Math.min(this.core.store.logOffsetOf(queue, 0, end - 1), this.core.store.dispatchedOffset()) : -1,
    };
    this.records.set(group, liteTopic, stored);
  }

  /**
   * Writes a cursor again if its record precedes a commit log offset. Kept files have only messages, and a group
   * without its cursor would start at the first of them.
   * @throws NotCached; RequestRejected SYSTEM_BUSY
   */
  moveBeyond(group: BoundGroup, liteTopic: string, logOffset: number): void {
    if ((this.records.get(group, liteTopic)?.logEnd ?? Infinity) > logOffset) return;
    this.set(group, liteTopic, this.get(group, liteTopic).cursor);
  }
}
