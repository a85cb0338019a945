import type { Principal } from '@batonmq/auth';
import { ChurnMap, ChurnSet } from '@batonmq/host/internals';
import type { Peer } from '@batonmq/remoting';
import type { ClientRegistry } from '../../core/clients/client-registry';
import { clientIdOf, isOpenTo } from './reply-address';

/** Beyond this, the user who has most loses its oldest. */
const MAX_REMEMBERED = 10_000;
const MAX_ADDRESS_LENGTH = 512;

/** Finds the local connection of a client that waits for a reply. */
export class Requesters {
  /** By reply address. */
  private readonly senders = new ChurnMap<string, { readonly peer: Peer; readonly principal: Principal }>();
  /** The addresses in `senders`, oldest first. */
  private readonly byUser = new Map<string | undefined, Set<string>>();

  constructor(private readonly clients: Pick<ClientRegistry, 'firstProducer'>) {}

  /** Remembers where a request came from: a client sends to a new master up to 30 s before its first heartbeat. */
  sent(address: string, peer: Peer, identify: () => Principal): void {
    const { senders, byUser } = this;
    if (address.length > MAX_ADDRESS_LENGTH || this.sender(address) !== undefined) return;
    this.forget(address);
    const principal = identify();
    senders.set(address, { peer, principal });
    byUser.set(principal.username, (byUser.get(principal.username) ?? new ChurnSet<string>()).add(address));
    if (senders.size <= MAX_REMEMBERED) return;
    const [oldest = ''] = [...byUser.values()].reduce((most, one) => (one.size > most.size ? one : most));
    this.forget(oldest);
  }

  private forget(address: string): void {
    const user = this.senders.get(address)?.principal.username;
    if (!this.senders.delete(address)) return;
    this.byUser.get(user)?.delete(address);
    if (this.byUser.get(user)?.size === 0) this.byUser.delete(user);
  }

  /** The connection of the client's heartbeats: the first to report its id, so that no later one can take it over. */
  registered(address: string): Peer | undefined {
    return this.clients.firstProducer(clientIdOf(address), (username) => isOpenTo(address, { username }));
  }

  /** The connection of its requests. Less reliable: a consumer may send another client's request on. */
  sender(address: string): Peer | undefined {
    const sender = this.senders.get(address);
    if (sender === undefined || sender.peer.closed) return undefined;
    return isOpenTo(address, sender.principal) && sender.principal.isStillAllowed() ? sender.peer : undefined;
  }
}
