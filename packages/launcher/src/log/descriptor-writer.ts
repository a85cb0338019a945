import { writeSync } from 'node:fs';
import { codeOf } from '@batonmq/host';

const MAX_BUFFERED_BYTES = 4 << 20;
const RETRY_MS = 10;
const EXIT_MS = 1000;

interface Line {
  readonly text: string;
  readonly bytes: number;
}

/**
 * Writes log lines to a file descriptor at once, but never waits for it. While a pipe is full, lines wait in a bounded
 * buffer. When that is full too, new lines are dropped, except that an audit record displaces the newest other lines.
 *
 * Neither a stream nor the thread pool would do. A stream's buffer cannot be written when the process exits, and a
 * thread that is blocked in a write keeps the process from exiting.
 */
export class DescriptorWriter {
  /** Lines that were lost, because the buffer was full or a write failed. */
  droppedCount = 0;
  /** Called when writing works again, with the number of lines lost meanwhile. */
  onDropped: (count: number) => void = () => {};
  /** Oldest first. */
  private readonly lines = new Set<Line>();
  /** Those that are no audit records. */
  private readonly displaceable: Line[] = [];
  /** The rest of the line that is being written. */
  private rest: Buffer = Buffer.alloc(0);
  private bufferedBytes = 0;
  private reportedCount = 0;
  private retry: NodeJS.Timeout | undefined;

  constructor(
    private readonly descriptor: number,
    private readonly maxBytes = MAX_BUFFERED_BYTES,
  ) {}

  write(text: string, isAudit: boolean): void {
    const line = { text, bytes: Buffer.byteLength(text) };
    const fits = (): boolean => this.bufferedBytes + line.bytes <= this.maxBytes;
    while (isAudit && !fits() && this.displaceable.length > 0) {
      this.remove(this.displaceable.pop() as Line);
      this.droppedCount += 1;
    }
    if (!fits()) {
      this.droppedCount += 1;
      return;
    }
    this.lines.add(line);
    this.bufferedBytes += line.bytes;
    if (!isAudit) this.displaceable.push(line);
    if (this.retry === undefined) this.flush();
  }

  /** Blocks until all lines are written, for at most a second. For a process that is exiting. */
  finish(): void {
    const endMs = performance.now() + EXIT_MS - RETRY_MS;
    const cell = new Int32Array(new SharedArrayBuffer(4));
    while (this.retry !== undefined && performance.now() < endMs) {
      Atomics.wait(cell, 0, 0, RETRY_MS);
      this.flush();
    }
  }

  private flush(): void {
    clearTimeout(this.retry);
    this.retry = undefined;
    let hasFailed = false;
    while (this.rest.length > 0 || this.takeNext()) {
      try {
        this.rest = this.rest.subarray(writeWithoutWaiting(this.descriptor, this.rest));
      } catch (error) {
        if (codeOf(error) === 'EAGAIN') {
          this.retry = setTimeout(() => this.flush(), RETRY_MS).unref();
          return;
        }
        // A closed terminal or a full disk must not throw at the code that logs.
        this.rest = Buffer.alloc(0);
        this.droppedCount += 1;
        hasFailed = true;
      }
    }
    const count = this.droppedCount - this.reportedCount;
    if (count === 0 || hasFailed) return;
    this.reportedCount = this.droppedCount;
    this.onDropped(count);
  }

  private takeNext(): boolean {
    const [line] = this.lines;
    if (line === undefined) return false;
    if (this.displaceable[0] === line) this.displaceable.shift();
    this.remove(line);
    this.rest = Buffer.from(line.text);
    return true;
  }

  private remove(line: Line): void {
    this.lines.delete(line);
    this.bufferedBytes -= line.bytes;
  }
}

/**
 * Node.js makes a pipe on stderr non-blocking, but all processes that have inherited the pipe share that flag, and the
 * start or exit of any of them clears it. Only the stream's handle can set it again. A file has no handle.
 */
function writeWithoutWaiting(descriptor: number, bytes: Buffer): number {
  if (descriptor !== 2 || process.platform === 'win32') return writeSync(descriptor, bytes);
  const { _handle: handle } = process.stderr as { _handle?: { setBlocking?(isBlocking: boolean): void } };
  // oxlint-disable-next-line batonmq/no-blocking-sync -- sets a flag, and syncs nothing
  const setWaits = (waits: boolean): void => handle?.setBlocking?.(waits);
  setWaits(false);
  try {
    return writeSync(descriptor, bytes);
  } finally {
    if (process.stderr.isTTY) setWaits(true);
  }
}
