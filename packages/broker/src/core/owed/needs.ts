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

/**
 * Messages that wait without a reader:
 * - `topic`: for the topic's first group
 * - `dead-letters`: for an operator, who still sees them listed when a group has read them
 * - `values`: those of a compacted topic, for every later reader
 * - `discarded`: transactions that stayed undecided for days. Any crashed producer leaves one, so they stop no sends
 */
export interface Waiting {
  readonly kind: 'topic' | 'dead-letters' | 'values' | 'discarded';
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
  /** Its topic keeps all of them, for a `reserve.time` that is longer than the broker's. */
  readonly isRetained?: boolean | undefined;
  /** It has traces or the like, which are worth no outage. */
  readonly isDiagnostic: boolean;
}

/** A reader needs the messages from `from` up to, but not including, `to`. */
export interface Need {
  readonly kind: Reader['kind'] | Waiting['kind'] | 'retention';
  readonly group: string;
  readonly from: number;
  readonly to: number;
  /** Owed messages are worth rejecting sends for. The others are kept only until then. */
  readonly isOwed: boolean;
  /** The reader has received these messages, but may not have finished them. */
  readonly isReceived: boolean;
}

/** @returns the lowest offset first. A queue that nobody needs has none */
export function needsOf({ first, end, readers, waiting, isRetained, isDiagnostic }: QueueFacts): Need[] {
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

  if (waiting !== undefined) {
    const { kind, group, offset } = waiting;
    const outlastsReaders = kind === 'dead-letters' || kind === 'values';
    if (outlastsReaders || readers.length === 0) {
      add({ kind, group, from: offset, to: end, isOwed: kind !== 'discarded', isReceived: false });
    }
  }
  if (isRetained === true) add({ kind: 'retention', group: '', from: first, to: end, isOwed: true, isReceived: false });
  return needs.sort((a, b) => a.from - b.from);
}
