import { ResponseCode, type Peer, type RemotingCommand, type Response } from '@batonmq/remoting';
import { isOneway, understandsGoAway } from '@batonmq/remoting/internals';

/** Tracks the requests in flight on a client's connection, so that closing it from either side loses none. */
export class ClientConnection {
  private readonly longPolls = new Set<RemotingCommand>();
  private calls = 0;
  private state: 'serving' | 'draining' | 'rejecting' = 'serving';
  private hasSentGoAway = false;

  /**
   * @param hasDelayedRequests whether backpressure holds requests that have not reached `serve` yet
   * @param onFinished called when the connection is closed and no request needs a broker any more
   */
  constructor(
    private readonly peer: Peer,
    private readonly hasDelayedRequests: () => boolean,
    private readonly onFinished: () => void,
  ) {}

  /** Whether the responses to long polls can no longer be delivered. */
  get isEnding(): boolean {
    return this.state !== 'serving' || this.peer.closed;
  }

  /** Responds to a request with the outcome of `work`. Never rejects. */
  async serve(request: RemotingCommand, isLongPoll: boolean, work: () => Promise<Response>): Promise<void> {
    const { peer, longPolls, state } = this;
    const canGoElsewhere = isLongPoll || state === 'rejecting' || understandsGoAway(request);
    if (state !== 'serving' && canGoElsewhere && !isOneway(request)) {
      this.sendElsewhere(request);
      return this.finishIfIdle();
    }
    if (isLongPoll) longPolls.add(request);
    else this.calls += 1;
    const takeTurn = (): boolean => !isLongPoll || longPolls.delete(request);
    try {
      const response = await work();
      if (takeTurn()) peer.respond(request, response);
    } catch (error) {
      if (takeTurn()) peer.fail(request, error);
    }
    if (!isLongPoll) this.calls -= 1;
    this.finishIfIdle();
  }

  /**
   * Closes the connection as soon as no request is in flight. Long polls get a response now, because a 4.x client
   * would wait for their timeout. New requests are served only if the client would not repeat them elsewhere.
   */
  drain(): void {
    this.state = 'draining';
    for (const request of this.longPolls) this.sendElsewhere(request);
    this.longPolls.clear();
    this.finishIfIdle();
  }

  /** Ends the draining of a connection that is never idle, or that was sent GO_AWAY. */
  rejectNewRequests(): void {
    this.state = 'rejecting';
    this.finishIfIdle();
  }

  /** Must be called when the peer has closed. One-way requests that it sent before are still forwarded. */
  finishIfIdle(): void {
    if (this.calls > 0 || !this.isEnding) return;
    if (this.state !== 'serving' && this.hasDelayedRequests()) return;
    // After GO_AWAY, Java no longer fails this connection's requests when it closes. A send that is already on its way
    // would use up its whole timeout and not be retried, so the connection stays open to respond to it.
    if (this.state === 'draining' && this.hasSentGoAway && !this.peer.closed) return;
    if (!this.peer.closed) this.peer.close();
    this.onFinished();
  }

  private sendElsewhere(request: RemotingCommand): void {
    const code = understandsGoAway(request) ? ResponseCode.GO_AWAY : ResponseCode.SERVICE_NOT_AVAILABLE;
    if (code === ResponseCode.GO_AWAY) this.hasSentGoAway = true;
    this.peer.respond(request, { code, remark: 'this proxy is stopping' });
  }
}
