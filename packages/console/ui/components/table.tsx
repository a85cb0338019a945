import {
  createPaginatedRowModel,
  createSortedRowModel,
  rowPaginationFeature,
  rowSortingFeature,
  sortFn_alphanumeric,
  sortFn_text,
  tableFeatures,
  useTable,
  type ColumnDef,
  type ColumnSort,
} from '@tanstack/react-table';
import { ArrowDown, ArrowUp, ChevronLeft, ChevronRight, ChevronsUpDown } from 'lucide-react';
import { useLayoutEffect, type ReactNode } from 'react';
import { formatNumber } from '../format';
import { t } from '../i18n';

export interface Column<Row> {
  readonly header: string;
  readonly cell: (row: Row) => ReactNode;
  /** Makes the column sortable by this field. */
  readonly sort?: keyof Row & string;
  readonly className?: 'number' | 'mono' | 'wide' | 'wide mono' | 'end' | 'end pinned' | 'name' | 'prose';
  /** Hidden on a phone, so that the other columns fit. */
  readonly isSecondary?: boolean;
}

/** For rows that the server sorts and pages. */
export interface Paging {
  readonly page: number;
  readonly pageSize: number;
  readonly total: number;
  readonly sorting: ColumnSort;
  onPage(page: number): void;
  onSort(sorting: ColumnSort): void;
}

interface TableProps<Row> {
  readonly label: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  readonly rowKey: (row: Row) => string;
  readonly empty?: ReactNode;
  /** Default: the table sorts and pages its rows. */
  readonly paging?: Paging;
  /** On a phone, shows each row as a block of labelled lines, for columns that cannot be left out. */
  readonly isStacked?: boolean;
}

const PAGE_SIZE = 50;
const SORT_STATES = { asc: ['ascending', ArrowUp], desc: ['descending', ArrowDown] } as const;
const FEATURES = tableFeatures({
  rowSortingFeature,
  rowPaginationFeature,
  sortedRowModel: createSortedRowModel(),
  paginatedRowModel: createPaginatedRowModel(),
  sortFns: { alphanumeric: sortFn_alphanumeric, text: sortFn_text },
});

export function Table<Row extends object>({ label, rows, columns, rowKey, empty, paging, isStacked }: TableProps<Row>) {
  const table = useTable({
    features: FEATURES,
    data: rows,
    columns: columns.map(({ sort }, at): ColumnDef<typeof FEATURES, Row> =>
      sort ? { accessorKey: sort } : { id: String(at) },
    ),
    getRowId: rowKey,
    initialState: { pagination: { pageIndex: 0, pageSize: PAGE_SIZE } },
    autoResetPageIndex: false,
    ...(paging && { manualSorting: true, manualPagination: true, state: { sorting: [paging.sorting] } }),
    enableSortingRemoval: false,
  });
  const { pageIndex } = table.state.pagination;
  const lastPage = Math.max(0, Math.ceil(rows.length / PAGE_SIZE) - 1);
  // A search or a deletion can remove the page that is shown.
  useLayoutEffect(() => {
    if (pageIndex > lastPage) table.setPageIndex(lastPage);
  });
  if (rows.length === 0) return empty;
  const position = paging ?? { page: pageIndex, pageSize: PAGE_SIZE, total: rows.length, onPage: table.setPageIndex };

  const headers = table.getAllColumns().map((column, at) => {
    const { header, className, isSecondary } = columns[at] as Column<Row>;
    const order = column.getIsSorted();
    const [state, Icon] = order ? SORT_STATES[order] : ([undefined, ChevronsUpDown] as const);
    const desc = column.getCanSort() && column.getNextSortingOrder() === 'desc';
    const sort = (): void => (paging ? paging.onSort({ id: column.id, desc }) : column.toggleSorting(desc));
    return (
      <th key={column.id} scope="col" className={className} data-secondary={isSecondary} aria-sort={state}>
        {column.getCanSort() ? (
          <button type="button" onClick={sort}>
            {header}
            <Icon />
          </button>
        ) : (
          header
        )}
      </th>
    );
  });
  return (
    <>
      <div className={isStacked ? 'table stacked' : 'table'} tabIndex={0} role="group" aria-label={label}>
        <table aria-label={label}>
          <thead>
            <tr>{headers}</tr>
          </thead>
          <tbody>
            {table.getRowModel().rows.map(({ id, original }) => (
              <tr key={id}>
                {columns.map(({ header, cell, className, isSecondary }, at) => (
                  <td key={at} className={className} data-label={header} data-secondary={isSecondary}>
                    {cell(original)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {(position.total > position.pageSize || position.page > 0) && <Pager {...position} />}
    </>
  );
}

function Pager({ page, pageSize, total, onPage }: Omit<Paging, 'sorting' | 'onSort'>) {
  const end = Math.min(total, (page + 1) * pageSize);
  const range = { from: formatNumber(page * pageSize + 1), to: formatNumber(end), total: formatNumber(total) };
  return (
    <div className="pager">
      <span>{t('{from}–{to} of {total}', range)}</span>
      <button type="button" aria-label={t('Previous page')} disabled={page === 0} onClick={() => onPage(page - 1)}>
        <ChevronLeft />
      </button>
      <button type="button" aria-label={t('Next page')} disabled={end >= total} onClick={() => onPage(page + 1)}>
        <ChevronRight />
      </button>
    </div>
  );
}
