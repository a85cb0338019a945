import { parseAddress, type Host } from '@batonmq/host';
import { RemotingError } from './errors';
import type { RemotingPeer } from './peer';

type WatchedPeer = Pick<RemotingPeer, 'remote' | 'closed' | 'lastReceivedMs' | 'discard'>;

/** A connection on which a request has timed out. */
interface Suspect {
  /** `lastReceivedMs` at that time. Any later byte ends the suspicion. */
  readonly silentSinceMs: number;
  /** How many new connections have failed since. */
  failedProbes: number;
  /** Whether the server answers a request on a new connection. Never rejects. */
  readonly isAnswered: () => Promise<boolean>;
}

const MIN_SILENCE_MS = 1000;
const PROBE_INTERVAL_MS = 1000;
/** One failure can be a lost packet, or a stall of this process. */
const MIN_FAILED_PROBES = 2;
/** By then, TCP has given up a connection with unacknowledged data. */
const MAX_FAILED_PROBES = 1000;
/** A server that was frozen answers on its old connections too, but not necessarily first. */
const GRACE_MS = 250;

/**
 * Replaces connections that a network fault has left silent. TCP doubles its retransmission delay during a fault, so
 * such a connection would stay silent for up to as long again, and would then deliver sends that have long timed out.
 *
 * Silence alone proves nothing: long polls, a slow server and backpressure look the same. But their server's kernel
 * still accepts connections. So a connection is reset only if new ones have failed during its silence, and one now gets
 * an answer. The clients of a process can share an instance, which probes each server once a second for all of them.
 *
 * Not for connections to controllers or between replicas, because their end starts an election.
 */
export class SilentConnections {
  /** By the server's `ip:port`. An entry exists for as long as `probe` runs for it. */
  private readonly suspects = new Map<string, Map<WatchedPeer, Suspect>>();

  constructor(private readonly host: Pick<Host, 'network' | 'clock' | 'timers' | 'log'>) {}

  /** Call when a request on `peer` has timed out. */
  timedOut(peer: WatchedPeer, isAnswered: Suspect['isAnswered']): void {
    const { remote, lastReceivedMs } = peer;
    const known = this.suspects.get(remote);
    if (known?.has(peer) || this.host.clock.monotonicMs() - lastReceivedMs < MIN_SILENCE_MS) return;
    const suspects = known ?? new Map<WatchedPeer, Suspect>();
    suspects.set(peer, { silentSinceMs: lastReceivedMs, failedProbes: 0, isAnswered });
    if (known === undefined) void this.probe(remote, suspects);
  }

  private async probe(remote: string, suspects: Map<WatchedPeer, Suspect>): Promise<void> {
    this.suspects.set(remote, suspects);
    while (suspects.size > 0) {
      const interval = this.sleep(PROBE_INTERVAL_MS);
      if (await this.acceptsConnections(remote)) await this.replaceCutOff(remote, suspects);
      else for (const suspect of suspects.values()) suspect.failedProbes++;
      await interval;
      dropResolved(suspects);
    }
    this.suspects.delete(remote);
  }

  /** Without TLS, whose handshake would also fail if the server were only slow. */
  private async acceptsConnections(remote: string): Promise<boolean> {
    const target = parseAddress(remote);
    if (target === undefined) return true;
    try {
      const connection = await this.host.network.connect({ ...target, timeoutMs: PROBE_INTERVAL_MS });
      connection.destroy();
      return true;
    } catch {
      return false;
    }
  }

  private async replaceCutOff(remote: string, suspects: Map<WatchedPeer, Suspect>): Promise<void> {
    for (const [peer, { failedProbes }] of suspects) if (failedProbes < MIN_FAILED_PROBES) suspects.delete(peer);
    dropResolved(suspects);
    const cutOff = [...suspects.keys()];
    const [first] = suspects.values();
    if (first === undefined || !(await first.isAnswered())) return;
    await this.sleep(GRACE_MS);
    dropResolved(suspects);
    const silent = cutOff.filter((peer) => suspects.has(peer));
    if (silent.length === 0) return;
    this.host.log.warn(
      { remote, connections: silent.length },
      'replacing connections that a network fault left silent',
    );
    const reason = new RemotingError('CONNECTION_CLOSED', `${remote} answers only on new connections`);
    for (const peer of silent) peer.discard(reason);
  }

  private sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.host.timers.after(ms, resolve));
  }
}

function dropResolved(suspects: Map<WatchedPeer, Suspect>): void {
  for (const [peer, { silentSinceMs, failedProbes }] of suspects) {
    if (peer.closed || peer.lastReceivedMs !== silentSinceMs || failedProbes > MAX_FAILED_PROBES) suspects.delete(peer);
  }
}
