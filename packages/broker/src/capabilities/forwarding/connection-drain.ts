import type { Cancel, Host } from '@batonmq/host';
import type { Peer, RemotingCommand, Response } from '@batonmq/remoting';

/**
 * Idle time before a connection is closed. Closing between two requests is risky: a client with many threads already
 * has the next one in flight, and Go and pre-5.0 Java clients would wait 3 s for its response.
 */
const IDLE_MS = 500;
/** The required idle time falls to zero over this period, so that the longest pause of a busy client is used. */
const GRACE_MS = 4000;
/** After this, a connection is closed even with requests in flight. */
const DEADLINE_MS = 6000;
const CHECK_MS = 20;

interface Activity {
  readonly firstMs: number;
  lastMs: number;
  /** Requests in flight; true for a long poll, which does not keep the connection open. */
  readonly pending: Map<RemotingCommand, boolean>;
}

/** Closes the supervisor's connections once the broker is back, so that their clients reconnect to it. */
export class ConnectionDrain {
  private readonly connections = new Map<Peer, Activity>();
  private startedMs: number | undefined;
  private cancelCheck: Cancel | undefined;

  /** @param aborted the response to requests that are in flight at the close; older clients would wait for a timeout */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly aborted: Response,
  ) {}

  start(): void {
    this.startedMs = this.host.clock.monotonicMs();
    this.scheduleCheck();
  }

  stop(): void {
    this.cancelCheck?.();
    this.cancelCheck = undefined;
    this.startedMs = undefined;
  }

  /** Counts a request as in flight until `response` settles. */
  async track(
    peer: Peer,
    request: RemotingCommand,
    isLongPoll: boolean,
    response: Promise<Response>,
  ): Promise<Response> {
    const { clock } = this.host;
    const activity = this.connections.get(peer) ?? { firstMs: clock.monotonicMs(), lastMs: 0, pending: new Map() };
    this.connections.set(peer, activity);
    activity.lastMs = clock.monotonicMs();
    activity.pending.set(request, isLongPoll);
    this.scheduleCheck();
    try {
      return await response;
    } finally {
      activity.pending.delete(request);
      activity.lastMs = clock.monotonicMs();
    }
  }

  forget(peer: Peer): void {
    this.connections.delete(peer);
  }

  private scheduleCheck(): void {
    const { startedMs } = this;
    if (startedMs === undefined || this.connections.size === 0) return;
    this.cancelCheck ??= this.host.timers.after(CHECK_MS, () => {
      this.cancelCheck = undefined;
      this.closeIdle(startedMs);
      this.scheduleCheck();
    });
  }

  private closeIdle(startedMs: number): void {
    const nowMs = this.host.clock.monotonicMs();
    for (const [peer, { firstMs, lastMs, pending }] of this.connections) {
      const drainingMs = nowMs - Math.max(startedMs, firstMs);
      const isIdle =
        nowMs - lastMs >= IDLE_MS * (1 - drainingMs / GRACE_MS) &&
        [...pending.values()].every((isLongPoll) => isLongPoll);
      if (!isIdle && drainingMs < DEADLINE_MS) continue;
      for (const request of pending.keys()) peer.respond(request, this.aborted);
      this.forget(peer);
      // The next request of a busy client may be on its way. After a reset, pre-5.0 Java clients retry it at once.
      if (nowMs - lastMs < IDLE_MS) peer.reset();
      else peer.close();
    }
  }
}
