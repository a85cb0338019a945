const EMPTY = Buffer.alloc(0);

/** Collects small writes in memory of its own. In a list, each could retain a whole buffer pool. */
export class OutputBuffer {
  private bytes = EMPTY;
  private length = 0;

  /** The memory held, in bytes. */
  get capacity(): number {
    return this.bytes.length;
  }

  append(more: Buffer): void {
    if (this.length + more.length > this.capacity) {
      const larger = Buffer.alloc(this.length + Math.max(more.length, this.length >> 2));
      this.bytes.copy(larger);
      this.bytes = larger;
    }
    this.length += more.copy(this.bytes, this.length);
  }

  /** Returns the content, and empties the buffer. */
  take(): Buffer {
    const content = this.bytes.subarray(0, this.length);
    this.bytes = EMPTY;
    this.length = 0;
    return content;
  }
}
