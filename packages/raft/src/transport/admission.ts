import { textOf, type Host } from '@batonmq/host';
import type { NodeId } from '../core/types';
import type { Hello } from '../proto/codec';
import { helloTo, validateHello } from './handshake';
import type { Peer, TransportIdentity } from './transport';

/** Sends a Hello to a peer's address on a temporary connection and returns the response. */
export type Query = (peer: Peer, request: Hello) => Promise<Hello>;

export type Admitted =
  | {
      readonly accepted: true;
      readonly peer: Peer;
      /** For a peer outside the local configuration: the configuration index in its hello. */
      readonly unknownPeerIndex: number | undefined;
    }
  | { readonly accepted: false; readonly because: string };

const TICKET_BYTES = 16;
/** Bounds the cost of a flood of forged connections. */
const MAX_PENDING_CHECKS = 64;
/** A starting peer may connect before it listens. */
const TRIES = 4;
const RETRY_MS = 60;

/**
 * Authenticates incoming connections. Each presents a secret ticket, which is verified by connecting back to the
 * claimed member. That address comes from the configuration, the operator or another member, never from the caller.
 */
export class Admission {
  /** The ticket that this node presents to each peer. */
  private readonly own = new Map<NodeId, string>();
  /** The verified ticket of each peer. */
  private readonly verified = new Map<NodeId, string>();
  private pendingChecks = 0;

  constructor(
    private readonly host: Pick<Host, 'timers' | 'random' | 'log'>,
    private readonly query: Query,
  ) {}

  /** The handshake for a connection to `to`. */
  hello(identity: TransportIdentity, to: NodeId): Hello {
    let ticket = this.own.get(to);
    if (ticket === undefined) this.own.set(to, (ticket = this.host.random.bytes(TICKET_BYTES).toString('hex')));
    return { ...helloTo(identity, to), ticket };
  }

  /** The response to a query; undefined if the hello is a regular handshake. */
  handle(identity: TransportIdentity, { from, isYours = '', whoIs = '' }: Hello): Hello | undefined {
    if (isYours === '' && whoIs === '') return undefined;
    const whoIsAddress = identity.peers.find(({ id }) => id === whoIs)?.address ?? '';
    return { ...helloTo(identity, from), mine: isYours !== '' && this.own.get(from) === isYours, whoIsAddress };
  }

  async authenticate(identity: TransportIdentity, hello: Hello): Promise<Admitted> {
    const verdict = validateHello(identity, hello);
    if (!verdict.accepted) return verdict;
    const { from: id, ticket = '' } = hello;
    if (this.pendingChecks >= MAX_PENDING_CHECKS)
      return reject(`${this.pendingChecks} other connections are being checked`);
    this.pendingChecks += 1;
    try {
      const known = identity.peers.find((peer) => peer.id === id)?.address;
      const address = known ?? (await this.addressOf(identity, id));
      if (address === undefined) {
        return reject(`node ${id} is not known to any reachable member; add it to this node's peers`);
      }
      const peer = { id, address };
      if (ticket === '' || this.verified.get(id) !== ticket) {
        const because = await this.verifyTicket(identity, peer, ticket);
        if (because !== undefined) return reject(because);
        this.verified.set(id, ticket);
      }
      return {
        accepted: true,
        peer,
        unknownPeerIndex: known === undefined ? verdict.unknownPeer?.peersIndex : undefined,
      };
    } finally {
      this.pendingChecks -= 1;
    }
  }

  /** @returns the reason for rejection; undefined if the peer confirms the ticket */
  private async verifyTicket(identity: TransportIdentity, peer: Peer, ticket: string): Promise<string | undefined> {
    let response: Hello;
    try {
      response = await this.queryWithRetry(peer, { ...helloTo(identity, peer.id), isYours: ticket || 'none' });
    } catch (error) {
      return `cannot verify ${peer.id} at ${peer.address}: ${textOf(error)}`;
    }
    const { from, group, mine } = response;
    if (from !== peer.id || group !== identity.group) return `${peer.address} is ${from} of ${group}, not ${peer.id}`;
    if (mine !== true) {
      return `a connection claims to be ${peer.id}, which denies it at ${peer.address}`;
    }
    return undefined;
  }

  private async queryWithRetry(peer: Peer, request: Hello): Promise<Hello> {
    for (let tries = 1; ; tries++) {
      try {
        return await this.query(peer, request);
      } catch (error) {
        if (tries === TRIES) throw error;
        await new Promise<void>((resolve) => void this.host.timers.after(RETRY_MS * tries, resolve));
      }
    }
  }

  /** Resolves a member added while this node was down: from `contacts`, else from the first peer that knows it. */
  private async addressOf(identity: TransportIdentity, id: NodeId): Promise<string | undefined> {
    const { peers, contacts = [] } = identity;
    const named = contacts.find((contact) => contact.id === id);
    if (named !== undefined) return named.address;
    const others = new Map([...contacts, ...peers].map((peer) => [peer.id, peer]));
    others.delete(identity.id);
    const responses = [...others.values()].map(async (peer) => {
      const response = await this.query(peer, { ...helloTo(identity, peer.id), whoIs: id });
      if (response.from !== peer.id || !response.whoIsAddress) throw new Error('not known there');
      return response.whoIsAddress;
    });
    return Promise.any(responses).catch(() => undefined);
  }
}

function reject(because: string): Admitted {
  return { accepted: false, because };
}
