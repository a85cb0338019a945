import { SyncStateSet } from '@batonmq/broker-ha/internals';
import type { AckRule } from './state';

/**
 * Fields that only decide when something happens, or validate a slave's input. The search tries every order, so it does
 * not tell them apart.
 */
const TIMING_FIELDS = new Set(
  'options lateness stallFactor lastDelay markEnd markMs markSentMs sentMs evictedMs lastProgressMs lastAckMs notBeforeMs nextProposalMs rejections sent'.split(
    ' ',
  ),
);

/**
 * An immutable copy of the production `SyncStateSet`. Equal copies are one object, and each operation on it runs once.
 */
export class SharedSyncStateSet {
  private readonly results = new Map<string, SharedSyncStateSet>();

  private constructor(
    /** Must not be changed. */
    readonly value: SyncStateSet,
    /** Unique within a search. */
    readonly id: number,
    private readonly all: Map<string, SharedSyncStateSet>,
    /** The options of `value`. All copies share this object. */
    private readonly options: { minInSyncReplicas: number },
  ) {}

  /** A set whose mastership has not begun. Time stands still, so only a closed connection evicts a slave. */
  static create(rule: AckRule): SharedSyncStateSet {
    const options = { ...rule, maxNotCaughtUpMs: 1, stalledMs: 1, lateMs: 0 };
    return new SharedSyncStateSet(new SyncStateSet(options), 0, new Map(), options);
  }

  /** Like {@link after}, while an operator has lowered `minInSyncReplicas` to 1. */
  afterLowering(name: string, operation: (set: SyncStateSet) => unknown): SharedSyncStateSet {
    const { minInSyncReplicas } = this.options;
    this.options.minInSyncReplicas = 1;
    const result = this.after(`${name} with a lower minimum`, operation);
    this.options.minInSyncReplicas = minInSyncReplicas;
    return result;
  }

  /** @param name identifies `operation`, including its arguments */
  after(name: string, operation: (set: SyncStateSet) => unknown): SharedSyncStateSet {
    let result = this.results.get(name);
    if (result === undefined) {
      const value = copyOf(this.value);
      operation(value);
      const broken = value.brokenInvariant();
      if (broken !== undefined) throw new Error(`${name} breaks an invariant of the SyncStateSet: ${broken}`);
      if (value.masterEpoch === this.value.masterEpoch && value.confirmOffset < this.value.confirmOffset) {
        throw new Error(`${name} lowers the confirm offset`);
      }
      const key = JSON.stringify(value, withoutTiming);
      result = this.all.get(key) ?? new SharedSyncStateSet(value, this.all.size + 1, this.all, this.options);
      this.all.set(key, result);
      this.results.set(name, result);
    }
    return result;
  }
}

/** Most of `start` is read only when a mastership begins. */
function withoutTiming(name: string, value: unknown): unknown {
  if (TIMING_FIELDS.has(name)) return undefined;
  if (name === 'start') return { ...(value as object), written: 0, confirm: 0, setEpoch: 0, hasEligibleReplicas: 0 };
  return value instanceof Map || value instanceof Set ? [...value].sort() : value;
}

function copyOf<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copyOf) as T;
  if (value instanceof Set) return new Set(value) as T;
  if (value instanceof Map) return new Map([...value].map(copyOf)) as T;
  const fields = Object.entries(value).map(
    ([name, field]) => [name, name === 'options' ? field : copyOf(field)] as const,
  );
  return Object.assign(
    Object.create(Object.getPrototypeOf(value) as object) as object,
    Object.fromEntries(fields),
  ) as T;
}
