import { parseAddress, type Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { RemotingError } from './errors';
import type { RemotingPeer } from './remoting-peer';

type WatchedPeer = Pick<RemotingPeer, 'local' | 'remote' | 'closed' | 'lastReceivedMs' | 'discard'>;

/** Each sends a request without an effect, and resolves with whether the server has responded. Neither rejects. */
interface RoundTrips {
  onThisConnection(timeoutMs: number): Promise<boolean>;
  onNewConnection(): Promise<boolean>;
}

/** A connection on which a request has timed out. */
interface Suspect {
  /** How many probes have failed since. */
  failedProbes: number;
  readonly roundTrips: RoundTrips;
}
type Suspects = Map<WatchedPeer, Suspect>;

const PROBE_INTERVAL_MS = 1000;
/** One failure can be a lost packet, or a stall of this process. */
const MIN_FAILED_PROBES = 2;
/** By then, TCP has given up a connection with unacknowledged data. */
const MAX_FAILED_PROBES = 1000;
/** A server that was frozen answers on its old connections too, but not necessarily first. */
const GRACE_MS = 250;
/** Such a server may first work off older requests, so the grace lasts while responses arrive, up to this limit. */
const MAX_GRACE_MS = 2000;

/**
 * Resets connections that a network fault has left silent (docs/internals/replication.md, "Silent connections"). TCP
 * doubles its retransmission delay during a fault, so such a connection would stay silent for up to as long again, and
 * would then deliver sends that have long timed out.
 *
 * A timeout alone proves nothing: long polls, a slow server and backpressure look the same. But their server's kernel
 * still accepts connections. So a timeout starts one **probe** a second, which is an attempt to connect, and the
 * connection is reset only if all of this holds:
 *
 * 1. The first two probes have failed.
 * 2. The server now answers a request on a new connection.
 * 3. It has not answered the request that was sent on the old connection after the first failed probe. Other bytes do
 *    not count, because each direction backs off separately: a long poll can be answered while sending is stalled.
 *
 * The clients of a process can share an instance, which probes each server once for all of them.
 */
export class SilentConnections {
  /** By the server's `ip:port`. An entry exists for as long as `watch` runs for it. */
  private readonly suspects = new Map<string, Suspects>();

  constructor(private readonly host: Pick<Host, 'network' | 'clock' | 'timers' | 'log'>) {}

  /** Call when a request on `peer` has timed out. */
  timedOut(peer: WatchedPeer, roundTrips: RoundTrips): void {
    const known = this.suspects.get(peer.remote);
    if (known?.has(peer) === true) return;
    const suspects: Suspects = known ?? new Map();
    suspects.set(peer, { failedProbes: 0, roundTrips });
    if (known === undefined) void this.watch(peer.remote, suspects);
  }

  private async watch(remote: string, suspects: Suspects): Promise<void> {
    this.suspects.set(remote, suspects);
    while (suspects.size > 0) {
      const interval = sleep(this.host.timers, PROBE_INTERVAL_MS);
      const sourceIp = await this.probe(remote);
      for (const peer of suspects.keys()) recordProbe(suspects, peer, sourceIp);
      if (sourceIp !== undefined) await this.resetSilent(remote, suspects);
      await interval;
      for (const peer of suspects.keys()) if (peer.closed) suspects.delete(peer);
    }
    this.suspects.delete(remote);
  }

  /**
   * Connects without TLS, whose handshake would also fail if the server were only slow.
   * @returns this machine's IP address on the new connection; undefined if the attempt has failed
   */
  private async probe(remote: string): Promise<string | undefined> {
    const target = parseAddress(remote);
    if (target === undefined) return undefined;
    try {
      const connection = await this.host.network.connect({ ...target, timeoutMs: PROBE_INTERVAL_MS });
      const sourceIp = ipOf(connection.local);
      connection.destroy();
      return sourceIp;
    } catch {
      return undefined;
    }
  }

  private async resetSilent(remote: string, suspects: Suspects): Promise<void> {
    const cutOff = [...suspects].filter(
      ([peer, { failedProbes }]) => !peer.closed && failedProbes >= MIN_FAILED_PROBES,
    );
    const [first] = cutOff;
    if (first === undefined || !(await first[1].roundTrips.onNewConnection())) return;

    const resets = cutOff.map(([peer, suspect]) => this.resetAfterGrace(peer, () => suspects.get(peer) === suspect));
    const connections = (await Promise.all(resets)).filter((wasReset) => wasReset).length;
    if (connections === 0) return;
    this.host.log.warn({ remote, connections }, 'replacing connections that a network fault left silent');
  }

  private async resetAfterGrace(peer: WatchedPeer, isSuspect: () => boolean): Promise<boolean> {
    for (let waitedMs = 0; waitedMs < MAX_GRACE_MS; waitedMs += GRACE_MS) {
      const { lastReceivedMs } = peer;
      await sleep(this.host.timers, GRACE_MS);
      if (peer.closed || !isSuspect()) return false;
      if (peer.lastReceivedMs === lastReceivedMs) break;
    }
    peer.discard(new RemotingError('CONNECTION_CLOSED', `${peer.remote} answers only on new connections`));
    return true;
  }
}

/**
 * A probe from another source address counts as failed, because the path of the old connection no longer exists. That
 * happens when this machine has held the server's floating IP address for a while, and has connected to itself.
 */
function recordProbe(suspects: Suspects, peer: WatchedPeer, sourceIp: string | undefined): void {
  const suspect = suspects.get(peer) as Suspect;
  if (sourceIp === ipOf(peer.local)) {
    if (suspect.failedProbes < MIN_FAILED_PROBES) suspects.delete(peer);
    return;
  }

  suspect.failedProbes += 1;
  if (suspect.failedProbes > MAX_FAILED_PROBES) suspects.delete(peer);
  if (suspect.failedProbes > 1) return;
  void suspect.roundTrips.onThisConnection(MAX_FAILED_PROBES * PROBE_INTERVAL_MS).then((hasResponded) => {
    if (hasResponded && suspects.get(peer) === suspect) suspects.delete(peer);
  });
}

const ipOf = (address: string): string => parseAddress(address)?.host ?? '';
