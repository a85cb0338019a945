import { liteGroupOf, type LiteGroup } from '@batonmq/protocol';

/** The consumer group settings that gRPC clients need. */
export interface GroupSettings {
  /** FIFO consumption per queue (`consumeMessageOrderly`). */
  readonly isOrdered: boolean;
  /** Deliveries before a message is dead-lettered. */
  readonly maxAttempts: number;
  readonly retry: RetryBackoff;
  /** Set for a group that consumes lite topics. */
  readonly lite?: LiteGroup | undefined;
}

/** Backoff between deliveries. */
export type RetryBackoff =
  | { readonly kind: 'customized'; readonly nextMs: readonly number[] }
  | { readonly kind: 'exponential'; readonly initialMs: number; readonly maxMs: number; readonly multiplier: number };

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;

/** Settings are cached by count. Later attempts repeat the last step. */
const MAX_STEPS = 256;

/** @source CustomizedRetryPolicy */
const DEFAULT_STEPS: readonly number[] = [
  ...[1, 5, 10, 30].map((s) => s * SECOND),
  ...[1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 20, 30].map((m) => m * MINUTE),
  HOUR,
  2 * HOUR,
];

/** @source SubscriptionGroupConfig: 16 retries */
export const DEFAULT_GROUP: GroupSettings = {
  isOrdered: false,
  maxAttempts: 17,
  retry: { kind: 'customized', nextMs: DEFAULT_STEPS },
};

/** Brokers store a retry policy as they received it, so it can hold any JSON. */
interface StoredGroup {
  readonly attributes?: Readonly<Record<string, string>> | undefined;
  readonly consumeMessageOrderly?: boolean;
  readonly retryMaxTimes?: number;
  readonly groupRetryPolicy?: {
    readonly type?: string;
    readonly customizedRetryPolicy?: { readonly next?: unknown };
    readonly exponentialRetryPolicy?: {
      readonly initial?: unknown;
      readonly max?: unknown;
      readonly multiplier?: unknown;
    };
  };
}

/** @param stored the broker's JSON (SubscriptionGroupConfig) */
export function groupSettings(stored: unknown): GroupSettings {
  const { consumeMessageOrderly = false, retryMaxTimes = 16, groupRetryPolicy } = stored as StoredGroup;
  const lite = liteGroupOf((stored as StoredGroup).attributes);
  return {
    isOrdered: consumeMessageOrderly && !lite,
    maxAttempts: retryMaxTimes + 1,
    retry: steps(groupRetryPolicy ?? {}),
    lite,
  };
}

/**
 * Chooses among the settings that several brokers have for a group. Order wins, because its loss cannot be undone.
 * Defaults come last, because a broker that lacks the group creates it with those.
 */
export function prevailing(all: readonly GroupSettings[]): GroupSettings {
  return (
    all.find(({ isOrdered }) => isOrdered) ?? all.find(({ lite }) => lite) ?? all.find(hasOwnRetries) ?? DEFAULT_GROUP
  );
}

const hasOwnRetries = ({ maxAttempts, retry }: GroupSettings): boolean =>
  maxAttempts !== DEFAULT_GROUP.maxAttempts || retry.kind !== 'customized' || retry.nextMs !== DEFAULT_STEPS;

const isAmount = (value: unknown): value is number => Number.isFinite(value) && (value as number) >= 0;

function steps(policy: NonNullable<StoredGroup['groupRetryPolicy']>): RetryBackoff {
  if (policy.type === 'EXPONENTIAL') {
    const { initial, max, multiplier } = policy.exponentialRetryPolicy ?? {};
    return {
      kind: 'exponential',
      initialMs: isAmount(initial) ? initial : 5 * SECOND,
      maxMs: isAmount(max) ? max : 2 * HOUR,
      multiplier: isAmount(multiplier) ? multiplier : 2,
    };
  }
  const listed = policy.customizedRetryPolicy?.next;
  const next = Array.isArray(listed) ? listed.slice(0, MAX_STEPS).filter(isAmount) : [];
  return { kind: 'customized', nextMs: next.length > 0 ? next : DEFAULT_STEPS };
}

/** Returns the backoff in ms after delivery `attempt` (from 1) failed. */
export function backoffAfter(retry: RetryBackoff, attempt: number): number {
  const failed = Math.max(1, attempt);
  if (retry.kind === 'customized') return retry.nextMs[Math.min(failed, retry.nextMs.length) - 1] ?? SECOND;
  return Math.min(retry.maxMs, retry.initialMs * retry.multiplier ** (failed - 1));
}
