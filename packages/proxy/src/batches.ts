import type { Call } from './call';
import { StatusError } from './errors';

const MAX_ENTRIES = 1024;
/** As many as one receive returns. Each can be a request on a broker connection that all calls of the user share. */
const WINDOW = 32;

/** @throws StatusError BAD_REQUEST */
export function checkBatchSize(entries: readonly unknown[], what: string): void {
  if (entries.length <= MAX_ENTRIES) return;
  throw new StatusError('BAD_REQUEST', `the request has ${entries.length} ${what}, at most ${MAX_ENTRIES}`, {
    hint: 'split it',
  });
}

/**
 * Maps `window` entries at a time, each window in a turn of the caller. The one before may have been ended by a timer or a
 * shared lookup, whose time is charged to nobody.
 */
export async function mapInTurns<T, R>(
  call: Pick<Call, 'nextTurn'>,
  entries: readonly T[],
  map: (entry: T) => Promise<R>,
  window = WINDOW,
): Promise<R[]> {
  const results: R[] = [];
  for (let at = 0; at < entries.length; at += window) {
    if (entries.length > 1) await call.nextTurn?.();
    results.push(...(await Promise.all(entries.slice(at, at + window).map(map))));
  }
  return results;
}
