/**
 * The one rule for which messages of a queue are needed, and by whom (docs/decisions/0044). Cleaning, elections,
 * `isDrained` and the removal of queues all apply it. Offsets here are queue offsets.
 */

/** A group, or one member of a broadcasting group, with its position in a queue. */
export interface Reader {
  readonly kind: 'group' | 'lite-group' | 'member';
  readonly group: string;
  /** The first message that it has not received. */
  readonly offset: number;
  /** The first message that it may not have finished, if that is an earlier one. */
  readonly unfinishedFrom?: number | undefined;
  /** A broadcasting member that is not connected. It may never return. */
  readonly isAbsent?: boolean | undefined;
  /** An operator has given up its messages below this offset. */
  readonly givenUpBelow: number;
}

/** Messages that wait without a reader: dead letters for an operator, and others for the topic's first group. */
export interface Waiting {
  readonly kind: 'topic' | 'dead-letters';
  /** The group whose dead letters they are; otherwise empty. */
  readonly group: string;
  /** The messages before it were handled or given up. */
  readonly offset: number;
}

export interface QueueFacts {
  /** The queue has the messages from `first` up to, but not including, `end`. */
  readonly first: number;
  readonly end: number;
  readonly readers: readonly Reader[];
  /** Undefined if the queue has only copies or the broker's own records. */
  readonly waiting: Waiting | undefined;
  /** It has traces or the like, which are worth no outage. */
  readonly isDiagnostic: boolean;
}

/** A reader needs the messages from `from` up to, but not including, `to`. */
export interface Need {
  readonly kind: Reader['kind'] | Waiting['kind'];
  readonly group: string;
  readonly from: number;
  readonly to: number;
  /** Owed messages are worth rejecting sends for. The others are kept only until then. */
  readonly isOwed: boolean;
  /** The reader has received these messages, but may not have finished them. */
  readonly isReceived: boolean;
}

/** @returns the lowest offset first. A queue that nobody needs has none */
export function needsOf({ first, end, readers, waiting, isDiagnostic }: QueueFacts): Need[] {
  const needs: Need[] = [];
  const add = (need: Need): void => {
    const from = Math.max(need.from, first);
    const to = Math.min(need.to, end);
    if (from < to) needs.push({ ...need, from, to, isOwed: need.isOwed && !isDiagnostic });
  };

  for (const { kind, group, offset, unfinishedFrom = offset, isAbsent = false, givenUpBelow } of readers) {
    add({ kind, group, from: Math.max(offset, givenUpBelow), to: end, isOwed: !isAbsent, isReceived: false });
    // What a member has fetched ahead is mostly an estimate, which must not stop sends.
    const isOwed = kind !== 'member';
    add({ kind, group, from: Math.max(unfinishedFrom, givenUpBelow), to: offset, isOwed, isReceived: true });
  }

  // A group that reads dead letters does not handle them for the operator, who still sees them listed.
  if (waiting !== undefined && (waiting.kind === 'dead-letters' || readers.length === 0)) {
    add({ kind: waiting.kind, group: waiting.group, from: waiting.offset, to: end, isOwed: true, isReceived: false });
  }
  return needs.sort((a, b) => a.from - b.from);
}
