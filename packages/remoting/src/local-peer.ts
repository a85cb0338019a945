import type { Cancel, Host } from '@batonmq/host';
import { InFlight } from '@batonmq/host/internals';
import { joined } from './chunked-body';
import {
  FLAG_ONEWAY,
  FLAG_RESPONSE,
  PROTOCOL_LANGUAGE,
  PROTOCOL_VERSION,
  isOneway,
  type OutgoingRequest,
  type RemotingCommand,
  type Response,
} from './command';
import { RemotingError } from './errors';
import { nextPeerId, responseToFailure, type Peer } from './peer';
import { ResponseCode } from './response-code';
import type { RequestRouter } from './router';
import { UnreadResponses } from './unread-responses';

/** A server in the same process, called without a socket (like Netty's LocalChannel). */
export interface LocalServer {
  /** `host:port`, as registered with the name servers. */
  readonly address: string;
  readonly router: RequestRouter;
  /** Called when a local client connects. It keeps the present `router` until it is closed. */
  peerOpened?(peer: Peer): void;
  /** Called when a local client disconnects. */
  peerClosed(peer: Peer): void;
}

interface Pending {
  resolve(response: RemotingCommand): void;
  reject(error: Error): void;
  readonly cancelTimer: Cancel;
}

interface QueuedRequest {
  /** Undefined once it has timed out. */
  command: RemotingCommand | undefined;
}

/** Runs tasks in order, each again for as long as it returns true. */
type Schedule = (task: () => boolean) => void;

const immediately: Schedule = (task) => {
  while (task());
};

type LocalPeerHost = Pick<Host, 'clock' | 'timers' | 'log' | 'limits'>;

/**
 * One end of an in-process connection. Commands are passed by reference, without encoding.
 *
 * A request joins the `incoming` queue of the other end. That end handles it when its `schedule` allows, unless too
 * many of its responses are `unread`. So a local client gets the same backpressure as one behind a socket.
 */
export class LocalPeer implements Peer {
  readonly id = nextPeerId();

  closed = false;
  user: string | undefined;
  private other: LocalPeer | undefined;
  /** The requests that this end has sent, until their response or timeout. */
  private readonly pending = new InFlight<Pending>();
  /** The requests of the other end that have not been handled yet. */
  private readonly incoming: QueuedRequest[] = [];
  /** The responses that this end has sent. */
  private readonly unread: UnreadResponses;

  private constructor(
    private readonly host: LocalPeerHost,
    readonly remote: string,
    /** Handles requests from the other end. */
    private readonly router: RequestRouter,
    private readonly onClosed: (peer: LocalPeer) => void,
    private readonly schedule: Schedule = immediately,
  ) {
    this.unread = new UnreadResponses(host.timers, () => schedule(this.handleNextRequest));
  }

  /**
   * @param router handles requests from the server
   * @param schedule runs the handlers of the server, and delivers responses that have a body. Default: immediately
   * @returns the client end
   */
  static connect(
    host: LocalPeerHost,
    server: LocalServer,
    router: RequestRouter,
    onClosed: () => void,
    schedule?: Schedule,
  ): LocalPeer {
    const clientEnd = new LocalPeer(host, server.address, router, onClosed);
    const serverEnd = new LocalPeer(host, server.address, server.router, (peer) => server.peerClosed(peer), schedule);
    clientEnd.other = serverEnd;
    serverEnd.other = clientEnd;
    server.peerOpened?.(serverEnd);
    return clientEnd;
  }

  get busy(): boolean {
    return this.unread.isFull;
  }

  get lastActiveMs(): number {
    return this.host.clock.monotonicMs();
  }

