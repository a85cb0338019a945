import { ForwardingHeader } from '@batonmq/protocol';
import type { Peer, RemotingCommand } from '@batonmq/remoting';
import type { Tenants } from '../limits/tenants';
import type { ClientContext } from './message-hooks';

/** The original client of a request that a slave or a proxy may have forwarded. */
export const clientOf = (tenants: Pick<Tenants, 'userOf'>, request: RemotingCommand, peer: Peer): ClientContext => ({
  clientAddress: ForwardingHeader.field(request, 'bornAt') ?? peer.remote,
  user: tenants.userOf(request),
});
