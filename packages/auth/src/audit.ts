import type { Clock, Logger } from '@batonmq/host';

/** One denied or granted request. */
export interface Decision {
  readonly user: string | undefined;
  /** A gRPC call that is not authenticated has no request code. */
  readonly request: number | 'gRPC';
  readonly from: string;
  readonly reason: string;
  /** `Topic:orders` */
  readonly resource?: string | undefined;
  readonly actions?: readonly string[] | undefined;
}

const PERIOD_MS = 10_000;
const MAX_KINDS = 1000;
/** Denials logged per period. Deduplication alone is not a bound, because clients choose the names. */
const MAX_LINES = 100;
/** Length limit for client-supplied text. The longest valid group name fits. */
const MAX_CHARACTERS = 300;

/** Each has its own quota, so that a flood of unauthenticated requests cannot hide the denials of a known user. */
type Rejected = 'users' | 'unauthenticated';

/** Truncates by copying: a V8 slice would retain the whole string. */
const short = (text: string): string =>
  text.length <= MAX_CHARACTERS ? text : [...text.slice(0, MAX_CHARACTERS), '...'].join('');

/**
 * Rate-limited audit log. Identical denials within ten seconds are counted, and the count is included in the next line,
 * so that repeated attempts cannot fill the disk.
 */
export class Audit {
  private readonly kinds = new Map<string, { sinceMs: number; silent: number }>();
  private readonly periods = {
    users: { sinceMs: -Infinity, lines: 0 },
    unauthenticated: { sinceMs: -Infinity, lines: 0 },
  };

  constructor(
    private readonly host: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly log: Logger },
    /** Also log granted requests, one line each. */
    private readonly all: boolean = false,
  ) {}

  rejected(whole: Decision, who: Rejected = 'users'): void {
    const { user, resource, reason } = whole;
    const decision = {
      ...whole,
      user: user && short(user),
      resource: resource && short(resource),
      reason: short(reason),
    };
    const key = `${decision.user} ${decision.request} ${decision.resource} ${decision.reason}`;
    const nowMs = this.host.clock.monotonicMs();
    const kind = this.kinds.get(key);
    if (kind !== undefined && nowMs - kind.sinceMs < PERIOD_MS) {
      kind.silent++;
      return;
    }
    const leftOut = this.takeLine(who, nowMs);
    if (leftOut === undefined) return;
    if (kind === undefined && this.kinds.size >= MAX_KINDS) this.forget();
    this.kinds.set(key, { sinceMs: nowMs, silent: 0 });
    const more = kind === undefined || kind.silent === 0 ? {} : { sameSinceLastLine: kind.silent };
    const others = leftOut === 0 ? {} : { othersLeftOut: leftOut };
    this.host.log.warn({ audit: 'rejected', ...decision, ...more, ...others }, 'request denied');
  }

  get writesGrants(): boolean {
    return this.all;
  }

  granted(decision: Decision): void {
    this.host.log.info({ audit: 'granted', ...decision }, 'request granted');
  }

  /** @returns the number of lines suppressed since the last one; undefined if this one is suppressed */
  private takeLine(who: Rejected, nowMs: number): number | undefined {
    const period = this.periods[who];
    if (nowMs - period.sinceMs >= PERIOD_MS) {
      this.periods[who] = { sinceMs: nowMs, lines: 1 };
      return Math.max(0, period.lines - MAX_LINES);
    }
    if (period.lines++ === MAX_LINES) {
      const fields = { audit: 'rejected', of: who, most: MAX_LINES, seconds: PERIOD_MS / 1000 };
      this.host.log.warn(fields, 'audit log rate limit reached; counting further denials');
    }
    return period.lines > MAX_LINES ? undefined : 0;
  }

  private forget(): void {
    let silent = 0;
    for (const kind of this.kinds.values()) silent += kind.silent;
    if (silent > 0) this.host.log.warn({ audit: 'rejected', silent }, 'too many distinct denials; resetting counters');
    this.kinds.clear();
  }
}
