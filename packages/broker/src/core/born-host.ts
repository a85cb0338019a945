import type { MessageInput } from '@batonmq/broker-store';
import { parseAddress } from '@batonmq/host';
import type { Peer, RemotingCommand } from '@batonmq/remoting';

/** Header field of our own on a request that a broker passes on: the address of the client. Anybody can set it: it gives no right. */
export const BORN_AT = 'batonBornAt';

/** The address of a client as messages have it: text that is none becomes `0.0.0.0:0`. */
export const bornHost = (address: string): MessageInput['bornHost'] =>
  parseAddress(address) ?? { host: '0.0.0.0', port: 0 };

/** Where the messages of a request come from. */
export const bornHostOf = (request: RemotingCommand, peer: Peer): MessageInput['bornHost'] =>
  bornHost(request.extFields[BORN_AT] ?? peer.remote);
