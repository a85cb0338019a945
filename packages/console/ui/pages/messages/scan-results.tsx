import { useEffect, useState } from 'react';
import { read, type InputOf, type OutputOf } from '../../api';
import { Card } from '../../components/page';
import { Empty, ErrorNotice, Notice } from '../../components/states';
import { formatNumber } from '../../format';
import { t } from '../../i18n';
import { MessageTable } from './message-table';

const PAGE_SIZE = 50;

/** The matches of one page. `scanned` and `unreachable` include the earlier pages. */
type ScanPage = OutputOf<'scan'> & { readonly isLast: boolean };
const START: ScanPage = { items: [], scanned: 0, progress: 0, next: undefined, unreachable: [], isLast: false };

/** Requests steps until the page is full. Cancelling or leaving aborts the request, which stops the server's work. */
export function ScanResults({ filter }: { filter: Omit<InputOf<'scan'>, 'max' | 'cursor'> }) {
  const [page, setPage] = useState(START);
  // Only the start of each earlier page is kept, and going back reads that page again.
  const [starts, setStarts] = useState([START]);
  const [isCancelled, setCancelled] = useState(false);
  const [error, setError] = useState<Error>();
  const isUnfinished = !page.isLast && page.items.length < PAGE_SIZE;
  const isRunning = isUnfinished && !isCancelled && error === undefined;

  useEffect(() => {
    if (!isRunning) return undefined;
    const request = new AbortController();
    read('scan', { ...filter, max: PAGE_SIZE - page.items.length, cursor: page.next }, request.signal).then(
      (step) => {
        if (request.signal.aborted) return;
        setPage({
          ...step,
          items: [...page.items, ...step.items],
          scanned: page.scanned + step.scanned,
          unreachable: [...new Set([...page.unreachable, ...step.unreachable])],
          isLast: step.next === undefined,
        });
      },
      (failure: Error) => request.signal.aborted || setError(failure),
    );
    return () => request.abort();
  }, [page, isRunning]);

  const resume = (): void => {
    setCancelled(false);
    return setError(undefined);
  };
  const turnTo = (next: ScanPage[]): void => {
    setStarts(next);
    setPage(next.at(-1) ?? START);
    return resume();
  };
  const note = (
    <>
      <progress aria-label={t('Search progress')} value={page.progress} />
      {t(
        page.scanned === 1
          ? '{percent} % searched, 1 message examined'
          : '{percent} % searched, {count} messages examined',
        {
          percent: Math.floor(page.progress * 100),
          count: formatNumber(page.scanned),
        },
      )}
    </>
  );
  const toggle = isUnfinished && (
    <button type="button" onClick={isRunning ? () => setCancelled(true) : resume}>
      {isRunning ? t('Cancel') : t('Continue')}
    </button>
  );
  const empty = page.isLast ? (
    <Empty title={starts.length > 1 ? t('No further messages') : t('No messages')} />
  ) : (
    <Empty title={t('No match so far')} />
  );
  return (
    <Card title={t('Results')} note={note} actions={toggle}>
      {error && <ErrorNotice error={error} />}
      {page.unreachable.length > 0 && (
        <Notice tone="warning" title={t('No complete result from {names}', { names: page.unreachable.join(', ') })}>
          <p>{t('Its data may be missing here: it does not respond, has no master, or has no read permission.')}</p>
        </Notice>
      )}
      <MessageTable key={starts.length} rows={page.items} empty={empty} />
      <div className="pager">
        <span>{t('Page {number}', { number: starts.length })}</span>
        <button type="button" disabled={starts.length === 1} onClick={() => turnTo(starts.slice(0, -1))}>
          {t('Previous results')}
        </button>
        <button
          type="button"
          disabled={isUnfinished || page.isLast}
          onClick={() => turnTo([...starts, { ...page, items: [] }])}
        >
          {t('Next results')}
        </button>
      </div>
    </Card>
  );
}
