/**
 * Why a broker is gone.
 * - stopped: it announced a graceful stop.
 * - disk-failed: it announced that it cannot write its log.
 * - disconnected: its connection closed unannounced. The process crashed or was killed, or the connection was reset.
 * - unresponsive: its connection stayed open, but its heartbeats stopped. It hangs, is cut off, or has lost power.
 * - lost: it is a master, and went while this controller was down or paused.
 */
export type DepartureReason = 'stopped' | 'disk-failed' | 'disconnected' | 'unresponsive' | 'lost';

/** What the proposing controller knows about a broker that is gone or leaving. Only the history uses it. */
export interface Departure {
  readonly brokerId: number;
  readonly reason: DepartureReason;
  /** Unix time; for an unresponsive broker, that of its last heartbeat. */
  readonly atMs: number;
  /** It stopped as master after the whole SyncStateSet had caught up. */
  readonly isReplicated?: boolean | undefined;
  /** From its last heartbeat: its last epoch, and the end of what it knew to be acknowledged. */
  readonly epoch: number;
  readonly acknowledgedOffset: number;
}

/** What a controller knows about a master that is not alive. */
export interface MissingMaster {
  readonly brokerId: number;
  /** Whether this process has ever received a heartbeat from it. */
  readonly wasHeard: boolean;
  /** For each running member: how long it has been without that master. Undefined if it does not say. */
  readonly lostForMs: readonly (number | undefined)[];
  /** The present Unix time. */
  readonly atMs: number;
}

/** A controller that runs would have missed the master by then. */
const MISSED_WITHIN_MS = 10_000;

/**
 * Dates the master's departure by what its slaves report, because the controller may have been away at that time.
 * Without their reports, the departure of a master that was never heard has the present time, which means unknown.
 */
export function withLossOfMaster(
  departures: readonly Departure[] | undefined,
  { brokerId, wasHeard, lostForMs, atMs }: MissingMaster,
): readonly Departure[] | undefined {
  const reported = lostForMs.filter((ms) => ms !== undefined);
  const goneMs = reported.length === 0 ? 0 : Math.round(Math.min(...reported));
  const seen = departures?.find((one) => one.brokerId === brokerId);
  if (wasHeard && (seen === undefined ? goneMs : goneMs - (atMs - seen.atMs)) < MISSED_WITHIN_MS) return departures;

  const unseen: Departure = { brokerId, reason: 'lost', atMs, epoch: -1, acknowledgedOffset: -1 };
  const others = departures?.filter((one) => one !== seen) ?? [];
  return [...others, { ...(seen ?? unseen), atMs: atMs - goneMs }];
}
