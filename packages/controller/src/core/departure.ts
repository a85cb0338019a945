/**
 * Why a broker is gone.
 * - stopped: it announced a graceful stop.
 * - disk-failed: it announced that it cannot write its log.
 * - disconnected: its connection closed unannounced. The process crashed or was killed, or the connection was reset.
 * - unresponsive: its connection stayed open, but its heartbeats stopped. It hangs, is cut off, or has lost power.
 */
export type DepartureReason = 'stopped' | 'disk-failed' | 'disconnected' | 'unresponsive';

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
