import type { Principal } from '@batonmq/auth';
import type { Peer, RemotingCommand } from '@batonmq/remoting';

/** Bounds how long a revoked user receives messages. RocketMQ's clients and proxy wait no longer by default. */
const MAX_AUTHORIZED_WAIT_MS = 20_000;

const ANYONE: Principal = { username: undefined, isStillAllowed: () => true };

type Identify = (admitted: RemotingCommand, remote: string) => Principal;

/** Ties what the broker keeps after a request, such as a long poll or a registration, to the sender of that request. */
export class Tenants {
  private identify: Identify | undefined;

  /** Called by access control, if it is enabled. */
  identifyWith(identify: Identify): void {
    this.identify = identify;
  }

  /** The sender of an admitted request. Verifies its signature again, so keep it off the path of a plain send. */
  principalOf(request: RemotingCommand, peer: Peer): Principal {
    return this.identify?.(request, peer.remote) ?? ANYONE;
  }

  /** How long a poll that asks for `wantedMs` may be suspended. It is authorized only on arrival. */
  waitMs(wantedMs: number): number {
    return this.identify === undefined ? wantedMs : Math.min(wantedMs, MAX_AUTHORIZED_WAIT_MS);
  }
}
