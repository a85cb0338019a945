const BLOCK_BYTES = 16 << 10;

/**
 * Copies small writes into one. Each write that waits in a socket takes about 300 B, can keep a block of Node.js's
 * buffer pool alive, and gets an error of its own when the socket is destroyed. A count of bytes shows none of that.
 */
export class SmallWrites {
  length = 0;
  private block: Buffer | undefined;
  /** Not called on copying: one can also stand for earlier writes. */
  private readonly callbacks: (() => void)[] = [];

  constructor(private readonly write: (bytes: Uint8Array, taken: () => void) => void) {}

  /** @returns false if `bytes` is too large */
  add(bytes: Buffer, taken?: () => void): boolean {
    if (bytes.length >= BLOCK_BYTES) return false;
    if (this.length + bytes.length > BLOCK_BYTES) this.flush();
    this.block ??= Buffer.allocUnsafeSlow(BLOCK_BYTES);
    this.length += bytes.copy(this.block, this.length);
    if (taken !== undefined) this.callbacks.push(taken);
    return true;
  }

  flush(): void {
    if (this.block === undefined) return;
    const bytes = this.block.subarray(0, this.length);
    const callbacks = this.callbacks.splice(0);
    this.clear();
    this.write(bytes.length < BLOCK_BYTES / 2 ? new Uint8Array(bytes) : bytes, () => callbacks.forEach((one) => one()));
  }

  clear(): void {
    this.block = undefined;
    this.length = 0;
    this.callbacks.length = 0;
  }
}
