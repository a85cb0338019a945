import type { MessageFilter } from './get-result';

/** In the unit of `MessageFilter.work`. */
export const MAX_FILTER_WORK = 2_000_000;

/** Returns a test of whether the filter has done enough work for one read since this call. */
export function filterBudget(filter: MessageFilter | undefined): () => boolean {
  const work = filter?.work;
  if (work === undefined) return never;
  const limit = work() + MAX_FILTER_WORK;
  return () => work() >= limit;
}

const never = (): boolean => false;
