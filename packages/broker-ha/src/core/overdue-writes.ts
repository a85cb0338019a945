/**
 * Below the 3 s after which a send times out, at the master and in clients, with time left to shrink the SyncStateSet.
 */
const OVERDUE_MS = 2000;

/**
 * Finds the part of the log that was written at least `OVERDUE_MS` ago. Time is counted in samples, so that a master
 * that was paused does not blame its slaves for acks that it has yet to read. Pure.
 */
export class OverdueWrites {
  /** The ends of the log at the latest samples, oldest first. */
  private readonly ends: number[] = [];

  constructor(private readonly intervalMs: number) {}

  /** Call every `intervalMs`. @returns where the log ended `OVERDUE_MS` ago; -1 if that is before the first sample */
  sample(written: number): number {
    this.ends.push(written);
    return this.ends.length > OVERDUE_MS / this.intervalMs ? (this.ends.shift() as number) : -1;
  }
}
