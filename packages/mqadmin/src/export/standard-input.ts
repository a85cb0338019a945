import { ReadStream, createReadStream, read } from 'node:fs';
import type { Readable } from 'node:stream';

const keepOpen = (_descriptor: number, done: () => void): void => done();

/**
 * The standard input, as a stream that may be destroyed. If it is a file, destroying `process.stdin` would close
 * descriptor 0. The next socket would get that number, and Node.js aborts when it closes such a socket.
 */
export function standardInput(): Readable {
  if (!(process.stdin instanceof ReadStream)) return process.stdin;
  return createReadStream('', { fd: 0, fs: { read, close: keepOpen } });
}
