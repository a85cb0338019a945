import {
  errorFields,
  type Cancel,
  type Connection,
  type Host,
  type Lifecycle,
  type ListenAddress,
  type Listener,
} from '@batonmq/host';
import { clientMemoryOf, inputBudgetOf } from './client-memory';
import type { RemotingCommand } from './command';
import { RemotingError } from './errors';
import { LargeBodyParser } from './large-body-parser';
import type { Peer, PeerOptions } from './peer';
import { PortInput, type InputFilter } from './port-input';
import { RemotingPeer } from './remoting-peer';
import { ResponseCode } from './response-code';
import { HELD, RequestRouter, type RequestHandler } from './router';

/** Detects another protocol by a connection's first bytes and takes over the connection. */
export interface ProtocolDetector {
  /** Called with all bytes received so far, until it returns 'yes' or 'no'. */
  matches(firstBytes: Buffer): 'yes' | 'no' | 'need-more';
  /** Takes ownership of the connection. The inspected bytes have been pushed back. */
  take(connection: Connection): void;
  /** Whether `take` honours `Connection.refusal`. Otherwise it gets no such connection. @internal */
  readonly tellsRefusal?: boolean;
}

/** Options of {@link RemotingServer}. */
export interface RemotingServerOptions extends PeerOptions {
  /** The bind address; the default, `0.0.0.0`, is all interfaces. */
  readonly host?: string | undefined;
  /** The default, 0, picks a free port. */
  readonly port?: number | undefined;
  /** Closes connections without traffic for this long (serverChannelMaxIdleTimeSeconds). Default 120,000. */
  readonly idleMs?: number;
  /** Exempts a connection from `idleMs`, while a request that may take longer is running. */
  readonly isWaiting?: (peer: Peer) => boolean;
  /** Default: the host's TLS configuration. */
  readonly tls?: ListenAddress['tls'];
  /** Diverts the connections of another protocol on the same port. */
  readonly protocolDetector?: ProtocolDetector;
  /**
   * Gives the port reserved connections, so that clients at the connection limit cannot lock the cluster's nodes out. A
   * reserved connection is closed if this returns true for its first request.
   * @internal
   */
  readonly isFromApplication?: (request: RemotingCommand) => boolean;
  /**
   * For a port that no node uses: these requests are served beyond the connection limit too, so that an operator can
   * learn of that limit. Any other request closes such a connection, which lasts only for seconds anyway.
   * @internal
   */
  readonly isServedBeyondLimit?: (request: RemotingCommand) => boolean;
}

/** How long `stop` lets buffered responses drain. */
const DRAIN_TIMEOUT_MS = 1000;

const stopped = (): Error => new RemotingError('CONNECTION_CLOSED', 'this server is stopped');

/** Has none of the server's handlers. */
function refusingRouter(remark: string): RequestRouter {
  const router = new RequestRouter();
  router.handleDefault(() => ({ code: ResponseCode.NO_PERMISSION, remark }));
  return router;
}

/** The parts of a `Host` that a server uses. */
export type ServerHost = Pick<Host, 'network' | 'clock' | 'timers' | 'log' | 'limits'>;

/**
 * Accepts remoting connections and dispatches their requests. A malformed frame closes only its own connection.
 * @example
 * const server = new RemotingServer(host, { host: '127.0.0.1', port: 0 });
 * server.handle(7001, (request) => ({ code: ResponseCode.SUCCESS }));
 * await server.start();
 * @source NettyRemotingServer
 */
export class RemotingServer implements Lifecycle {
  private readonly peers = new Map<number, RemotingPeer>();
  /** Connections whose protocol is not yet known, with their accept time. */
  private readonly undetected = new Map<Connection, number>();
  private readonly closedListeners: ((peer: Peer) => void)[] = [];
  private readonly input = new PortInput();
  private readonly idleMs: number;
  private listener: Listener | undefined;
  private listenerClosed: Promise<void> | undefined;
  private cancelSweep: Cancel = () => {};

  private readonly options: RemotingServerOptions;

  constructor(
    private readonly host: ServerHost,
    options: RemotingServerOptions = {},
    readonly router: RequestRouter = new RequestRouter(),
  ) {
    const { output, pushes } = clientMemoryOf(host);
    this.options = {
      inputBudget: inputBudgetOf(host),
      outputBudget: output,
      pushBudget: pushes,
      largeBodyParser: new LargeBodyParser(host),
      ...options,
    };
    this.idleMs = options.idleMs ?? 120_000;
  }

  /** Registers the handler for a request; see `RequestRouter.handle`. */
  readonly handle = ((type: number, handler: RequestHandler) =>
    this.router.handle(type, handler)) as RequestRouter['handle'];

  /** Sets the handler for request codes that have none of their own. */
  handleDefault(handler: RequestHandler): void {
    this.router.handleDefault(handler);
  }

  /** Adds a listener that is called when a peer's connection closes. It cannot be removed. */
  onPeerClosed(listener: (peer: Peer) => void): void {
    this.closedListeners.push(listener);
  }

