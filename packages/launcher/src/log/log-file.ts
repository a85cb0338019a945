import { join } from 'node:path';
import { finished } from 'node:stream/promises';
import type { DestinationStream } from 'pino';
import { createStream, type OptionsWithRotate, type RotatingFileStream } from 'rotating-file-stream';
import { textOf } from '@batonmq/host';

/** The size and number of files that RocketMQ uses for broker.log. */
const ROTATION: OptionsWithRotate = { size: '128M', rotate: 20 };
const MAX_BUFFERED_BYTES = 4 << 20;
const REOPEN_AFTER_MS = 10_000;
const CLOSE_TIMEOUT_MS = 2000;

/**
 * Appends to `<name>.log` and rotates it to `otherdays/<name>.1.log`. Writes are asynchronous. Lines go to `fallback`
 * while the file cannot be written or the disk is too slow.
 */
export class LogFile implements DestinationStream {
  private stream: RotatingFileStream | undefined;
  private reopenAtMs = 0;

  constructor(
    private readonly directory: string,
    private readonly name: string,
    private readonly fallback: DestinationStream,
    private readonly rotation = ROTATION,
  ) {}

  write(line: string): void {
    if (performance.now() < this.reopenAtMs) return this.fallback.write(line);
    this.stream ??= this.open();
    const stream = this.stream;
    if (stream.writableLength > MAX_BUFFERED_BYTES) return this.fallback.write(line);
    stream.write(line, (error) => error && this.fallback.write(line));
  }

  /** Writes the buffered lines. Later lines go to the fallback. */
  async close(): Promise<void> {
    this.reopenAtMs = Infinity;
    if (this.stream === undefined) return;
    // The stream's error listener reports failures.
    await finished(this.stream.end(), { signal: AbortSignal.timeout(CLOSE_TIMEOUT_MS) }).catch(() => {});
  }

  private open(): RotatingFileStream {
    const { directory, name } = this;
    const nameOf = (index: number | null): string =>
      index ? join('otherdays', `${name}.${index}.log`) : `${name}.log`;
    return createStream(nameOf, { ...this.rotation, path: directory }).on('error', (error) => {
      this.stream = undefined;
      this.reopenAtMs = Math.max(this.reopenAtMs, performance.now() + REOPEN_AFTER_MS);
      process.stderr.write(`cannot write ${name}.log, logging to stderr: ${textOf(error)}\n`);
    });
  }
}
