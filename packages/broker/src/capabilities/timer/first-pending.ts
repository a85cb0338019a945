import { NODE_BIT, type TimerNode } from './files/timer-node';

/** Each is a read from the disk during the start. The replay in the background takes the rest. */
const MAX_READ_RECORDS = 2000;

export interface TimerHistory {
  /** The commit log offsets of the timer topic's records that the imported progress refers to, ascending. */
  readonly records: Iterable<number>;
  /** The commit log offset after the start of the last of them. */
  readonly below: number;
  /** The imported progress covers the slots before this time. */
  readonly beforeMs: number;
  /** RocketMQ's timer log, which may be incomplete, and may list a record twice. */
  readonly nodes: IterableIterator<TimerNode>;
  /** Reads a record. @returns whether the progress covers it; false if it cannot be read */
  isDone(phy: number): boolean;
}

/**
 * Finds a commit log offset below which no timer message of a RocketMQ store is pending, so that the replay can begin
 * there. A bound that is too high loses messages, so each record below it needs its own proof:
 *
 * - A node in RocketMQ's timer log that is not rolled has the time at which the message is due. If the progress covers
 *   that time, it covers the message. This is the usual proof, and needs no read of the commit log.
 * - Any other record is read, and judged as the replay would judge it. RocketMQ writes no node for a message that is
 *   due at once, and may roll a message at another time than we do.
 *
 * The absence of a node, or of a slot in RocketMQ's wheel, is never taken as a proof. So a timer log that is short or
 * missing only lowers the bound.
 */
export function firstPendingOffset(history: TimerHistory): number {
  const { nodes, beforeMs } = history;
  let bound = history.below;
  let firstPhy: number | undefined;
  let reads = 0;
  let provedBelow = 0;

  const nextNode = (): TimerNode | undefined => {
    const next = nodes.next();
    if (next.done === true) return undefined;
    if (next.value.slotMs >= beforeMs && next.value.phy >= (firstPhy ?? 0)) bound = Math.min(bound, next.value.phy);
    return next.value;
  };

  let node: TimerNode | undefined;
  for (const phy of history.records) {
    firstPhy ??= phy;
    node ??= nextNode();
    while (node !== undefined && node.phy < phy) node = nextNode();
    if (phy >= bound) break;
    const isProved = node?.phy === phy && (node.bits & NODE_BIT.roll) === 0;
    if (!isProved && (++reads > MAX_READ_RECORDS || !history.isDone(phy))) break;
    provedBelow = phy + 1;
  }

  // After a truncation of the commit log, a later node can describe another record at an earlier offset.
  while (nextNode() !== undefined);
  return Math.min(bound, provedBelow);
}
