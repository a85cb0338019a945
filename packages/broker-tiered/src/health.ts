import { codeOf, textOf, type Host } from '@batonmq/host';

/**
 * A read of other data can succeed while one object stays corrupt, so a failed read is reported for this long. The
 * consumer that waits for that object tries again sooner.
 */
const READ_FAILURE_MS = 60_000;
/** Failures that retrying will not end. */
const NEEDS_OPERATOR: readonly unknown[] = ['TIERED_DENIED', 'TIERED_CORRUPT', 'TIERED_LOCAL_CORRUPT'];

export const ACTIVITIES = ['upload', 'snapshot', 'cleanup', 'read', 'probe'] as const;
export type Activity = (typeof ACTIVITIES)[number];

/** The current failure of each activity. Logs a failure when it begins or its kind changes, not at each retry. */
export class Health {
  private readonly failures = new Map<Activity, { readonly error: unknown; readonly atMs: number }>();

  constructor(private readonly host: Pick<Host, 'clock' | 'log'>) {}

  failed(activity: Activity, error: unknown): void {
    const code = codeOf(error);
    if (code === 'TIERED_STOPPED') return;
    const isNew = !this.isFailing(activity) || codeOf(this.failures.get(activity)?.error) !== code;
    this.failures.set(activity, { error, atMs: this.host.clock.monotonicMs() });
    const level = NEEDS_OPERATOR.includes(code) ? 'error' : 'warn';
    if (isNew) this.host.log[level]({ activity, code, error: textOf(error) }, 'tiered storage failed');
  }

  succeeded(activity: Activity): void {
    if (this.failures.delete(activity)) this.host.log.info({ activity }, 'tiered storage has recovered');
  }

  forget(activity: Activity): void {
    this.failures.delete(activity);
  }

  isFailing(activity: Activity): boolean {
    const failure = this.failures.get(activity);
    if (failure === undefined) return false;
    return activity !== 'read' || this.host.clock.monotonicMs() - failure.atMs < READ_FAILURE_MS;
  }

  /** The first current failure, for operators; empty if there is none. */
  get problem(): string {
    const activity = ACTIVITIES.find((one) => this.isFailing(one));
    return activity === undefined ? '' : `${activity}: ${textOf(this.failures.get(activity)?.error)}`;
  }
}
