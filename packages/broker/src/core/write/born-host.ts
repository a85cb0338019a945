import type { MessageInput } from '@batonmq/broker-store';
import { parseAddress } from '@batonmq/host';
import { ForwardingHeader } from '@batonmq/protocol';
import type { Peer, RemotingCommand } from '@batonmq/remoting';

/** The store caches born hosts, and any client can name one. */
const MAX_LENGTH = 300;

/** Parses a client address. An invalid address becomes `0.0.0.0:0`. */
const bornHost = (address: string): MessageInput['bornHost'] => parseAddress(address) ?? { host: '0.0.0.0', port: 0 };

/** The last result for each connection, whose sends nearly always have the same address. */
const lastOf = new WeakMap<Peer, { readonly address: string; readonly parsed: MessageInput['bornHost'] }>();

/** The born host for the messages of a request. */
export function bornHostOf(request: RemotingCommand, peer: Peer): MessageInput['bornHost'] {
  const address = ForwardingHeader.field(request, 'bornAt') ?? peer.remote;
  if (address.length > MAX_LENGTH) return bornHost(peer.remote);
  const last = lastOf.get(peer);
  if (last?.address === address) return last.parsed;
  const parsed = bornHost(address);
  lastOf.set(peer, { address, parsed });
  return parsed;
}
