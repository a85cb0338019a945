/** Measures for how long an offset that follows another one has stood still behind it. */
export class OffsetWait {
  waitedMs = 0;
  /** The offset at the last sample. */
  offset: number | undefined;
  private sinceMs: number | undefined;

  /** @param end the offset that `offset` should reach */
  sample(nowMs: number, offset: number, end: number): void {
    if (offset >= end) this.sinceMs = undefined;
    else if (offset !== this.offset || this.sinceMs === undefined) this.sinceMs = nowMs;
    this.offset = offset;
    this.waitedMs = nowMs - (this.sinceMs ?? nowMs);
  }
}
