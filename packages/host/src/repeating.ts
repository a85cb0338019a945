import { errorFields } from './errors';
import type { Cancel, Logger, Timers } from './host';

/** Implements `Timers.every` on top of `Timers.after`, with a fixed delay between runs. For Host implementations. */
export function repeating(after: Timers['after'], log: Logger): Timers['every'] {
  return (periodMs, task, firstMs = periodMs) => {
    let cancelled = false;
    let cancel: Cancel = () => {};
    const run = (): void => {
      try {
        task();
      } catch (error) {
        log.error({ ...errorFields(error) }, 'periodic task failed; retrying at the next interval');
      }
      if (!cancelled) cancel = after(periodMs, run);
    };
    cancel = after(firstMs, run);
    return () => {
      cancelled = true;
      cancel();
    };
  };
}
