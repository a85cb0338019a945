import type { Principal } from '@batonmq/auth';
import type { Peer } from '@batonmq/remoting';
import type { ClientRegistry } from '../../core/clients/client-registry';

const MAX_REMEMBERED = 10_000;
const MAX_CLIENT_ID_LENGTH = 512;

/** Finds the local connection of a client that waits for a reply. */
export class Requesters {
  /** By client id, oldest first. */
  private readonly senders = new Map<string, { readonly peer: Peer; readonly principal: Principal }>();

  constructor(private readonly clients: Pick<ClientRegistry, 'producerGroups'>) {}

  /** Remembers where a request came from: a client sends to a new master up to 30 s before its first heartbeat. */
  sent(clientId: string, peer: Peer, identify: () => Principal): void {
    const { senders } = this;
    if (clientId.length > MAX_CLIENT_ID_LENGTH || this.sender(clientId) !== undefined) return;
    senders.set(clientId, { peer, principal: identify() });
    if (senders.size > MAX_REMEMBERED) senders.delete(senders.keys().next().value as string);
  }

  /** The connection of the client's heartbeats. */
  registered(clientId: string): Peer | undefined {
    for (const [, members] of this.clients.producerGroups())
      for (const member of members.values())
        if (member.clientId === clientId && !member.peer.closed) return member.peer;
    return undefined;
  }

  /** The connection of its requests. Less reliable: a consumer may send another client's request on. */
  sender(clientId: string): Peer | undefined {
    const sender = this.senders.get(clientId);
    return sender?.peer.closed === false && sender.principal.isStillAllowed() ? sender.peer : undefined;
  }
}
