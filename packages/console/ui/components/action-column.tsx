import { useSession } from '../api';
import type { Column } from './table';
import { t } from '../i18n';

/** The column of a row's actions, unless the console is read-only. */
export function useActionColumn<Row>(cell: Column<Row>['cell']): Column<Row>[] {
  return useSession().data?.readOnly
    ? []
    : [{ header: t('Manage'), className: 'end pinned', cell: (row) => <span>{cell(row)}</span> }];
}
