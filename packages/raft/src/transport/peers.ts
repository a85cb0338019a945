import type { Host } from '@batonmq/host';
import type { Message } from '../core/message';
import type { NodeId } from '../core/types';
import { RaftError } from '../errors';
import { decodeBatch } from '../proto/codec';
import type { Channel, PeerLink } from './peer-link';
import { PeerLinks } from './peer-links';
import type { Peer, TransportIdentity, TransportReceiver } from './transport';

/** The part of a transport that is independent of its protocol: the identity, the peer links and the receiver. */
export class Peers {
  private identity: TransportIdentity | undefined;
  private receiver: TransportReceiver | undefined;
  private readonly links: PeerLinks;

  constructor(
    host: Pick<Host, 'timers' | 'random' | 'log'>,
    connect: (peer: Peer, link: PeerLink) => Promise<Channel>,
  ) {
    this.links = new PeerLinks(host, connect, (peer) => this.receiver?.unreachable(peer));
  }

  /** Links are not opened until `set` is called. */
  start(identity: TransportIdentity, receiver: TransportReceiver): void {
    this.identity = identity;
    this.receiver = receiver;
  }

  /**
   * The local identity with its last known peers.
   * @throws RaftError STOPPED before `start`
   */
  get self(): TransportIdentity {
    if (this.identity === undefined) throw new RaftError('STOPPED', 'not started');
    return this.identity;
  }

  get running(): boolean {
    return this.receiver !== undefined;
  }

  /** See `RaftTransport.setPeers`. */
  set(peers: readonly Peer[], peersIndex: number, settledIndex: number): void {
    if (this.identity === undefined || this.receiver === undefined) return;
    this.identity = { ...this.identity, peers, peersIndex, settledIndex };
    const { id } = this.identity;
    this.links.set(
      peers.filter((peer) => peer.id !== id),
      settledIndex,
    );
  }

  send(to: NodeId, message: Message): void {
    this.links.get(to)?.send(message);
  }

  /**
   * An authenticated peer has connected.
   * @param unknownPeerIndex its configuration index, if it is not a known member
   */
  greeted(peer: Peer, unknownPeerIndex: number | undefined): void {
    if (unknownPeerIndex !== undefined) this.links.admit(peer, unknownPeerIndex);
    this.links.get(peer.id)?.connectNow();
  }

  /**
   * Decodes and delivers a batch.
   * @throws RaftError PROTOCOL
   */
  take(from: NodeId, batch: Buffer): void {
    for (const message of decodeBatch(batch)) this.receiver?.message(from, message);
  }

  stop(): void {
    this.receiver = undefined;
    this.links.stop();
  }
}
