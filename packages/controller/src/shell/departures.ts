import type { Clock } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { Departure, DepartureReason } from '../core/departure';
import type { BrokerKey, Heartbeat } from '../core/liveness-table';

/** Heartbeats are untrusted input. The oldest entries are evicted. */
const MAX_NAMES = 20_000;
const MAX_PER_NAME = 16;

/** Remembers why and when brokers went away, until they are back. */
export class Departures {
  private readonly byName = new LRUCache<string, readonly Departure[]>({
    maxSize: MAX_NAMES,
    sizeCalculation: () => 1,
  });

  constructor(private readonly clock: Pick<Clock, 'wallMs'>) {}

  of(brokerName: string): readonly Departure[] | undefined {
    return this.byName.get(brokerName);
  }

  /** A heartbeat announces a departure, or ends one. */
  heard(heartbeat: Heartbeat): void {
    const { leaving } = heartbeat;
    // A master announces its stop first, and later that its members have caught up.
    const isNews =
      leaving === 'transfer' &&
      this.of(heartbeat.brokerName)?.find((one) => one.brokerId === heartbeat.brokerId)?.isReplicated !== true;
    if (leaving === undefined || isNews) this.forget(heartbeat);
    if (leaving !== undefined) this.add(heartbeat, leaving === 'disk' ? 'disk-failed' : 'stopped');
  }

  /**
   * The first reason counts, because a connection also closes after an announcement.
   * @param last its last heartbeat
   * @param agoMs how long it has been gone already
   */
  add(last: Heartbeat, reason: DepartureReason, agoMs = 0): void {
    const { brokerName, brokerId, epoch, maxOffset, acknowledgedOffset = maxOffset } = last;
    const known = this.byName.get(brokerName) ?? [];
    if (known.some((one) => one.brokerId === brokerId)) return;
    const atMs = Math.round(this.clock.wallMs() - agoMs);
    const isReplicated = last.leaving === 'transfer' || undefined;
    const departure = { brokerId, reason, atMs, isReplicated, epoch, acknowledgedOffset };
    this.byName.set(brokerName, [...known, departure].slice(-MAX_PER_NAME));
  }

  private forget({ brokerName, brokerId }: BrokerKey): void {
    const others = this.byName.get(brokerName)?.filter((one) => one.brokerId !== brokerId);
    if (others?.length) this.byName.set(brokerName, others);
    else this.byName.delete(brokerName);
  }
}
