/** A group is evicted after this long without a cold read. */
const FORGET_MS = 60_000;
/** Further groups are not tracked or throttled. */
const MAX_GROUPS = 10_000;
/** How many of the highest adaptive limits are lowered per round. */
const MAX_LOWERED = 3;

export interface ColdBounds {
  readonly cgColdReadThreshold: number;
  readonly globalColdReadThreshold: number;
  readonly coldCtrStrategyEnable: boolean;
  readonly usePIDColdCtrStrategy: boolean;
}

interface Reader {
  bytes: number;
  lastMs: number;
  readonly firstMs: number;
  /** Known from the group's second cold pull on. */
  user?: string | undefined;
}

/**
 * Counts cold-read bytes per group in five-second rounds and decides which groups to throttle. Pure.
 * @source ColdDataCgCtrService
 */
export class ColdReadLimiter {
  private readonly readers = new Map<string, Reader>();
  /** Limits set by an operator. */
  private readonly set = new Map<string, number>();
  /** Limits adapted to the total cold-read volume. */
  private readonly adapted = new Map<string, number>();
  private all = 0;
  private readonly byUser = new Map<string | undefined, number>();
  private readonly room: number[] = [];

  constructor(private readonly bounds: () => ColdBounds) {}

  /** @param nowMs wall clock */
  add(group: string, bytes: number, nowMs: number): void {
    this.all += bytes;
    const reader = this.readers.get(group);
    this.byUser.set(reader?.user, (this.byUser.get(reader?.user) ?? 0) + bytes);
    if (reader !== undefined) {
      reader.bytes += bytes;
      reader.lastMs = nowMs;
    } else if (this.readers.size < MAX_GROUPS) {
      this.readers.set(group, { bytes, lastMs: nowMs, firstMs: nowMs });
    }
  }

  /** @param user is charged for the group's next reads. The global threshold stops it only beyond an equal share */
  isThrottled(group: string, user?: string): boolean {
    const reader = this.readers.get(group);
    if (reader === undefined) return false;
    reader.user = user;
    const { globalColdReadThreshold: threshold } = this.bounds();
    const isOverShare = (this.byUser.get(user) ?? 0) * this.byUser.size >= threshold;
    return reader.bytes >= this.boundOf(group) || (this.all >= threshold && isOverShare);
  }

  private boundOf(group: string): number {
    const adapted = this.bounds().coldCtrStrategyEnable ? this.adapted.get(group) : undefined;
    return this.set.get(group) ?? adapted ?? this.bounds().cgColdReadThreshold;
  }

  /** Sets a group's limit, in bytes per round. */
  setBound(group: string, bytes: number): void {
    this.set.set(group, bytes);
  }

  removeBound(group: string): void {
    this.set.delete(group);
  }

  /** Starts a new round. */
  next(nowMs: number): void {
    const { coldCtrStrategyEnable } = this.bounds();
    if (!coldCtrStrategyEnable) this.adapted.clear();
    const tendency = coldCtrStrategyEnable ? this.tendency() : 0;
    for (const [group, reader] of this.readers) {
      if (nowMs - reader.lastMs >= FORGET_MS) {
        this.readers.delete(group);
        this.adapted.delete(group);
      } else if (tendency > 0 && reader.bytes >= this.boundOf(group) && !this.set.has(group)) {
        this.adapted.set(group, Math.floor(this.boundOf(group) * 1.5));
      }
      reader.bytes = 0;
    }
    if (tendency < 0) this.lower();
    this.all = 0;
    this.byUser.clear();
  }

  private lower(): void {
    const highest = [...this.adapted].sort(([, a], [, b]) => b - a).slice(0, MAX_LOWERED);
    for (const [group, bound] of highest) {
      this.adapted.set(group, Math.max(this.bounds().cgColdReadThreshold, Math.floor(bound * 0.8)));
    }
  }

  /**
   * Positive if limits can be raised, negative if they must be lowered.
   * @source PIDAdaptiveColdCtrStrategy, SimpleColdCtrStrategy
   */
  private tendency(): number {
    const { usePIDColdCtrStrategy, globalColdReadThreshold } = this.bounds();
    if (!usePIDColdCtrStrategy) return globalColdReadThreshold - this.all;
    const { room } = this;
    room.push(globalColdReadThreshold * 0.8 - this.all);
    if (room.length > 10) room.shift();
    const [before = 0, now = 0] = room.slice(-2);
    if (room.length < 10) return 0;
    return 0.5 * now + 0.3 * room.reduce((sum, one) => sum + one, 0) + 0.2 * (now - before);
  }

  /** The body of the GET_COLD_DATA_FLOW_CTR_INFO response. */
  toJson(): object {
    const runtime = [...this.readers].map(([group, { bytes, lastMs, firstMs }]) => [
      group,
      { coldAcc: bytes, lastColdReadTimeMills: lastMs, createTimeMills: firstMs },
    ]);
    const adapted = [...this.adapted].map(([group, bound]) => [`${group}||adaptive`, bound]);
    return {
      runtimeTable: Object.fromEntries(runtime),
      configTable: Object.fromEntries([...this.set, ...adapted]),
      cgColdReadThreshold: this.bounds().cgColdReadThreshold,
      globalColdReadThreshold: this.bounds().globalColdReadThreshold,
      globalAcc: this.all,
    };
  }
}
