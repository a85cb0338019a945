import { sendRequests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { RequestStats } from '@batonmq/remoting/internals';

/** The other codes mean that the request was invalid or not allowed, which is not a failure of the broker. */
const SERVER_FAILURES = [
  'SERVICE_NOT_AVAILABLE',
  'FLUSH_SLAVE_TIMEOUT',
  'FLUSH_DISK_TIMEOUT',
  'SLAVE_NOT_AVAILABLE',
  'SYSTEM_ERROR',
  'SYSTEM_BUSY',
] as const;
const SEND_CODES = new Set(sendRequests.map(({ code }) => code));
/** If no further send arrives for this long, the broker no longer knows whether sends fail. */
const FORGET_AFTER_MS = 60_000;

/** Consecutive samples in which at least half of the sends failed. Samples without sends do not interrupt it. */
interface FailureStreak {
  readonly firstMs: number;
  readonly lastMs: number;
  readonly count: number;
  /** The name of a response code of the last sample. */
  readonly code: string;
}

/** Finds lasting failures of sends in the response counters, so that the send path does nothing for it. */
export class SendFailures {
  streak: FailureStreak | undefined;
  /** The responses to sends at the last sample, and those excused since, by response code. */
  private totals = new Map<number, number>();

  /** @param isQuotaReached whether a quota has rejected a send since the last sample */
  constructor(
    private readonly counts: Pick<RequestStats, 'entries'>,
    private readonly isQuotaReached: () => boolean,
  ) {}

  /** Call for a client's mistake to which RocketMQ responds with the code of a server failure. */
  excuse(responseCode: number): void {
    this.totals.set(responseCode, (this.totals.get(responseCode) ?? 0) + 1);
  }

  /** The time from the first failure of the streak to its last; 0 while sends succeed. */
  get failingMs(): number {
    return this.streak === undefined ? 0 : this.streak.lastMs - this.streak.firstMs;
  }

  sample(nowMs: number): void {
    const before = this.totals;
    this.totals = this.readTotals();
    const countOf = (code: number): number => (this.totals.get(code) ?? 0) - (before.get(code) ?? 0);
    const succeeded = countOf(ResponseCode.SUCCESS);
    // A broker that still stores messages, or enforces a quota, applies flow control. The limits report that.
    const isFlowControl = (name: string): boolean => name === 'SYSTEM_BUSY' && (succeeded > 0 || this.isQuotaReached());
    const failures = SERVER_FAILURES.filter((name) => countOf(ResponseCode[name]) > 0 && !isFlowControl(name));
    const failed = failures.reduce((sum, name) => sum + countOf(ResponseCode[name]), 0);
    const [code] = failures;
    const { firstMs = nowMs, lastMs = nowMs, count = 0 } = this.streak ?? {};
    if (code !== undefined && failed >= succeeded) {
      this.streak = { firstMs, lastMs: nowMs, count: count + failed, code };
    } else if (succeeded > 0 || nowMs - lastMs > FORGET_AFTER_MS) {
      this.streak = undefined;
    }
  }

  private readTotals(): Map<number, number> {
    const totals = new Map<number, number>();
    for (const { requestCode, responseCode, responses } of this.counts.entries()) {
      if (SEND_CODES.has(requestCode)) totals.set(responseCode, (totals.get(responseCode) ?? 0) + responses.count);
    }
    return totals;
  }
}
