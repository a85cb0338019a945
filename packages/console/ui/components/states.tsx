import type { UseQueryResult } from '@tanstack/react-query';
import { CircleAlert, CircleCheck, Inbox, Info, TriangleAlert } from 'lucide-react';
import { useContext, type ReactNode } from 'react';
import { ApiError } from '../api';
import { formatClock } from '../format';
import { messageOf, t, type Text } from '../i18n';
import { useIsOld } from '../use-is-old';
import type { Tone } from './page';
import { IsPartial } from './partial';

const ICONS = { neutral: Info, accent: Info, good: CircleCheck, warning: TriangleAlert, bad: CircleAlert };

export function Notice({ tone, title, children }: { tone: Tone; title: string; children?: ReactNode }) {
  const Icon = ICONS[tone];
  return (
    <div className={`notice ${tone}`}>
      <Icon />
      <div>
        <strong>{title}</strong>
        {children}
      </div>
    </div>
  );
}

const ERROR_TITLES: Partial<Record<ApiError['code'], Text>> = {
  OFFLINE: 'The console does not respond',
  DENIED: 'Permission denied',
  READ_ONLY: 'Permission denied',
  NOT_FOUND: 'Not found',
  LOGIN_FAILED: 'Login failed',
  CLUSTER_REQUIRED: 'Choose a cluster',
  TOO_MANY_REQUESTS: 'Too many attempts',
  BAD_REQUEST: 'Check the input',
  CONFLICT: 'Nothing was changed',
  HIDES_MESSAGES: 'The change would hide messages',
  CLUSTER_ERROR: 'The cluster could not serve the request',
};

export function ErrorNotice({ error, title: given, retry }: { error: Error; title?: Text; retry?: () => void }) {
  const title = given ?? ((error instanceof ApiError && ERROR_TITLES[error.code]) || 'The request failed');
  return (
    <div role="alert">
      <Notice tone="bad" title={t(title)}>
        <p>{error instanceof ApiError ? messageOf(error) : error.message}</p>
        {retry && (
          <button type="button" onClick={retry}>
            {t('Try again')}
          </button>
        )}
      </Notice>
    </div>
  );
}

/** Marks everything after it as old, by the style sheet, if `query` is. */
export function OldData({ query, cause }: { query: UseQueryResult; cause?: Text }) {
  if (!useIsOld(query)) return null;
  return (
    <div className="old" role="status">
      <Notice tone="warning" title={t('Old data, from {time}', { time: formatClock(query.dataUpdatedAt) })}>
        {cause && <p>{t(cause)}</p>}
      </Notice>
    </div>
  );
}

function Loading() {
  return (
    <div className="loading" role="status" aria-label={t('Loading')}>
      <span />
      <span />
      <span />
    </div>
  );
}

export function Empty({ title, hint }: { title: string; hint?: string | undefined }) {
  const isPartial = useContext(IsPartial);
  return (
    <div className="empty">
      <Inbox />
      <strong>{isPartial ? t('Nothing in the replica groups that responded') : title}</strong>
      {hint && !isPartial && <p>{hint}</p>}
    </div>
  );
}

/**
 * Shows the loading, error and partial states of a query. If a refresh fails, the last result stays, marked as old.
 */
export function Loaded<T extends object>({
  query,
  children,
}: {
  query: UseQueryResult<T>;
  children: (data: T) => ReactNode;
}) {
  const { data, error, refetch } = query;
  const { unreachable = [] } = (data ?? {}) as { unreachable?: readonly string[] };
  const isGone = error instanceof ApiError && (error.code === 'NOT_FOUND' || error.code === 'DENIED');
  return (
    <>
      {error && <ErrorNotice error={error} retry={() => void refetch()} />}
      {!isGone && <OldData query={query} />}
      {unreachable.length > 0 && (
        <Notice tone="warning" title={t('No complete result from {names}', { names: unreachable.join(', ') })}>
          <p>{t('Its data may be missing here: it does not respond, has no master, or has no read permission.')}</p>
        </Notice>
      )}
      {data === undefined
        ? !error && <Loading />
        : !isGone && <IsPartial value={unreachable.length > 0}>{children(data)}</IsPartial>}
    </>
  );
}
