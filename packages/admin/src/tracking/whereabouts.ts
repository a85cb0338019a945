/**
 * Where a message is, for one consumer group. `passed`: only the group's offset shows that it is done with the message.
 * `cancelled`: it will never enter its topic.
 */
export type MessageState =
  | 'not-due'
  | 'waiting'
  | 'consumed'
  | 'passed'
  | 'filtered'
  | 'retried'
  | 'dead-lettered'
  | 'cancelled'
  | 'unknown';

/** Each reason, with the state that follows from it and its explanation. */
const REASONS = {
  delayed: ['not-due', 'The broker holds it until it is due.'],
  recalled: ['cancelled', 'The producer has recalled it.'],
  abandoned: ['cancelled', 'The producer never decided its transaction, and the broker has stopped asking.'],
  undecided: ['waiting', 'Its transaction is open: the broker has recorded no commit or rollback yet.'],
  'rolled-back': ['cancelled', 'Its transaction was rolled back.'],
  uncommitted: ['unknown', 'Its transaction is not committed: it is still open, or was rolled back.'],
  overdue: ['unknown', 'It is due, but not in its topic: the broker is behind, or has dropped it.'],
  queued: ['waiting', 'The group has not committed or acknowledged it yet.'],
  offline: ['waiting', 'The group has not committed it, and no member is registered.'],
  fetched: [
    'waiting',
    'Fetched, but not committed. A handler may be working on it or on an earlier message, or retrying in order.',
  ],
  'in-flight': ['waiting', 'Delivered, but not acknowledged. It is retried when its invisible time ends.'],
  committed: [
    'passed',
    'The group has committed a later offset. It got the message if its filter was the same as now.',
  ],
  acknowledged: ['consumed', 'A member has acknowledged it.'],
  'retry-consumed': ['consumed', 'The group has consumed its last retry.'],
  filter: ['filtered', 'The current filter of the group rejects it.'],
  'retry-scheduled': ['retried', 'An attempt has failed, and the next one is scheduled.'],
  'retry-waiting': ['retried', 'An attempt has failed, and the retry is not consumed yet.'],
  'dead-letter': [
    'dead-lettered',
    'It was moved to the dead-letter queue of the group. An offset reset may have delivered it again since.',
  ],
  broadcast: ['unknown', 'The group broadcasts, so each member keeps its own offsets.'],
  'no-filter': ['unknown', 'Consumed or filtered out: the group has passed it, and no online member reports a filter.'],
  'filters-differ': [
    'unknown',
    'The group has passed it, but only some of its members accept it: their filters differ.',
  ],
  'dead-letter-handled': ['dead-lettered', 'It was a dead letter, and has been discarded or published to a topic.'],
  'retries-hidden': [
    'passed',
    'The offset has passed it, and it is no dead letter. This user may not see whether a retry is scheduled.',
  ],
  skipped: ['unknown', 'It may have been skipped: the group has started after it, or was reset to a later offset.'],
  'start-unknown': [
    'unknown',
    'Consumed, unless the group first started after it. That was forgotten in a restart or failover of the master.',
  ],
  'dead-letters-deleted': ['unknown', 'Consumed or dead-lettered: the dead-letter queue has been deleted since.'],
  'no-ack': ['unknown', 'The group has passed it, but the broker cannot tell whether a pop of it was acknowledged.'],
  'no-checkpoint': [
    'unknown',
    'The group has passed it, but no delivery is recorded. An earlier filter may have rejected it.',
  ],
  'no-index': ['unknown', 'The key index cannot tell whether there is a later copy of it, such as a retry.'],
  'other-offsets': ['unknown', 'Lite topics and static topics have offsets of their own, which are not examined.'],
  unreachable: ['unknown', 'A replica group of the topic has no master that responds.'],
  failed: ['unknown', 'A request has failed or was denied.'],
} as const satisfies Record<string, readonly [MessageState, string]>;

export type Reason = keyof typeof REASONS;

/** A message's state, and the evidence for it. */
export interface Whereabouts {
  readonly state: MessageState;
  readonly reason: Reason;
  /** The reason as an English sentence. */
  readonly explanation: (typeof REASONS)[Reason][1];
  /** When it, or its next retry, is delivered, in epoch ms. */
  readonly dueMs?: number | undefined;
  /** The number of the attempt that its latest retry is, from 2. */
  readonly attempt?: number | undefined;
  /** The filter expression, the handler's last error, or the error of the request. */
  readonly detail?: string | undefined;
}

/** The answer to "where is my message?" */
export interface MessageTrack {
  /** Set while the message is not in its topic. It then applies to every group. */
  readonly held: Whereabouts | undefined;
  /** The groups that subscribe to the topic or have offsets in it, by name; at most 200. */
  readonly groups: readonly (Whereabouts & { readonly group: string })[];
  readonly groupCount: number;
  /** The replica groups of the topic that could not be asked. */
  readonly unreachable: readonly string[];
}

export function because(reason: Reason, more: Pick<Whereabouts, 'dueMs' | 'attempt' | 'detail'> = {}): Whereabouts {
  const [state, explanation] = REASONS[reason];
  return { state, reason, explanation, ...more };
}
