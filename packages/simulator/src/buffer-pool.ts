/** The default of Node.js. */
const POOL_BYTES = 64 << 10;

/**
 * Gives Node's shared pool of small buffers the same size and position at the start of every simulation.
 *
 * Servers charge a slice with the size of its whole allocation, and copy it if that is much larger. These decisions
 * change what is sent when. Without the reset, a seed would run differently after other seeds in the same process.
 */
export function resetBufferPool(): void {
  Buffer.poolSize = POOL_BYTES;
  // Node.js replaces the pool only when it is used up.
  const allocate = (): ArrayBufferLike => Buffer.allocUnsafe(POOL_BYTES / 4).buffer;
  const previous = allocate();
  while (allocate() === previous) continue;
}
