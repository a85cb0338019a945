const EMPTY = Buffer.alloc(0);

/** Collects small writes in memory of its own. In a list, each could retain a whole buffer pool. */
export class OutputBuffer {
  length = 0;
  /** The content, followed by free space. */
  private bytes = EMPTY;

  /** The memory held, in bytes. */
  get capacity(): number {
    return this.bytes.buffer.byteLength;
  }

  append(more: Buffer): void {
    if (this.length + more.length > this.bytes.length) {
      const larger = Buffer.alloc(this.length + Math.max(more.length, this.length >> 2));
      this.bytes.copy(larger);
      this.bytes = larger;
    }
    this.length += more.copy(this.bytes, this.length);
  }

  /** Removes the oldest bytes. Returns a copy, because a slice would retain all of them. */
  take(maxBytes: number): Buffer {
    const taken = Buffer.alloc(Math.min(maxBytes, this.length));
    this.length -= this.bytes.copy(taken);
    this.bytes = this.length === 0 ? EMPTY : this.bytes.subarray(taken.length);
    return taken;
  }

  clear(): void {
    this.bytes = EMPTY;
    this.length = 0;
  }
}
