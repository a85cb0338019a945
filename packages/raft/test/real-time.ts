/** For the few specs that need real sockets. Specs of timing use a `Cluster` or a `World`, in virtual time. */
import { setTimeout } from 'node:timers/promises';
import { nodeHost, silentLog, type Host } from '@batonmq/host';

export const host: Host = nodeHost(silentLog);

/** Ends a test that hangs. No pause of a busy machine is this long. */
export const HANG_MS = 300_000;

/** Options of `RSocketTransport` with which a pause closes no connection. */
export const LONG_TIMEOUTS = { connectTimeoutMs: HANG_MS, keepAliveMs: HANG_MS, lifetimeMs: 2 * HANG_MS };

const POLL_MS = 5;

/** Resolves when `condition` holds. */
export async function eventually(what: string, condition: () => boolean): Promise<void> {
  const deadlineMs = host.clock.monotonicMs() + HANG_MS;
  while (!condition()) {
    if (host.clock.monotonicMs() > deadlineMs) throw new Error(`not within ${HANG_MS} ms: ${what}`);
    await setTimeout(POLL_MS);
  }
}
