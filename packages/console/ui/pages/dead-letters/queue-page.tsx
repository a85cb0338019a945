import { Download } from 'lucide-react';
import { urlOf, useApi } from '../../api';
import { useActionColumn } from '../../components/action-column';
import { Card, Page } from '../../components/page';
import { Empty, Loaded } from '../../components/states';
import { formatNumber } from '../../format';
import { t } from '../../i18n';
import { MessageTable, type MessageRow } from '../messages/message-table';
import { LetterActions, ListActions } from './letter-actions';
import { SelectionForm, useSelection } from './selection-form';

/** A letter gets a new position when another one is handled, which must not close its dialog. */
function keysOf(rows: readonly MessageRow[]): Map<MessageRow, string> {
  const keys = new Map<MessageRow, string>();
  const counts = new Map<string, number>();
  for (const row of rows) {
    const key = `${row.storeTimestamp} ${row.messageId}`;
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    keys.set(row, `${key} ${count}`);
  }
  return keys;
}

export function DeadLettersPage({ group }: { group: string }) {
  const selection = useSelection();
  const isSelective = Object.values(selection).some((value) => value !== undefined);
  // A selection reads the whole queue.
  const query = useApi('deadLetters', { group, ...selection }, { everyMs: isSelective ? false : 5000 });
  const { items = [], total = 0 } = query.data ?? {};
  const keys = keysOf(items);
  const rowActions = useActionColumn<MessageRow>((row) => <LetterActions group={group} row={row} look="icon" />);
  const actions = total > 0 && (
    <>
      <a className="button" href={urlOf('exportDeadLetters', { group, ...selection })} download>
        <Download />
        {t('Export')}
      </a>
      <ListActions group={group} rows={items} />
    </>
  );
  const note = total > 0 && t('{from}–{to} of {total}', { from: 1, to: items.length, total: formatNumber(total) });
  return (
    <Page title={group} parent={{ label: t('Dead letters'), href: '/dead-letters' }} actions={actions}>
      <SelectionForm key={JSON.stringify(selection)} />
      <Card title={t('Waiting')} note={note}>
        <Loaded query={query}>
          {() => (
            <MessageTable
              rows={items}
              rowKey={(row) => keys.get(row) ?? ''}
              empty={
                <Empty title={t('No dead letters')} hint={isSelective ? t('Nothing matches the search.') : undefined} />
              }
              extra={[
                {
                  header: t('Last error'),
                  cell: ({ failureReason }) => (
                    <span className="clipped" title={failureReason}>
                      {failureReason ?? '–'}
                    </span>
                  ),
                },
              ]}
              actions={rowActions}
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