  invoke(request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand> {
    if (this.closed) return Promise.reject(this.closedError());
    return new Promise((resolve, reject) => {
      const opaque = this.pending.nextId();
      const cancelTimer = this.host.timers.after(timeoutMs, () => {
        const late = `no response from ${this.remote} to request ${request.code} within ${Math.round(timeoutMs)} ms`;
        // The caller releases its budget for the body now, so the queue must not keep the body.
        if (queued !== undefined) queued.command = undefined;
        this.settle(opaque)?.reject(new RemotingError('REQUEST_TIMEOUT', late));
      });

      this.pending.add({ resolve, reject, cancelTimer }, opaque);
      const queued = this.send(request, opaque, 0);
    });
  }

  oneway(request: OutgoingRequest): boolean {
    if (this.closed) return false;
    this.send(request, 0, FLAG_ONEWAY);
    return true;
  }

  respond(request: RemotingCommand, outcome: Response): void {
    const { code, remark, header = {}, body } = outcome;
    request.onResponse?.(outcome);
    const tookMs = this.host.clock.monotonicMs() - (request.arrivedMs ?? 0);
    const result = isOneway(request) ? 'oneway' : this.closed ? 'cancelled' : 'success';
    this.router.counts.record(request.code, code, tookMs, result, request.wasSuspended);
    if (code !== ResponseCode.SUCCESS) this.router.onUnsuccessful?.(request, code);
    if (result !== 'success') return;

    const whole = joined(body);
    const { opaque } = request;
    const response: RemotingCommand = {
      code,
      language: PROTOCOL_LANGUAGE,
      version: PROTOCOL_VERSION,
      opaque,
      flag: FLAG_RESPONSE,
      remark,
      extFields: header,
      serializeType: 'JSON',
      body: whole?.length === 0 ? undefined : whole,
    };
    const bytes = whole?.length ?? 0;
    if (bytes === 0) this.deliver(response);
    else this.scheduleDelivery(response, bytes);
  }

  fail(request: RemotingCommand, error: unknown): void {
    this.respond(request, responseToFailure(this.host.log, this, request, error));
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    for (const opaque of this.pending.ids()) this.settle(opaque)?.reject(this.closedError());
    this.onClosed(this);
    this.other?.close();
  }

  reset(): void {
    this.close();
  }

  private send({ code, header = {}, body }: OutgoingRequest, opaque: number, flag: number): QueuedRequest | undefined {
    const { other } = this;
    if (other === undefined) return undefined;

    // Written out because an object spread would dominate the cost of this method.
    const command: RemotingCommand = {
      code,
      language: PROTOCOL_LANGUAGE,
      version: PROTOCOL_VERSION,
      opaque,
      flag,
      remark: undefined,
      extFields: header,
      serializeType: 'JSON',
      body: joined(body),
      arrivedMs: this.host.clock.monotonicMs(),
    };

    const queued = { command };
    other.incoming.push(queued);
    // A longer queue is already scheduled, or will be when `unread` has room.
    if (other.incoming.length === 1) other.schedule(other.handleNextRequest);
    return queued;
  }

  /** @returns whether to call it again */
  private readonly handleNextRequest = (): boolean => {
    if (this.unread.isFull) return false;
    const request = this.incoming.shift()?.command;
    if (request !== undefined && this.isStillWanted(request)) this.router.dispatch(request, this);
    return this.incoming.length > 0;
  };

  private isStillWanted(request: RemotingCommand): boolean {
    return isOneway(request) ? !this.closed : this.other?.pending.has(request.opaque) === true;
  }

  /** One message can wake thousands of polls, and decoding a response takes much longer than sending it. */
  private scheduleDelivery(response: RemotingCommand, bytes: number): void {
    this.unread.markQueued(bytes);
    this.schedule(() => {
      this.deliver(response);
      this.unread.markDelivered(bytes);
      return false;
    });

    // Backpressure cannot stop the responses to suspended requests, so the connection is closed, as a socket would be.
    const { limits } = this.host;
    if (this.unread.bytes <= limits.bytesOf('memory.output')) return;
    limits.reached('memory.output', this.user, 'closing the connection of the local proxy');
    this.close();
  }

  private deliver(response: RemotingCommand): void {
    this.other?.settle(response.opaque)?.resolve(response);
  }

  private settle(opaque: number): Pending | undefined {
    const waiting = this.pending.take(opaque);
    waiting?.cancelTimer();
    return waiting;
  }

  private closedError(): RemotingError {
    return new RemotingError('CONNECTION_CLOSED', `the connection to ${this.remote} is closed`);
  }
}
