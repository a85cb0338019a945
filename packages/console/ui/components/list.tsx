import { Search } from 'lucide-react';
import { useState } from 'react';
import { oneOf, useUrlState } from '../links';
import type { Paging } from './table';

/** Search, order and page of a list that the server pages, kept in the URL. */
export function useList<const Sort extends string>(sorts: readonly [Sort, ...Sort[]], firstIsDescending = false) {
  const [state, setState] = useUrlState();
  const sort = oneOf(sorts, state['sort']);
  const descending = state['order'] === undefined ? firstIsDescending : state['order'] === 'desc';
  const page = /^[1-9]\d{0,8}$/.test(state['page'] ?? '') ? Number(state['page']) - 1 : 0;
  return {
    input: { search: state['search'] ?? '', page, descending },
    sort,
    state,
    filter: (changes: Record<string, string | undefined>) => setState({ ...changes, page: undefined }),
    pagingOf: ({ page, pageSize, total }: Pick<Paging, 'page' | 'pageSize' | 'total'>): Paging => ({
      page,
      pageSize,
      total,
      sorting: { id: sort, desc: descending },
      onPage: (next) => setState({ page: next + 1 }),
      onSort: ({ id, desc }) => setState({ sort: id, order: desc ? 'desc' : 'asc', page: undefined }),
    }),
  };
}

/** The `/` key focuses it. */
export function SearchBox({
  label,
  value,
  onChange,
}: {
  label: string;
  value: string;
  onChange: (value: string) => void;
}) {
  // While it has the focus, the text is its own: the URL would interrupt an input method.
  const [typed, setTyped] = useState<string>();
  return (
    <div className="search">
      <Search />
      <input
        type="search"
        data-search
        aria-label={label}
        placeholder={label}
        maxLength={255}
        value={typed ?? value}
        onChange={({ target }) => {
          setTyped(target.value);
          return onChange(target.value);
        }}
        onBlur={() => setTyped(undefined)}
      />
      <kbd aria-hidden>/</kbd>
    </div>
  );
}

/** A value that a second query adds to a row. */
export const byName = <T extends { name: string }>(list: { items: T[] } | undefined, name: string): T | undefined =>
  list?.items.find((one) => one.name === name);
