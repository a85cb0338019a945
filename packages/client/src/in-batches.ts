const BATCH_SIZE = 1000;

/** Splits a list into batches within the brokers' per-request limit (docs/operations/resource-bounds.md). */
export function* inBatches<T>(list: readonly T[]): Generator<readonly T[]> {
  for (let at = 0; at < list.length; at += BATCH_SIZE) yield list.slice(at, at + BATCH_SIZE);
}
