import type { Host } from '@batonmq/host';
import type { ReplicationParts } from '../replication-parts';

const POLL_INTERVAL_MS = 5;

/** See `ReplicationService.stepDown`. */
export async function stepDown(
  host: Pick<Host, 'clock' | 'timers' | 'log'>,
  parts: ReplicationParts,
  limitMs: number,
): Promise<boolean> {
  const { mastership, roles, log, session } = parts;
  if (roles.own.role !== 'master' || mastership === undefined || mastership.set.ids.length < 2) return false;
  const lagBytes = (): number => (mastership.scope.hasEnded ? 0 : log.maxOffset() - mastership.set.replicatedToAll());
  if (!(await waitUntil(host, () => lagBytes() <= 0, limitMs))) {
    host.log.warn({ lagBytes: lagBytes() }, 'stepping down before all in-sync replicas have caught up');
  }
  session.suspendHeartbeats(lagBytes() <= 0 ? 'transfer' : 'stop');
  return waitUntil(host, () => roles.own.role === 'slave' && roles.own.masterId !== undefined, limitMs);
}

/** @returns whether the condition became true within `limitMs` */
async function waitUntil(
  host: Pick<Host, 'clock' | 'timers'>,
  condition: () => boolean,
  limitMs: number,
): Promise<boolean> {
  const { clock, timers } = host;
  const endMs = clock.monotonicMs() + limitMs;
  while (!condition() && clock.monotonicMs() < endMs) {
    await new Promise<void>((resolve) => void timers.after(POLL_INTERVAL_MS, resolve));
  }
  return condition();
}
