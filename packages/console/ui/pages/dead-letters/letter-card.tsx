import { useApi } from '../../api';
import { Card } from '../../components/page';
import { Loaded, Notice } from '../../components/states';
import { formatTime } from '../../format';
import { t } from '../../i18n';
import { LetterActions } from './letter-actions';

/** On the page of a message in a dead-letter topic: whether it is waiting, and its buttons. */
export function LetterCard({ group, id }: { group: string; id: string }) {
  // A selection reads the whole queue.
  const query = useApi('deadLetters', { group, id }, { everyMs: false });
  return (
    <Loaded query={query}>
      {({ items, unreachable }) =>
        items.length === 0 && unreachable.length === 0 ? (
          <Notice tone="neutral" title={t('This letter is no longer waiting')}>
            <p>{t('It was redriven or discarded.')}</p>
          </Notice>
        ) : (
          items.map((row) => (
            <Card
              key={row.storeTimestamp}
              title={t('Waiting')}
              note={formatTime(row.storeTimestamp)}
              actions={<LetterActions group={group} row={row} />}
            >
              {null}
            </Card>
          ))
        )
      }
    </Loaded>
  );
}
