import { errorFields, type Host } from '@batonmq/host';

/** A broken hook fails for every message. */
const LOG_INTERVAL_MS = 10_000;

interface Named {
  readonly name: string;
}

/** Keeps the errors of users' hooks from reaching the broker, and logs them at a limited rate. */
export class HookFailures {
  private readonly failures = new Map<Named, { count: number; nextLogMs: number }>();

  constructor(private readonly host: Pick<Host, 'clock' | 'log'>) {}

  /** Runs a call whose result does not matter. */
  guard(hook: Named, call: () => unknown): void {
    try {
      this.watch(hook, call());
    } catch (error) {
      this.report(hook, error);
    }
  }

  /** Handles the promise of an `async` hook, whose unhandled rejection would end the process. */
  watch(hook: Named, result: unknown): void {
    if (result !== undefined) Promise.resolve(result).catch((error: unknown) => this.report(hook, error));
  }

  report(hook: Named, error: unknown): void {
    const nowMs = this.host.clock.monotonicMs();
    const failures = this.failures.getOrInsert(hook, { count: 0, nextLogMs: nowMs });
    failures.count += 1;
    if (nowMs < failures.nextLogMs) return;
    failures.nextLogMs = nowMs + LOG_INTERVAL_MS;
    this.host.log.error({ hook: hook.name, failures: failures.count, ...errorFields(error) }, 'a hook failed');
  }
}
