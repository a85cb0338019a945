import type { PartialList } from '@batonmq/admin/internals';
import * as v from 'valibot';
import { count, name } from './endpoint';

const PAGE_SIZE = 25;

/** One page of a list. `total` counts the items that match the search. */
export interface Page<T> extends PartialList<T> {
  /** Starts at 0. */
  readonly page: number;
  readonly pageSize: number;
  readonly total: number;
}

export const pageInput = {
  search: v.optional(v.pipe(v.string(), v.maxLength(255)), ''),
  page: v.optional(count, 0),
  descending: v.optional(v.boolean(), false),
};

/** The names on one page. */
export const pageNames = v.strictObject({ names: v.pipe(v.array(name), v.maxLength(PAGE_SIZE)) });

/** @param list sorted by name, which also orders items with equal values of `sort`. Missing values come last. */
export function pageOf<T extends { readonly name: string }>(
  list: PartialList<T>,
  { search, page, sort, descending }: { search: string; page: number; sort: keyof T; descending: boolean },
): Page<T> {
  const wanted = search.trim().toLowerCase();
  const sign = descending ? -1 : 1;
  const compare = (a: T[keyof T], b: T[keyof T]): number => {
    if (a === b) return 0;
    if (a === undefined) return 1;
    if (b === undefined) return -1;
    return (a as number | string) < (b as number | string) ? -sign : sign;
  };
  const matching = list.items
    .filter((item) => item.name.toLowerCase().includes(wanted))
    .sort((a, b) => compare(a[sort], b[sort]));
  const shown = Math.min(page, Math.max(0, Math.ceil(matching.length / PAGE_SIZE) - 1));
  const items = matching.slice(shown * PAGE_SIZE, (shown + 1) * PAGE_SIZE);
  return { items, unreachable: list.unreachable, page: shown, pageSize: PAGE_SIZE, total: matching.length };
}
