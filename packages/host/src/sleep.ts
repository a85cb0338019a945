import type { Timers } from './host';

/**
 * Resolves after `delayMs`, and does not keep the process alive. With the timers of a `Scope`, it never settles if the
 * scope ends first; `Scope.sleep` rejects instead.
 */
export const sleep = (timers: Pick<Timers, 'after'>, delayMs: number): Promise<void> =>
  new Promise((resolve) => void timers.after(delayMs, resolve));
