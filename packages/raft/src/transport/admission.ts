import { textOf, type Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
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
const DIGEST_LABEL = Buffer.from('raft ticket');
/** Bounds the memory of forged connections in the name of a member that does not respond. */
const MAX_WAITING_PER_QUERY = 1024;
/** A starting peer may connect before it listens. */
const TRIES = 4;
const RETRY_MS = 60;

/**
 * Authenticates incoming connections. Each presents a secret ticket, which is verified by connecting back to the
 * claimed member. That address comes from the configuration, the operator or another member, never from the caller.
 * A query does not depend on the claim, so all connections that name a member share one, and forged ones displace no
 * others.
 */
export class Admission {
  /** The ticket that this node presents to each peer. */
  private readonly own = new Map<NodeId, string>();
  /** The verified ticket of each peer. */
  private readonly verified = new Map<NodeId, string>();
  /** The queries in flight, by address. */
  private readonly queries = new Map<string, { readonly response: Promise<Hello>; waiting: number }>();

  constructor(
    private readonly host: Pick<Host, 'timers' | 'random' | 'checksums'>,
    private readonly query: Query,
  ) {}

  /** The handshake for a connection to `to`. */
  hello(identity: TransportIdentity, to: NodeId): Hello {
    const ticket = this.own.getOrInsertComputed(to, () => this.host.random.bytes(TICKET_BYTES).toString('hex'));
    return { ...helloTo(identity, to), ticket };
  }

  /** The response to a query; undefined if the hello is a regular handshake. */
  handle(identity: TransportIdentity, { from, isQuery }: Hello): Hello | undefined {
    if (isQuery !== true) return undefined;
    const ticket = this.own.get(from);
    return {
      ...helloTo(identity, from),
      ticketDigest: ticket === undefined ? '' : this.digestOf(ticket),
      peers: identity.peers,
    };
  }

  async authenticate(identity: TransportIdentity, hello: Hello): Promise<Admitted> {
    const verdict = validateHello(identity, hello);
    if (!verdict.accepted) return verdict;
    const { from: id, ticket = '' } = hello;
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
  }

  /** @returns the reason for rejection; undefined if the peer confirms the ticket */
  private async verifyTicket(identity: TransportIdentity, peer: Peer, ticket: string): Promise<string | undefined> {
    let response: Hello;
    try {
      response = await this.ask(identity, peer);
    } catch (error) {
      return `cannot verify ${peer.id} at ${peer.address}: ${textOf(error)}`;
    }
    const { from, group, ticketDigest } = response;
    if (from !== peer.id || group !== identity.group) return `${peer.address} is ${from} of ${group}, not ${peer.id}`;
    if (ticketDigest !== this.digestOf(ticket)) {
      return `a connection claims to be ${peer.id}, which denies it at ${peer.address}`;
    }
    return undefined;
  }

  private digestOf(ticket: string): string {
    return this.host.checksums.hmacSha1(DIGEST_LABEL, Buffer.from(ticket)).toString('hex');
  }

  private async ask(identity: TransportIdentity, peer: Peer): Promise<Hello> {
    let query = this.queries.get(peer.address);
    if (query === undefined) {
      const request = { ...helloTo(identity, peer.id), isQuery: true };
      const response = this.queryWithRetry(peer, request).finally(() => this.queries.delete(peer.address));
      query = { response, waiting: 0 };
      this.queries.set(peer.address, query);
    }
    if (++query.waiting > MAX_WAITING_PER_QUERY) {
      throw new Error(`${MAX_WAITING_PER_QUERY} other connections are waiting for it`);
    }
    return query.response;
  }

  private async queryWithRetry(peer: Peer, request: Hello): Promise<Hello> {
    for (let tries = 1; ; tries++) {
      try {
        return await this.query(peer, request);
      } catch (error) {
        if (tries === TRIES) throw error;
        await sleep(this.host.timers, RETRY_MS * tries);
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
      const response = await this.ask(identity, peer);
      const address = response.peers?.find((member) => member.id === id)?.address;
      if (response.from !== peer.id || !address) throw new Error('not known there');
      return address;
    });
    return Promise.any(responses).catch(() => undefined);
  }
}

function reject(because: string): Admitted {
  return { accepted: false, because };
}
