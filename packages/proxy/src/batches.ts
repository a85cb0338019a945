import { userOf, type Call } from './call';
import { StatusError } from './errors';

const MAX_ENTRIES = 1024;
/** As many as one receive returns. Each can be a request on a broker connection that all calls of the user share. */
const WINDOW = 32;
/** Each takes about 10 KB while it waits for a broker. Beyond this, or its user's share, a call proceeds one entry at a time. */
const MAX_PARALLEL_ENTRIES = 10_000;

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
  call: Pick<Call, 'nextTurn' | 'parallelEntries' | 'user' | 'credentials'>,
  entries: readonly T[],
  map: (entry: T) => Promise<R>,
  window = WINDOW,
): Promise<R[]> {
  const results: R[] = [];
  const user = userOf(call);
  for (let at = 0; at < entries.length; at = results.length) {
    if (entries.length > 1) await call.nextTurn?.();
    const wanted = Math.min(window, entries.length - at) - 1;
    const extra = call.parallelEntries?.allows(user, MAX_PARALLEL_ENTRIES, wanted) === false ? 0 : wanted;
    call.parallelEntries?.add(user, extra);
    try {
      results.push(...(await Promise.all(entries.slice(at, at + 1 + extra).map(map))));
    } finally {
      call.parallelEntries?.add(user, -extra);
    }
  }
  return results;
}

/** Like `mapInTurns`, for work that the response does not wait for. It counts as a call of its user until it ends. */
export async function mapInBackground<T>(
  call: Call,
  entries: readonly T[],
  map: (entry: T) => Promise<unknown>,
): Promise<void> {
  if (entries.length === 0) return;
  call.running?.add(userOf(call), 1);
  try {
    await mapInTurns(call, entries, map);
  } finally {
    call.running?.add(userOf(call), -1);
  }
}
