import { because, type Whereabouts } from './whereabouts';

/** The reasons for which an offset that has passed a message does not show that it was consumed. */
const DOUBTS = ['skipped', 'start-unknown', 'no-ack', 'no-checkpoint', 'dead-letters-deleted'] as const;
type Doubt = (typeof DOUBTS)[number];

/** How far a group has come with one stored message. `passed`: only its offset says so. */
export type Progress = 'queued' | 'fetched' | 'in-flight' | 'acknowledged' | 'passed' | Doubt;

const isDoubt = (progress: Progress): progress is Doubt => DOUBTS.some((doubt) => doubt === progress);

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
  // Unknown or differing filters explain a missing checkpoint, so they are reported first.
  if (isDoubt(progress) && progress !== 'no-checkpoint') return because(progress);
  if (filters.length === 0) return because('no-filter');
  if (filters.some(({ accepts }) => !accepts)) return because('filters-differ', { detail });
  return because(progress === 'passed' ? 'committed' : progress);
}

/** The state of a message whose latest copy is in a retry topic. */
export function judgeRetry(progress: Progress, attempt: number): Whereabouts {
  if (isDoubt(progress)) return because(progress, { attempt });
  const isDone = progress === 'acknowledged' || progress === 'passed';
  return because(isDone ? 'retry-consumed' : 'retry-waiting', { attempt });
}