  /** The port in use; the configured one before `start`. */
  get port(): number {
    return this.listener?.port ?? this.options.port ?? 0;
  }

  /** Number of open remoting connections, excluding those whose protocol is not yet detected. */
  get connectionCount(): number {
    return this.peers.size;
  }

  /** The open connection with this id. */
  peer(id: number): Peer | undefined {
    return this.peers.get(id);
  }

  /** Whether anything has been sent to this port since a monotonic time. @internal */
  hasInputSince(sinceMs: number, filter: InputFilter): boolean {
    return this.input.hasAnySince(sinceMs, this.peers.values(), filter);
  }

  /**
   * Starts listening.
   * @throws HostError ADDRESS_IN_USE, NETWORK
   */
  async start(): Promise<void> {
    const { host = '0.0.0.0', port = 0, tls = 'host' } = this.options;
    const hasReserve = (this.options.isFromApplication ?? this.options.isServedBeyondLimit) !== undefined;
    this.listener = await this.host.network.listen({ host, port, tls, hasReserve, tellsRefusal: true }, (connection) =>
      this.accept(connection),
    );
    this.listenerClosed = undefined;
    const period = Math.max(1000, Math.min(this.idleMs / 4, 10_000));
    this.cancelSweep = this.host.timers.every(period, () => this.closeIdle());
  }

  /** Closes the port, and keeps serving the established connections until `stop`. */
  stopAccepting(): void {
    this.listenerClosed ??= this.listener?.close();
  }

  /** Closes the port and all connections. Those that do not drain in time are destroyed. */
  async stop(): Promise<void> {
    this.cancelSweep();
    const { listener, listenerClosed } = this;
    this.listener = undefined;
    for (const peer of [...this.peers.values()]) peer.close();
    for (const connection of [...this.undetected.keys()]) connection.destroy();
    // A peer that stops reading must not keep the connection open.
    if (this.peers.size > 0) {
      this.host.timers.after(DRAIN_TIMEOUT_MS, () => {
        for (const peer of [...this.peers.values()]) peer.close(stopped());
      });
    }
    await (listenerClosed ?? listener?.close());
  }

  private accept(connection: Connection): void {
    const { protocolDetector } = this.options;
    if (protocolDetector === undefined) this.serve(connection);
    else this.sniff(connection, protocolDetector);
  }

  private serve(connection: Connection): void {
    const { host, options } = this;
    const router = this.routerFor(connection);
    const peer = new RemotingPeer(host, connection, router, this.onClosed, options, host.network.timeShares);
    this.peers.set(peer.id, peer);
    peer.open();
  }

  private routerFor({ remote, refusal }: Connection): RequestRouter {
    if (refusal !== undefined) return refusingRouter(refusal);
    const reserved = this.host.network.reservedConnection?.(remote);
    if (reserved === undefined) return this.router;
    let isRejected: boolean | undefined;
    return this.router.withInterceptor((request, peer) => {
      if (!isRejected && this.options.isServedBeyondLimit?.(request)) return undefined;
      isRejected ??= this.options.isFromApplication?.(request) ?? true;
      if (isRejected) reserved.reject();
      else if (!this.router.isUnauthenticated(peer)) reserved.confirm();
      return isRejected ? HELD : undefined;
    });
  }

  private sniff(connection: Connection, protocolDetector: ProtocolDetector): void {
    let seen: Buffer = Buffer.alloc(0);
    this.undetected.set(connection, this.host.clock.monotonicMs());
    connection.receive({
      data: (bytes) => {
        seen = Buffer.concat([seen, bytes]);
        const verdict = protocolDetector.matches(seen);
        if (verdict === 'need-more') return;
        this.undetected.delete(connection);
        connection.unread(seen);
        if (verdict === 'no') this.serve(connection);
        else if (connection.refusal === undefined || protocolDetector.tellsRefusal) protocolDetector.take(connection);
        else connection.destroy();
      },
      close: () => this.undetected.delete(connection),
    });
  }

  private readonly onClosed = (peer: RemotingPeer, reason: Error | undefined): void => {
    this.peers.delete(peer.id);
    this.input.noteClosed(peer);
    if (reason !== undefined) this.host.log.info({ peer: peer.remote, error: reason.message }, 'connection closed');
    for (const listener of this.closedListeners) this.notify(listener, peer);
  };

  private notify(listener: (peer: Peer) => void, peer: Peer): void {
    try {
      listener(peer);
    } catch (error) {
      this.host.log.error({ peer: peer.remote, ...errorFields(error) }, 'connection-closed listener failed');
    }
  }

  private closeIdle(): void {
    const limit = this.host.clock.monotonicMs() - this.idleMs;
    const idle = (): Error => new RemotingError('CONNECTION_CLOSED', `idle for ${this.idleMs} ms`);
    for (const peer of [...this.peers.values()]) {
      if (peer.lastActiveMs < limit && this.options.isWaiting?.(peer) !== true) peer.close(idle());
    }
    for (const [connection, sinceMs] of [...this.undetected]) if (sinceMs < limit) connection.destroy(idle());
  }
}
