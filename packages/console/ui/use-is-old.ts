import type { UseQueryResult } from '@tanstack/react-query';
import { useEffect, useState } from 'react';

/** The server answers from its caches within a second, also while nodes hang. */
const OVERDUE_MS = 5000;

/** Whether a query shows an earlier result, because reading it again has failed or is overdue. */
export function useIsOld({ data, isError, isFetching, dataUpdatedAt }: UseQueryResult): boolean {
  const [overdueAt, setOverdueAt] = useState<number>();
  useEffect(() => {
    if (!isFetching) return undefined;
    const timer = setTimeout(() => setOverdueAt(dataUpdatedAt), OVERDUE_MS);
    return () => clearTimeout(timer);
  }, [isFetching, dataUpdatedAt]);
  return data !== undefined && dataUpdatedAt > 0 && (isError || overdueAt === dataUpdatedAt);
}
