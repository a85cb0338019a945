import type { Peer } from '@batonmq/remoting';
import type { BrokerKey, Heartbeat } from '../core/liveness-table';

export interface ReceivedHeartbeat {
  readonly heartbeat: Heartbeat;
  readonly peer: Peer;
  readonly heardMs: number;
}

/** The newest are kept. */
const MAX_PER_BROKER = 4;
/** Bounds the memory that untrusted peers can use. */
const MAX_CONTESTED = 10_000;

/** Heartbeats received on a connection other than the broker's current one: after a reconnect, or forged. */
export class ConflictingHeartbeats {
  private readonly byBroker = new Map<string, ReceivedHeartbeat[]>();

  /** @returns whether this is the first conflict for the broker */
  add(received: ReceivedHeartbeat): boolean {
    const name = nameOf(received.heartbeat);
    const others = (this.byBroker.get(name) ?? []).filter(({ peer }) => peer.id !== received.peer.id);
    if (others.length === 0 && this.byBroker.size >= MAX_CONTESTED) return false;
    const isFirst = !this.byBroker.has(name);
    this.byBroker.set(name, [...others, received].slice(-MAX_PER_BROKER));
    return isFirst;
  }

  /** The latest unexpired heartbeat. */
  latest(key: BrokerKey, nowMs: number): ReceivedHeartbeat | undefined {
    return this.byBroker.get(nameOf(key))?.findLast((received) => isGood(received, nowMs));
  }

  forget(key: BrokerKey): void {
    this.byBroker.delete(nameOf(key));
  }

  /** The broker has given up this connection, so that its end says nothing about the others. */
  release(key: BrokerKey, peer: Peer): void {
    const name = nameOf(key);
    const others = this.byBroker.get(name)?.filter((received) => received.peer.id !== peer.id) ?? [];
    if (others.length === 0) this.byBroker.delete(name);
    else this.byBroker.set(name, others);
  }

  /**
   * Removes heartbeats that expired or whose connection closed.
   * @returns the affected brokers
   */
  ended(nowMs: number): BrokerKey[] {
    const gone: BrokerKey[] = [];
    for (const [name, heartbeats] of this.byBroker) {
      const left = heartbeats.filter((received) => !received.peer.closed && isGood(received, nowMs));
      if (left.length === heartbeats.length) continue;
      gone.push((heartbeats[0] as ReceivedHeartbeat).heartbeat);
      if (left.length === 0) this.byBroker.delete(name);
      else this.byBroker.set(name, left);
    }
    return gone;
  }
}

function isGood({ heartbeat, heardMs }: ReceivedHeartbeat, nowMs: number): boolean {
  return heardMs + heartbeat.timeoutMs >= nowMs;
}

export function nameOf({ clusterName, brokerName, brokerId }: BrokerKey): string {
  return JSON.stringify([clusterName, brokerName, brokerId]);
}
