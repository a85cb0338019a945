import type { Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import type { Peer } from '@batonmq/remoting';

/** After this long without a forwarded request, active clients are assumed to use the new master. */
const QUIET_MS = 2000;
const POLL_MS = 50;
/** RocketMQ's clients refresh routes every 30 s; the rest is time for the new master to register. */
const ROUTE_REFRESH_MS = 32_000;

/** Delays shutdown until clients with stale routes have refreshed them. */
export class Drain {
  private lastMs = 0;
  private staleRoutesUntilMs = 0;
  private readonly producers = new Set<Pick<Peer, 'closed'>>();
  private pruneAtSize = 0;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    /** Returns the number of requests in flight. */
    private readonly open: () => number,
  ) {}

  /** Records that a client still uses this broker. */
  recordActivity(): void {
    this.lastMs = this.host.clock.monotonicMs();
  }

  /** Tracks a producer that refreshes its route only periodically. Its route may be stale even if it is idle. */
  trackProducer(connection: Pick<Peer, 'closed'>): void {
    if (this.producers.add(connection).size > this.pruneAtSize) this.pruneAtSize = 2 * this.pruneProducers();
  }

  /** This broker is no longer master; routes fetched until now still point to it. */
  demoted(): void {
    this.staleRoutesUntilMs = this.host.clock.monotonicMs() + ROUTE_REFRESH_MS;
  }

  /** Resolves when no client depends on this broker, or after `limitMs`. */
  async untilIdle(limitMs: number): Promise<void> {
    const { clock, timers } = this.host;
    const endMs = clock.monotonicMs() + limitMs;
    const isQuiet = (): boolean => this.open() === 0 && clock.monotonicMs() - this.lastMs >= QUIET_MS;
    const mayBeStale = (): boolean => clock.monotonicMs() < this.staleRoutesUntilMs && this.pruneProducers() > 0;
    while ((!isQuiet() || mayBeStale()) && clock.monotonicMs() < endMs) {
      await sleep(timers, POLL_MS);
    }
  }

  /** Forgets closed connections. @returns how many remain */
  private pruneProducers(): number {
    for (const connection of this.producers) if (connection.closed) this.producers.delete(connection);
    return this.producers.size;
  }
}
