/** Where the messages of one queue are in the commit log, after the queue was made to agree with the log. */
export interface QueueSpan {
  /** Start of the record with queue offset 0; -Infinity if that has expired. Never below a positive `formerEnd`. */
  readonly from: number;
  /** End of the last record. */
  readonly to: number;
  /** End of the last record before the queue began again at offset 0; 0 if the log has none. */
  readonly formerEnd: number;
  /** RocketMQ had dispatched these records, and yet left no such queue. */
  readonly wasRemoved: boolean;
}

/**
 * The log offset below which the records of a topic certainly belong to a deleted topic of that name; 0 if there is
 * none.
 *
 * The log has no record of a deletion. But a queue begins again at offset 0 with its first message after one, so the
 * deletion lies between that message and its predecessor. Another queue that has messages from before then, and none
 * from afterwards, is a leftover.
 *
 * `mqadmin cleanExpiredCQ` makes a single queue begin again as well, when the master has deleted the log file with its
 * last message. A slave may still have that file. So only queues that end in the same file or earlier are leftovers:
 * whichever of the two has happened, the master no longer has their messages.
 */
export function provenDeletion(queues: readonly QueueSpan[], logFileSize: number): number {
  const formerEnd = queues.reduce((end, queue) => Math.max(end, queue.formerEnd), 0);
  const restarted = queues.filter((queue) => queue.formerEnd > 0 && queue.from >= formerEnd);
  const fileEnd = Math.ceil(formerEnd / logFileSize) * logFileSize;
  const latest = restarted.reduce((start, { from }) => Math.min(start, from), fileEnd);

  let end = formerEnd;
  for (const { from, to } of queues.toSorted((a, b) => Math.sign(a.from - b.from) || 0)) {
    if (from < end) end = Math.max(end, to);
  }
  return formerEnd > 0 && end <= latest ? end : 0;
}

/**
 * The log offset at which RocketMQ seems to have deleted the topic; 0 if there is none. A deletion removes all queues
 * of a topic at once, so every queue that was left must have begun afterwards. The files could also have been lost or
 * removed by hand, which only another replica can show.
 */
export function suspectedDeletion(queues: readonly QueueSpan[]): number {
  const kept = queues.filter(({ wasRemoved }) => !wasRemoved);
  const removed = queues.filter(({ wasRemoved }) => wasRemoved);
  const end = removed.reduce((last, { to }) => Math.max(last, to), 0);
  return kept.every(({ from }) => from >= end) ? end : 0;
}
