import { allocatedBytes } from './allocated-bytes';

/**
 * Returns bytes that may be kept for long: `bytes` itself, or a copy if it is a small part of a larger allocation.
 *
 * A slice keeps its whole allocation in memory. That can be a network read, a block of a file, or Node's shared pool,
 * from which `Buffer.from`, `Buffer.concat` and `Buffer.allocUnsafe` take small buffers. The pool has 64 KiB.
 * The result keeps at most twice its own length.
 */
export function unshared(bytes: Buffer): Buffer {
  if (2 * bytes.length >= allocatedBytes(bytes)) return bytes;
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  bytes.copy(copy);
  return copy;
}
