/**
 * Drops output whose reader has gone, as in `mqbroker --help | head -1`, so that the program ends with its own exit
 * code. Other write errors remain uncaught unless another listener takes them. Idempotent.
 */
export function ignoreClosedPipes(): void {
  for (const stream of [process.stdout, process.stderr]) stream.off('error', onError).on('error', onError);
}

function onError(this: NodeJS.WriteStream, error: NodeJS.ErrnoException): void {
  if (error.code !== 'EPIPE' && this.listenerCount('error') === 1) throw error;
}
