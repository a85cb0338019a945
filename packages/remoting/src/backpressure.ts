import type { Cancel, Host } from '@batonmq/host';
import type { LimitName } from '@batonmq/host/internals';
import { inputBudgetOf } from './client-memory';
import type { RemotingCommand } from './command';
import type { InputBudget } from './input-budget';
import { LimitExceeded } from './limit-exceeded';
import type { Peer } from './peer';
import { contentBytesOf } from './relay';
import { HELD, type RequestInterceptor, type RequestRouter } from './router';

/** Which requests a {@link Backpressure} delays, and for how long. */
export interface BackpressureRule {
  readonly limit: LimitName;
  appliesTo(request: RemotingCommand): boolean;
  /** Asked again for each waiting request. It must become false without the help of the requests that wait. */
  isOverloaded(request: RemotingCommand, peer: Peer): boolean;
  /** Set if a request must not take effect after its client has given up and closed the connection. */
  readonly dropsAbandoned?: boolean;
}

/** The waiting requests of one connection, oldest first. */
interface Backlog {
  readonly user: string | undefined;
  readonly requests: { readonly request: RemotingCommand; readonly bytes: number }[];
  bytes: number;
  resume: Cancel | undefined;
}

/** A connection is read until so much of it waits, so that its acks and heartbeats can overtake its sends. */
const READ_AHEAD_BYTES = 1 << 20;
/** The memory of a decoded request besides its content. */
const COMMAND_BYTES = 1024;
/** An overload may show only in the next event-loop tick, so one tick releases no more than this. */
const BYTES_PER_TICK = 1 << 20;
const POLL_MS = 2;

/**
 * Slows clients down instead of rejecting them. During an overload, requests of one kind wait in the order of their
 * connection, and connections are served in rotation. A connection with many waiting requests is no longer read.
 * @example router.intercept(new Backpressure(host, router, rule).intercept);
 */
export class Backpressure {
  private readonly backlogs = new Map<Peer, Backlog>();
  private readonly input: InputBudget;
  /** What closed connections have left waiting. Neither a pause nor the connection limit bounds it. */
  private abandonedBytes = 0;

  constructor(
    private readonly host: Pick<Host, 'limits' | 'clock' | 'timers' | 'network'>,
    private readonly router: RequestRouter,
    private readonly rule: BackpressureRule,
  ) {
    this.input = inputBudgetOf(host);
  }

  /** The connections that have waiting requests. */
  get delayedPeers(): Peer[] {
    return [...this.backlogs.keys()];
  }

  /** Whether a request of this connection is waiting. */
  isDelaying(peer: Peer): boolean {
    return (this.backlogs.get(peer)?.requests.length ?? 0) > 0;
  }

  readonly intercept: RequestInterceptor = (request, peer) => {
    const { rule, backlogs, host } = this;
    if (!rule.appliesTo(request) || (!backlogs.has(peer) && !rule.isOverloaded(request, peer))) return undefined;
    // Access control rejects such a request next. It must not occupy memory until then.
    if (this.router.isUnauthenticated(peer)) return undefined;
    if (this.abandonedBytes > host.limits.bytesOf('memory.input')) {
      throw new LimitExceeded(
        host.limits,
        'memory.input',
        peer.user,
        'too many requests of closed connections are waiting',
      );
    }
    host.limits.reached(rule.limit, peer.user, 'delaying requests until earlier ones have been processed');
    if (backlogs.size === 0) host.timers.endOfTick(this.releaseSome);
    const backlog = backlogs.get(peer) ?? { user: peer.user, requests: [], bytes: 0, resume: undefined };
    const bytes = COMMAND_BYTES + contentBytesOf(request);
    backlogs.set(peer, backlog);
    backlog.requests.push({ request, bytes });
    this.count(peer, backlog, bytes);
    return HELD;
  };

  private readonly releaseSome = (): void => {
    const { backlogs, rule, host } = this;
    let releasedBytes = 0;
    // The iteration also visits the connections that it moves to the end.
    for (const [peer, backlog] of backlogs) {
      const [next] = backlog.requests;
      if (next === undefined || rule.isOverloaded(next.request, peer)) continue;
      backlog.requests.shift();
      this.count(peer, backlog, -next.bytes);
      if (!(peer.closed && rule.dropsAbandoned)) this.router.resume(next.request, peer, this.intercept);
      backlogs.delete(peer);
      if (backlog.requests.length > 0) backlogs.set(peer, backlog);
      releasedBytes += next.bytes;
      if (releasedBytes >= BYTES_PER_TICK) break;
    }
    this.abandonedBytes = 0;
    for (const [peer, { bytes }] of backlogs) if (peer.closed) this.abandonedBytes += bytes;
    if (backlogs.size === 0) return;
    if (releasedBytes > 0) host.timers.endOfTick(this.releaseSome);
    else host.timers.after(POLL_MS, this.releaseSome);
  };

  private count(peer: Peer, backlog: Backlog, bytes: number): void {
    backlog.bytes += bytes;
    this.input.addWaiting(backlog.user, bytes);
    if (backlog.bytes > (this.input.hasBacklog ? 0 : READ_AHEAD_BYTES)) {
      backlog.resume ??= peer.pause?.();
    } else {
      backlog.resume?.();
      backlog.resume = undefined;
    }
  }
}
