import type { Readable } from 'node:stream';

/** Shared by all sockets. At least their high-water mark, which is 64 KiB. */
const PADDING = Buffer.alloc(64 << 10);

/**
 * Reads a socket that can be paused without reading ahead. A paused socket reads up to its high-water mark, with a
 * Buffer for each packet or TLS record: megabytes, if those have one byte. The mark cannot be set for TLS sockets or
 * those from another process, so padding fills their buffer instead.
 */
export class SocketReader {
  /** At the start of the socket's buffer. */
  private paddingBytes = 0;

  constructor(
    private readonly socket: Readable,
    onData: (bytes: Buffer) => void,
  ) {
    socket.on('data', (bytes: Buffer) => {
      const skipped = Math.min(this.paddingBytes, bytes.length);
      this.paddingBytes -= skipped;
      if (skipped < bytes.length) onData(skipped === 0 ? bytes : bytes.subarray(skipped));
    });
  }

  /** Until it is resumed, the socket reads at most once more, and does not emit `end`. */
  pause(): void {
    const { socket } = this;
    socket.pause();
    if (this.paddingBytes > 0 || !socket.readable) return;
    this.paddingBytes = PADDING.length;
    socket.unshift(PADDING);
  }
}
