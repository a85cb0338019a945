const ignore = (): void => {};

/**
 * Keeps the process running when its terminal closes. Node.js resets the SIGHUP disposition that `nohup` sets, so the
 * signal needs a listener. Later writes fail with EIO (terminal) or EPIPE (pipe), which would be uncaught errors.
 * Idempotent.
 */
export function surviveHangup(): void {
  if (process.listeners('SIGHUP').includes(ignore)) return;
  process.on('SIGHUP', ignore);
  for (const stream of [process.stdout, process.stderr]) stream.on('error', ignore);
}
