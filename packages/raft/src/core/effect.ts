import type { Message } from './message';
import type { Configuration, Entry, NodeId, Snapshot, WriteBatch } from './types';

/**
 * Actions for the shell to perform in order. `after: 'persist'` holds a message until all earlier persist effects are
 * durable, as votes and acks require; `now` sends it immediately.
 */
export type Effect =
  | { readonly kind: 'persist'; readonly batch: WriteBatch }
  | { readonly kind: 'send'; readonly to: NodeId; readonly message: Message; readonly after: 'persist' | 'now' }
  /** Committed; contiguous with what was applied before. */
  | { readonly kind: 'apply'; readonly entries: readonly Entry[] }
  /** Replace the state machine's state with this snapshot. */
  | { readonly kind: 'restore'; readonly snapshot: Snapshot }
  /** Result of `propose`: the index of its first entry, or a rejection. */
  | { readonly kind: 'proposed'; readonly firstIndex: number }
  | { readonly kind: 'rejected'; readonly because: 'not-leader' | 'transferring' }
  /** The read may proceed once the preceding apply effects are done. */
  | { readonly kind: 'read-ready'; readonly id: number }
  | { readonly kind: 'read-failed'; readonly id: number }
  | { readonly kind: 'transfer-ended'; readonly because: 'handed-over' | 'timeout' | 'no-successor' | 'not-leader' }
  /** Result of `change`. It completes when a non-joint configuration at or after `index` is applied. */
  | { readonly kind: 'change-accepted'; readonly index: number }
  | { readonly kind: 'change-rejected'; readonly because: ChangeRejection }
  /** The active configuration changed. */
  | { readonly kind: 'configured'; readonly configuration: Configuration }
  /** A message with an implausible term was dropped: it is forged, or the sender's disk is corrupt. */
  | { readonly kind: 'term-rejected'; readonly from: NodeId; readonly term: number }
  /** A request was dropped, because its sender belongs to the history `id`. */
  | { readonly kind: 'history-rejected'; readonly from: NodeId; readonly id: string }
  /** Role, term, leader or readiness changed. */
  | { readonly kind: 'status' };

/**
 * Why a membership change was rejected:
 * - not-ready: the leader has not yet committed an entry of its own term.
 * - in-progress: the previous change has not finished.
 * - not-caught-up: a new voter is not a learner, is unreachable, or lags too much.
 * - no-voters: no voters would remain.
 * - no-quorum: no majority of the resulting voters is reachable.
 */
export type ChangeRejection =
  | 'not-leader'
  | 'transferring'
  | 'not-ready'
  | 'in-progress'
  | 'not-caught-up'
  | 'no-voters'
  | 'no-quorum';
