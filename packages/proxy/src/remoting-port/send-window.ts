import { declareLimit, type Clock } from '@batonmq/host';
import type { RequestCatalog } from '@batonmq/protocol';
import { ResponseCode, type Peer, type RemotingCommand, type Response } from '@batonmq/remoting';
import { relayedRequest, type BackpressureRule } from '@batonmq/remoting/internals';
import { LRUCache } from '@batonmq/host/lru-cache';

const MIB = 1 << 20;
/** The window of a group whose rate is not known yet. */
const MIN_WINDOW_BYTES = MIB;
/** Enough for 320 MiB/s at a latency of 100 ms. */
const MAX_WINDOW_BYTES = 32 * MIB;
/**
 * A busy group acknowledges such sends many times a second. After `SMALL_SEND_MS` without progress they get the largest
 * window, so that a group's failure hardly delays the ordinary traffic to other groups.
 */
const SMALL_SEND_BYTES = 64 << 10;
const SMALL_SEND_MS = 200;
/** The time over which a group's rate is averaged. */
const AVERAGE_MS = 1000;
/** A group that has stored nothing for this long, per MiB of its largest send, is failing and not merely busy. */
const STALLED_MS = 1000;
const MAX_STALLED_MS = 2000;
/** The sends that have waited for a group, also in their sockets, are forwarded within this time after it stalls. */
const RELEASE_MS = 250;
const MAX_WINDOWS = 20_000;

interface Window {
  /** In flight. */
  bytes: number;
  /** What the group had stored at `progressMs`, with a weight that decays over `AVERAGE_MS`. */
  recentBytes: number;
  /** When the group last stored a send, or got one while it had none. */
  progressMs: number;
  stalledAfterMs: number;
  /** When the first send was delayed after `progressMs`. */
  delayedSinceMs: number | undefined;
}

/**
 * Limits the sends that one user has in flight to one replica group to what the group stores in half a second.
 *
 * Each client has its own broker connection, and a broker reads all of them at the same time. Without the window, the
 * sends of a large burst would all finish late and miss their deadline, and the proxy would report a healthy group as
 * unreachable.
 *
 * The window does not apply to a failing group, because a waiting send also delays its client's sends to the other
 * groups. The time that a send has waited for such a group counts against its deadline.
 */
export class SendWindow implements BackpressureRule {
  readonly limit = declareLimit('sendWindow');
  /** By user and group. */
  private readonly windows = new LRUCache<string, Window>({
    maxSize: MAX_WINDOWS,
    sizeCalculation: (_, key) => Math.ceil(key.length / 256),
  });

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly catalog: RequestCatalog,
  ) {}

  appliesTo({ code }: RemotingCommand): boolean {
    return this.catalog.get(code)?.kind === 'send';
  }

  isOverloaded(request: RemotingCommand, peer: Pick<Peer, 'user'>): boolean {
    const window = this.windows.get(this.keyOf(request, peer));
    if (window === undefined || window.bytes < MIN_WINDOW_BYTES) return false;
    if (window.bytes < Math.min(window.recentBytes / 2, MAX_WINDOW_BYTES)) return false;
    const nowMs = this.clock.monotonicMs();
    const isSmall = window.bytes < MAX_WINDOW_BYTES && bodyBytesOf(request) < SMALL_SEND_BYTES;
    if (nowMs - window.progressMs >= (isSmall ? SMALL_SEND_MS : window.stalledAfterMs)) return false;
    window.delayedSinceMs ??= nowMs;
    return true;
  }

  /**
   * Counts a send while it is forwarded, and returns its outcome.
   * @param forward is told for how long the send has already waited for a failing group
   */
  async track(
    request: RemotingCommand,
    peer: Pick<Peer, 'user'>,
    forward: (waitedMs: number) => Promise<Response>,
  ): Promise<Response> {
    const window = this.windowOf(this.keyOf(request, peer));
    const bytes = bodyBytesOf(request);
    const nowMs = this.clock.monotonicMs();
    if (window.bytes === 0) {
      recordProgress(window, 0, nowMs);
      window.stalledAfterMs = STALLED_MS;
    }
    window.stalledAfterMs = Math.max(window.stalledAfterMs, Math.min((STALLED_MS * bytes) / MIB, MAX_STALLED_MS));
    window.bytes += bytes;
    const stalledMs = nowMs - window.progressMs - window.stalledAfterMs;
    const hasWaited = stalledMs >= 0 && stalledMs < RELEASE_MS;
    try {
      const response = await forward(hasWaited ? nowMs - (window.delayedSinceMs ?? nowMs) : 0);
      if (response.code === ResponseCode.SUCCESS) recordProgress(window, bytes, this.clock.monotonicMs());
      return response;
    } finally {
      window.bytes -= bytes;
    }
  }

  private windowOf(key: string): Window {
    const known = this.windows.get(key);
    if (known !== undefined) return known;
    const window = {
      bytes: 0,
      recentBytes: 0,
      progressMs: -Infinity,
      stalledAfterMs: STALLED_MS,
      delayedSinceMs: undefined,
    };
    this.windows.set(key, window);
    return window;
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

function recordProgress(window: Window, storedBytes: number, nowMs: number): void {
  window.recentBytes = window.recentBytes * Math.exp((window.progressMs - nowMs) / AVERAGE_MS) + storedBytes;
  window.progressMs = nowMs;
  window.delayedSinceMs = undefined;
}
