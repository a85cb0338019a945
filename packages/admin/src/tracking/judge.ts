import { because, type Whereabouts } from './whereabouts';

/** How far a group has come with one stored message. `passed`: only its offset says so. */
export type Progress = 'queued' | 'fetched' | 'in-flight' | 'acknowledged' | 'passed' | 'skipped' | 'no-ack';

/** What the online members say about a message. */
export interface Audience {
  readonly isOnline: boolean;
  readonly isBroadcast: boolean;
  /** Their distinct filters for the topic. */
  readonly filters: readonly { readonly expression: string; readonly accepts: boolean }[];
}

/** The state of a message of which the group has no retry and no dead letter. */
export function judgeOriginal(progress: Progress, { isOnline, isBroadcast, filters }: Audience): Whereabouts {
  // A checkpoint proves a delivery, whatever the filters are now.
  if (progress === 'in-flight' || progress === 'acknowledged') return because(progress);
  const detail = filters.map(({ expression }) => expression).join('; ');
  if (filters.length > 0 && filters.every(({ accepts }) => !accepts)) return because('filter', { detail });
  if (isBroadcast) return because('broadcast');
  if (progress === 'queued' || progress === 'fetched') return because(isOnline ? progress : 'offline');
  if (progress === 'skipped' || progress === 'no-ack') return because(progress);
  if (filters.length === 0) return because('no-filter');
  return filters.every(({ accepts }) => accepts) ? because('committed') : because('filters-differ', { detail });
}

/** The state of a message whose latest copy is in a retry topic. */
export function judgeRetry(progress: Progress, attempt: number): Whereabouts {
  if (progress === 'skipped' || progress === 'no-ack') return because(progress, { attempt });
  const isDone = progress === 'acknowledged' || progress === 'passed';
  return because(isDone ? 'retry-consumed' : 'retry-waiting', { attempt });
}
