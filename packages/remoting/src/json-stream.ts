import type { Timers } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';

/** An object to serialize. A function member is a lazy table: it returns `[key, value]` rows. */
export type JsonContent = Readonly<Record<string, unknown>>;
export type Rows = () => Iterable<readonly [key: string, value: unknown]>;

/** Characters serialized per event-loop tick; about 1 ms. */
const CHARS_PER_TICK = 48 * 1024;
/** Fixed overhead of a fragment, in characters. */
const FRAGMENT_COST = 32;

/** Serializes `content` lazily as JSON fragments. Not a snapshot: each row is read when it is reached. */
export function* jsonFragments(content: JsonContent): IterableIterator<string> {
  let before = '{';
  for (const [member, value] of Object.entries(content)) {
    yield `${before}${JSON.stringify(member)}:`;
    before = ',';
    if (typeof value !== 'function') {
      yield JSON.stringify(value);
      continue;
    }
    let beforeRow = '{';
    for (const [key, row] of (value as Rows)()) {
      yield `${beforeRow}${JSON.stringify(key)}:${JSON.stringify(row)}`;
      beforeRow = ',';
    }
    yield beforeRow === '{' ? '{}' : '}';
  }
  yield before === '{' ? '{}' : '}';
}

/** Joins fragments into UTF-8 chunks of about 48 KiB, one per event-loop tick. */
export async function* chunksPerTick(
  fragments: Iterable<string>,
  timers: Pick<Timers, 'after'>,
): AsyncIterableIterator<Buffer> {
  let gathered: string[] = [];
  let work = 0;
  for (const fragment of fragments) {
    gathered.push(fragment);
    work += fragment.length + FRAGMENT_COST;
    if (work < CHARS_PER_TICK) continue;
    yield Buffer.from(gathered.join(''), 'utf8');
    gathered = [];
    work = 0;
    await sleep(timers, 0);
  }
  yield Buffer.from(gathered.join(''), 'utf8');
}

/** Builds a large response body without blocking the event loop. */
export function bodyOfFragments(fragments: Iterable<string>, timers: Pick<Timers, 'after'>): Promise<Buffer[]> {
  return Array.fromAsync(chunksPerTick(fragments, timers));
}
