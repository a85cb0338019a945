import type { Principal, NodeAccess } from '@batonmq/auth';
import { ForwardingHeader } from '@batonmq/protocol';
import type { Peer, RemotingCommand } from '@batonmq/remoting';
import type { MetadataChange } from '../metadata/metadata-table';

/** Bounds how long a revoked user receives messages. RocketMQ's clients and proxy wait no longer by default. */
const MAX_AUTHORIZED_WAIT_MS = 20_000;

const ANYONE: Principal = { username: undefined, isStillAllowed: () => true };

/** Tells who sent a request, and whether what the broker keeps for that sender is still allowed. */
export class Tenants {
  /** Set by access control, if it is enabled. */
  access:
    | Pick<NodeAccess['authorizer'], 'principalOf' | 'signerOf' | 'originOf' | 'alsoAllows' | 'hasUser'>
    | undefined;

  /** Each returns the changes that remove what it keeps under a user's name, so that no later user inherits it. */
  readonly userDeletions: ((username: string) => MetadataChange[])[] = [];

  get hasAccessControl(): boolean {
    return this.access !== undefined;
  }

  /** The sender of an admitted request. Verifies its signature again, so keep it off the path of a plain send. */
  principalOf(request: RemotingCommand, peer: Peer): Principal {
    return this.access?.principalOf(request, peer.remote) ?? ANYONE;
  }

  /** The user for whom an admitted request was sent; undefined without access control. */
  userOf(request: RemotingCommand): string | undefined {
    return this.access?.originOf(request);
  }

  /** Whether a user has signed the request, or a node has for a user. False for a node's own and for unsigned ones. */
  isFromUser(request: RemotingCommand): boolean {
    const signer = this.access?.signerOf(request);
    if (signer === undefined || typeof signer === 'string') return false;
    return signer.isNode !== true || ForwardingHeader.field(request, 'sentBy') !== undefined;
  }

  /**
   * Whether a node with access control has passed the request on: a proxy, or for a moment after a failover a slave. A
   * client that only claims this gains nothing.
   */
  isFromSecuredProxy(request: RemotingCommand): boolean {
    return this.hasAccessControl && ForwardingHeader.field(request, 'sentBy') !== undefined;
  }

  /** How long a poll that asks for `wantedMs` may be suspended. It is authorized only on arrival. */
  waitMs(wantedMs: number): number {
    return this.hasAccessControl ? Math.min(wantedMs, MAX_AUTHORIZED_WAIT_MS) : wantedMs;
  }
}
