import type { Clock } from '@batonmq/host';
import type { RequestCatalog } from '@batonmq/protocol';
import { ResponseCode, type Peer, type RemotingCommand, type Response } from '@batonmq/remoting';
import { relayedRequest, type BackpressureRule } from '@batonmq/remoting/internals';

/** Enough for 320 MiB/s at a latency of 100 ms, and little enough for a busy broker to store before the deadline. */
const WINDOW_BYTES = 32 << 20;
/** A group that has stored nothing for this long is failing, and not merely busy. */
const STALLED_MS = 1000;

/**
 * Limits the bytes of sends that one user has in flight to one replica group.
 *
 * Each client has its own broker connection, and a broker reads all of them at the same time. Without the window, the
 * sends of a large burst would all finish late and miss their deadline, and the proxy would report a healthy group as
 * unreachable.
 *
 * The window does not apply to a failing group, because a waiting send also delays its client's sends to the other
 * groups.
 */
export class SendWindow implements BackpressureRule {
  readonly limit = 'sendWindow';
  /** By user and group, while sends are in flight. */
  private readonly windows = new Map<string, { bytes: number; progressMs: number }>();

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly catalog: RequestCatalog,
  ) {}

  appliesTo({ code }: RemotingCommand): boolean {
    return this.catalog.get(code)?.kind === 'send';
  }

  isOverloaded(request: RemotingCommand, peer: Pick<Peer, 'user'>): boolean {
    const window = this.windows.get(this.keyOf(request, peer));
    if (window === undefined || window.bytes < WINDOW_BYTES) return false;
    return this.clock.monotonicMs() - window.progressMs < STALLED_MS;
  }

  /** Counts a send until `forwarding` has settled, and returns its outcome. */
  async track(request: RemotingCommand, peer: Pick<Peer, 'user'>, forwarding: Promise<Response>): Promise<Response> {
    const key = this.keyOf(request, peer);
    const bytes = bodyBytesOf(request);
    const window = this.windows.get(key) ?? { bytes: 0, progressMs: this.clock.monotonicMs() };
    this.windows.set(key, window);
    window.bytes += bytes;
    try {
      const response = await forwarding;
      if (response.code === ResponseCode.SUCCESS) window.progressMs = this.clock.monotonicMs();
      return response;
    } finally {
      window.bytes -= bytes;
      if (window.bytes === 0 && this.windows.get(key) === window) this.windows.delete(key);
    }
  }

  private keyOf(request: RemotingCommand, { user = '' }: Pick<Peer, 'user'>): string {
    return `${user}\n${this.catalog.get(request.code)?.brokerNameOf(request) ?? ''}`;
  }
}

/** Reading `request.body` would copy a body that has arrived in several chunks. */
function bodyBytesOf(request: RemotingCommand): number {
  const { body = [] } = relayedRequest(request);
  return Buffer.isBuffer(body) ? body.length : body.reduce((sum, chunk) => sum + chunk.length, 0);
}
