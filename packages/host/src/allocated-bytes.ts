/** Node.js 26 allocates this much more for its shared pool of small buffers, in order to align it. */
const POOL_PADDING_BYTES = 64;

/**
 * The size of the allocation that a slice keeps in memory. The pool's padding does not count, so that a decision to
 * copy or to wait, and with it a simulation's seed, has the same result on every version of Node.js.
 */
export function allocatedBytes({ buffer: { byteLength } }: ArrayBufferView): number {
  return byteLength === Buffer.poolSize + POOL_PADDING_BYTES ? Buffer.poolSize : byteLength;
}
