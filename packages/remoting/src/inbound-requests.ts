import type { Cancel } from '@batonmq/host';
import type { TimeShares } from '@batonmq/host/internals';
import { isOneway, type RemotingCommand } from './command';
import { hasLargeJson, type LargeBodyParser } from './large-body-parser';
import type { Peer, PeerOptions } from './peer';
import { retainedBytes } from './retained-bytes';
import type { RequestRouter } from './router';

const weakly = (task: WeakRef<() => void>) => (): void => task.deref()?.();

/**
 * Passes the requests of one connection to the router, in order. It defers them, and stops reading, in two cases:
 * - The client has not read earlier responses. That ends when the output has drained.
 * - The connection has just authenticated. That ends at its user's next turn on the event loop.
 */
export class InboundRequests {
  /** Set while requests are deferred. */
  private resumeReading: Cancel | undefined;
  /** The requests that were decoded after reading had been paused. */
  private deferred: RemotingCommand[] = [];
  /** The memory of the first authenticated request, while it waits for its user's turn. */
  private firstRequestBytes = 0;

  constructor(
    private readonly peer: Peer & { pause(): Cancel },
    private readonly router: RequestRouter,
    private readonly options: Pick<PeerOptions, 'inputBudget' | 'largeBodyParser'>,
    private readonly shares: TimeShares | undefined,
  ) {}

  receive(request: RemotingCommand): void {
    if (this.resumeReading !== undefined) this.deferred.push(request);
    else if (this.peer.user === undefined && this.shares !== undefined) this.receiveAnonymous(request, this.shares);
    else this.dispatch(request);
  }

  /** Stops reading, and defers the requests that have been read already. */
  defer(): void {
    this.resumeReading ??= this.peer.pause();
  }

  onOutputDrained(): void {
    const awaitsFirstTurn = this.firstRequestBytes > 0;
    if (!awaitsFirstTurn) this.endDeferral();
  }

  /** @param wasGraceful a client may close as soon as it has written a one-way request, which is then still handled */
  onClosed(wasGraceful: boolean): void {
    this.setFirstRequestBytes(0);
    for (const request of this.deferred.splice(0)) {
      if (wasGraceful && isOneway(request)) this.dispatch(request);
    }
  }

  /**
   * Only authenticates in the anonymous turn. Otherwise a user could escape its share with a connection per request.
   */
  private receiveAnonymous(request: RemotingCommand, shares: TimeShares): void {
    this.router.identify(request, this.peer);
    const { user } = this.peer;
    if (user === undefined) return this.dispatch(request);

    this.deferred.push(request);
    this.defer();
    this.setFirstRequestBytes(retainedBytes(request));
    // The connection limit does not count a closed connection, so the queue must not keep one alive.
    shares.run(user, weakly(new WeakRef(this.onFirstTurn)));
  }

  private readonly onFirstTurn = (): void => {
    this.setFirstRequestBytes(0);
    this.endDeferral();
  };

  private setFirstRequestBytes(bytes: number): void {
    this.options.inputBudget?.addWaiting(this.peer.user, bytes - this.firstRequestBytes);
    this.firstRequestBytes = bytes;
  }

  private endDeferral(): void {
    const { resumeReading, deferred } = this;
    if (resumeReading === undefined) return;
    this.resumeReading = undefined;
    this.deferred = [];
    // The responses to these requests may fill the output again. The remaining ones are then deferred again.
    for (const request of deferred) this.receive(request);
    resumeReading();
  }

  private dispatch(request: RemotingCommand): void {
    const { largeBodyParser } = this.options;
    if (largeBodyParser !== undefined && hasLargeJson(request, this.router.typeOf(request.code)?.body)) {
      this.dispatchLargeJson(request, largeBodyParser).catch((error: unknown) => this.peer.fail(request, error));
    } else {
      this.router.dispatch(request, this.peer);
    }
  }

  /** Authorization may need the parsed body, so access control runs in two parts, before and after the parser. */
  private async dispatchLargeJson(request: RemotingCommand, parser: LargeBodyParser): Promise<void> {
    const { peer, router } = this;
    const rejection = await router.screen(request, peer);
    if (rejection !== undefined) return peer.respond(request, rejection);
    await parser.read(request, () => !peer.closed, router.typeOf(request.code)?.body, peer.user);
    if (!peer.closed) router.dispatch(request, peer);
  }
}
