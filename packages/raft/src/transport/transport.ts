import { parseAddress } from '@batonmq/host';
import type { HostAndPort } from '@batonmq/host/internals';
import { RaftError } from '../errors';
import type { Message } from '../core/message';
import type { NodeId } from '../core/types';

/** A member of the group and where it listens, as `host:port`. */
export interface Peer {
  readonly id: NodeId;
  readonly address: string;
}

/** The local node and its peers. Connections from other groups and non-members are rejected. */
export interface TransportIdentity {
  readonly group: string;
  readonly id: NodeId;
  /** All members, this one included. */
  readonly peers: readonly Peer[];
  /** Addresses from the operator, used to look up unknown members. */
  readonly contacts?: readonly Peer[];
  /** As given to `setPeers`; 0 before. */
  readonly peersIndex?: number;
  readonly settledIndex?: number;
}

/** Callbacks through which a transport reports incoming messages and unreachable peers. */
export interface TransportReceiver {
  /** The node trusts `from`, and may keep the message and its buffers. */
  message(from: NodeId, message: Message): void;
  /** Messages to `peer` were dropped. */
  unreachable(peer: NodeId): void;
}

/**
 * Best-effort delivery between members. Messages may be lost, delayed or reordered, but not altered or misattributed.
 * Never blocks; drops messages when its buffers are full.
 */
export interface RaftTransport {
  /** Resolves when messages can be received. A rejection fails the start of the node. */
  start(identity: TransportIdentity, receiver: TransportReceiver): Promise<void>;
  /** Must neither throw nor call the receiver's `message` synchronously. Raft repeats what is lost. */
  send(to: NodeId, message: Message): void;
  /**
   * Updates the peers, which always include this node. An unknown node with a configuration above `settledIndex` is
   * also admitted if a peer or contact knows its address, since it may have been added while this node was down.
   * @param index of the newest configuration in the log, for the hello
   * @param settledIndex of the newest one that is committed
   */
  setPeers?(peers: readonly Peer[], index: number, settledIndex: number): void;
  /** Releases all resources. It may be called more than once. */
  stop(): Promise<void>;
}

/** @throws RaftError CONFIG */
export function addressOf(peer: Peer): HostAndPort {
  const address = parseAddress(peer.address);
  if (address === undefined) {
    throw new RaftError('CONFIG', `the address of raft peer ${peer.id} is '${peer.address}'`, {
      hint: 'expected host:port',
    });
  }
  return address;
}
