import type { Host } from '@batonmq/host';
import type { RequestCatalog } from '@batonmq/protocol';
import type { Peer, RemotingCommand } from '@batonmq/remoting';
import {
  REQUEST_BYTES,
  clientMemoryOf,
  preparsedBytes,
  relayedRequest,
  retainedBytes,
  type BackpressureRule,
  type Reservation,
} from '@batonmq/remoting/internals';
import { POLL_BYTES } from '../call';

/** Sends wait unless their user could grow by this much more, so that its reads still find room. */
const HEADROOM = 1 / 8;

/**
 * Reserves the memory of the requests that the remoting port keeps until their response, to repeat them after a
 * failover.
 */
export class RelayMemory {
  private readonly pools: ReturnType<typeof clientMemoryOf>;

  /** Makes sends wait for memory, where `reserve` would reject them. */
  readonly sends: BackpressureRule = {
    limit: 'memory.requests',
    appliesTo: ({ code }) => this.catalog.get(code)?.kind === 'send',
    isOverloaded: (request, { user }) => {
      const { requests } = this.pools;
      if (requests.used < HEADROOM * requests.capacity) return false;
      return !requests.hasRoom(user, REQUEST_BYTES + bytesOf(request, true) + HEADROOM * requests.usedBy(user));
    },
  };

  constructor(
    host: Pick<Host, 'limits'>,
    private readonly catalog: RequestCatalog,
  ) {
    this.pools = clientMemoryOf(host);
  }

  /** A long poll counts as state, so that idle consumers cannot displace sends. @throws RequestRejected SYSTEM_BUSY */
  reserve(request: RemotingCommand, { user }: Pick<Peer, 'user'>): Reservation {
    const type = this.catalog.get(request.code);
    if (type?.pollTimeOf(request)) return this.pools.state.payer(user).reserve(POLL_BYTES + bytesOf(request, false));
    const isControl = type?.kind === 'control';
    return this.pools.requests
      .payer(user, isControl)
      .reserve(REQUEST_BYTES + bytesOf(request, isControl || type?.kind === 'send'));
  }
}

/** @param isBrief a body keeps its whole network buffer alive, but hundreds of brief requests can share one */
function bytesOf(request: RemotingCommand, isBrief: boolean): number {
  const { header, body = [] } = relayedRequest(request);
  let bytes = retainedBytes(header) + retainedBytes(request.remark);
  for (const chunk of Buffer.isBuffer(body) ? [body] : body) {
    bytes += isBrief ? chunk.length + preparsedBytes(chunk) : retainedBytes(chunk);
  }
  return bytes;
}
