import { errorFields, textOf } from './errors';
import type { Lifecycle, Logger } from './host';

/**
 * Starts components in order. If one fails, stops it and the earlier ones in reverse order and rethrows; errors during
 * that rollback are only logged.
 * @returns an idempotent function that stops all components in reverse order. It continues after a failure and throws
 *   at the end (an AggregateError for several failures).
 * @example
 * const stop = await startAll([store, server]);
 * await stop();
 */
export async function startAll(
  components: readonly Lifecycle[],
  log?: Pick<Logger, 'error'>,
): Promise<() => Promise<void>> {
  const started: Lifecycle[] = [];
  try {
    for (const component of components) {
      started.push(component);
      await component.start();
    }
  } catch (error) {
    for (const failure of await stopAll(started)) {
      log?.error({ ...errorFields(failure) }, 'component failed to stop after a failed start');
    }
    throw error;
  }
  return async () => {
    const failures = await stopAll(started);
    if (failures.length > 1) throw new AggregateError(failures, failures.map(textOf).join('; '));
    if (failures.length === 1) throw failures[0];
  };
}

/** Stops and removes the components in reverse order. @returns the errors thrown */
async function stopAll(started: Lifecycle[]): Promise<unknown[]> {
  const failures: unknown[] = [];
  for (let component = started.pop(); component !== undefined; component = started.pop()) {
    try {
      await component.stop();
    } catch (error) {
      failures.push(error);
    }
  }
  return failures;
}
