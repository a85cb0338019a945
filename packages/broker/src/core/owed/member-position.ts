/** RocketMQ's clients stop pulling a queue when their unfinished messages span 2,000 offsets; one batch may follow. */
const MAX_FETCHED_AHEAD = 2100;
/** RocketMQ's `consumeTimeout`. A message that was fetched this long before a pull counts as finished. */
const FINISH_MS = 15 * 60_000;

/** Where a member of a broadcasting group is in one queue, as far as its pulls show. */
export class MemberPosition {
  /** The queue offset of its last pull. */
  offset: number;
  /** The first message that it may not have finished. */
  unfinishedFrom: number;
  /** It had fetched the messages below `offset` at the monotonic time `atMs`. */
  private fetched: { offset: number; atMs: number };

  constructor(offset: number, unfinishedFrom: number, nowMs: number) {
    this.offset = offset;
    this.unfinishedFrom = Math.min(unfinishedFrom, offset);
    this.fetched = { offset, atMs: nowMs };
  }

  /** @param finishedBelow what the pull states as its progress. BatonMQ's client does, and RocketMQ's send 0 */
  pulled(offset: number, finishedBelow: number, nowMs: number): void {
    let estimate = Math.max(this.unfinishedFrom, offset - MAX_FETCHED_AHEAD);
    if (nowMs - this.fetched.atMs >= FINISH_MS) {
      estimate = Math.max(estimate, this.fetched.offset);
      this.fetched = { offset, atMs: nowMs };
    }
    if (offset < this.fetched.offset) this.fetched = { offset, atMs: nowMs };
    this.offset = offset;
    this.unfinishedFrom = Math.min(finishedBelow > 0 ? finishedBelow : estimate, offset);
  }
}
