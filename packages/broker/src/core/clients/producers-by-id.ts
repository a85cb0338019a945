import type { Principal } from '@batonmq/auth';
import { ChurnMap } from '@batonmq/host/internals';
import type { Peer } from '@batonmq/remoting';

interface Producer {
  readonly clientId: string;
  readonly peer: Peer;
  readonly principal: Principal;
  readonly joinedMs: number;
}

/** By connection and group, oldest first. */
type Memberships = Map<string, Producer>;

/**
 * The members of all producer groups by client id, and then by user, because any user can claim an id any number of
 * times.
 */
export class ProducersById {
  private readonly byId = new ChurnMap<string, Map<string | undefined, Memberships>>();

  /** @param before the entry of this connection and group that it replaces */
  set(group: string, member: Producer, before: Producer | undefined): void {
    const { clientId, principal, peer } = member;
    if (before !== undefined && (before.clientId !== clientId || before.principal.username !== principal.username)) {
      this.delete(group, before);
    }
    const users = this.byId.get(clientId) ?? new Map<string | undefined, Memberships>();
    const own = users.get(principal.username) ?? new ChurnMap<string, Producer>();
    own.set(`${peer.id} ${group}`, member);
    this.byId.set(clientId, users.set(principal.username, own));
  }

  delete(group: string, { clientId, principal, peer }: Producer): void {
    const users = this.byId.get(clientId);
    const own = users?.get(principal.username);
    own?.delete(`${peer.id} ${group}`);
    if (own?.size === 0) users?.delete(principal.username);
    if (users?.size === 0) this.byId.delete(clientId);
  }

  /** The open connection of an accepted user that reported the id first. */
  first(clientId: string, accepts: (user: string | undefined) => boolean): Peer | undefined {
    let first: Producer | undefined;
    for (const [user, own] of this.byId.get(clientId) ?? []) {
      for (const member of accepts(user) ? own.values() : []) {
        if (member.peer.closed) continue;
        if (first === undefined || member.joinedMs < first.joinedMs) first = member;
        break;
      }
    }
    return first?.peer;
  }
}
