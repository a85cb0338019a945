/**
 * The values that a slave's copies of consumer offsets had during the last one or two periods. A master saves its
 * offsets periodically, so after a crash it may return with one of these, although nobody has reset it.
 */
export class RecentOffsets {
  private older = new Map<string, number>();
  private newer = new Map<string, number>();
  private periodStartMs = -Infinity;

  constructor(
    private readonly periodMs: number,
    private readonly maxKeys: number,
  ) {}

  add(key: string, offset: number): void {
    const known = this.newer.get(key);
    if (known === undefined ? this.newer.size < this.maxKeys : offset < known) this.newer.set(key, offset);
  }

  /** Call only while the master responds: it saves nothing while it is down. */
  expire(nowMs: number): void {
    if (nowMs - this.periodStartMs < this.periodMs) return;
    this.older = this.newer;
    this.newer = new Map();
    this.periodStartMs = nowMs;
  }

  /** @returns Infinity if the offset has not changed recently */
  lowest(key: string): number {
    return Math.min(this.older.get(key) ?? Infinity, this.newer.get(key) ?? Infinity);
  }
}
