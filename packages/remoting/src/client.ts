import { errorFields, parseAddress, textOf, type ConnectAddress, type Host } from '@batonmq/host';
import { resolveAhead, isHostName } from '@batonmq/host/internals';
import type { AddressFallback } from './address-fallback';
import { FLAG_ONEWAY, type OutgoingRequest, type RemotingCommand } from './command';
import { RemotingError } from './errors';
import { encodeFrame } from './frame';
import type { HandshakeQueue } from './handshake-queue';
import { LocalPeer, type LocalServer } from './local-peer';
import type { Peer, PeerOptions } from './peer';
import { RemotingPeer } from './remoting-peer';
import { RequestCode } from './request-code';
import { RequestRouter, type RequestHandler } from './router';
import type { Sign } from './signature';
import { SilentConnections } from './silent-connections';

const HANDSHAKES_PER_TURN = 8;

/** Options of {@link RemotingClient}. */
export interface RemotingClientOptions extends PeerOptions {
  /** Default 3000. */
  readonly connectTimeoutMs?: number;
  /** Default: the host's TLS configuration. */
  readonly tls?: ConnectAddress['tls'];
  /** A server in this process. Requests to its address bypass the network. @internal */
  readonly local?: LocalServer | undefined;
  /** Reaches servers whose advertised address is unreachable from here. @internal */
  readonly fallback?: AddressFallback | undefined;
  /** Applied to every request before it is sent; see `signWith` and `signAsNode`. */
  readonly sign?: Sign | undefined;
  /**
   * Shared by the clients of a process that has hundreds of them. Used only with the host's TLS.
   * @internal
   */
  readonly handshakes?: HandshakeQueue | undefined;
  /** Lets the clients of a process share their probes. Default: an instance of its own. @internal */
  readonly silence?: SilentConnections | undefined;
}

/** How long `stop` lets buffered requests drain. */
const DRAIN_TIMEOUT_MS = 1000;
/** Without a body, this request changes nothing. Any response to it shows that a server answers. */
const NO_OP_REQUEST: OutgoingRequest = { code: RequestCode.CHECK_CLIENT_CONFIG };
const PROBE_TIMEOUT_MS = 3000;

/** The parts of a `Host` that a client uses. */
export type ClientHost = Pick<Host, 'network' | 'clock' | 'timers' | 'log' | 'limits'>;

type OpenPeer = Peer & { readonly lastActiveMs: number };

/**
 * Sends requests to any number of servers. Keeps one connection per address, opened on first use and reopened on
 * demand. A connection that a network fault has left silent is reset when the fault has ended.
 * @example
 * const client = new RemotingClient(host);
 * const response = await client.invoke('127.0.0.1:9876', { code: RequestCode.GET_BROKER_CLUSTER_INFO }, 3000);
 * @source NettyRemotingClient
 */
export class RemotingClient {
  private readonly connections = new Map<string, Promise<OpenPeer>>();
  private readonly opened = new Map<string, OpenPeer>();
  /** Connections that were opened by host name, while no lookup for them is in progress. */
  private readonly hostNames = new WeakMap<Peer, string>();
  private router = new RequestRouter();
  /** Has at most one entry per user that an operator has created. Servers close the idle connections. */
  private readonly byUser = new Map<string, RemotingClient>();
  private readonly lostListeners: ((address: string) => void)[] = [];
  private readonly connectedListeners: ((address: string) => void)[] = [];
  private sign: RemotingClientOptions['sign'];
  private readonly silence: SilentConnections;
  private readonly keptWhenSilent: ((address: string) => boolean)[] = [];
  private stopped = false;

  constructor(
    private readonly host: ClientHost,
    private readonly options: RemotingClientOptions = {},
  ) {
    this.sign = options.sign;
    this.silence = options.silence ?? new SilentConnections(host);
  }

  /** Replaces the `sign` option for all later requests. */
  signWith(sign: RemotingClientOptions['sign']): void {
    this.sign = sign;
  }

  /**
   * A client with connections of its own, for the requests that a node passes on for an authenticated user. Frames
   * cannot overtake each other, so on a shared connection one user's requests would delay all others until they time
   * out. It has this client's options and handlers, but not its listeners, and stops with it.
   * @internal
   */
  forUser(user: string | undefined): Pick<RemotingClient, 'invoke'> {
    if (user === undefined || this.stopped) return this;
    let client = this.byUser.get(user);
    if (client === undefined) {
      client = new RemotingClient(this.host, {
        ...this.options,
        user,
        silence: this.silence,
        sign: (request, address) => this.signed(request, address),
      });
      client.router = this.router;
      this.byUser.set(user, client);
    }
    return client;
  }

  /** Registers a handler for requests that servers send to this client. */
  readonly handle = ((type: number, handler: RequestHandler) =>
    this.router.handle(type, handler)) as RequestRouter['handle'];

  /** Registers a listener that is called when a network connection is established. It must not throw. */
  onConnected(listener: (address: string) => void): void {
    this.connectedListeners.push(listener);
  }

  /** Registers a listener that is called when an established connection closes. */
  onConnectionLost(listener: (address: string) => void): void {
    this.lostListeners.push(listener);
  }

  /**
   * Exempts addresses from the reset of silent connections. This is for servers to which a closed connection means
   * something: a controller takes it for the end of a broker.
   */
  keepWhenSilent(isKept: (address: string) => boolean): void {
    this.keptWhenSilent.push(isKept);
  }

  /**
   * Sends a request and resolves with the response, whatever its code.
   * @param address `host:port`
   * @param timeoutMs applies separately to connecting and to the response
   * @throws RemotingError CONNECT_FAILED, REQUEST_TIMEOUT, CONNECTION_CLOSED, TOO_MANY_REQUESTS, BAD_ADDRESS
   */
  invoke(address: string, request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand> {
    const open = this.opened.get(address);
    if (open === undefined || open.closed) return this.connectAndInvoke(address, request, timeoutMs);
    return this.invokeOn(address, open, request, timeoutMs);
  }

  /** Like `invoke`, on a new connection that is then closed. A firewall may let only the open ones pass. */
  async invokeOnNewConnection(address: string, request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand> {
    if (this.stopped) throw new RemotingError('CONNECTION_CLOSED', 'this client is stopped');
    const client = new RemotingClient(this.host, { ...this.options, sign: this.sign });
    client.keepWhenSilent(() => true);
    try {
      return await client.invoke(address, request, timeoutMs);
    } finally {
      void client.stop();
    }
  }

  /** Resolves the host names of servers that may be needed after a failure; see `Network.resolveAhead`. @internal */
  resolveAhead(addresses: Iterable<string>): void {
    for (const address of addresses) resolveAhead(this.host.network, address);
  }

  /** The address that was passed to `invoke` for this connection; `peer.remote` is the IP address behind it. */
  addressOf(peer: Peer): string {
    for (const [address, open] of this.opened) if (open === peer) return address;
    return peer.remote;
  }

  private invokeOn(address: string, peer: Peer, request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand> {
    return peer.invoke(this.signed(request, address), timeoutMs);
  }

  private timedOut(address: string, peer: RemotingPeer): void {
    void this.closeIfMoved(peer);
    if (this.keptWhenSilent.some((isKept) => isKept(address))) return;
    this.silence.timedOut(peer, {
      onThisConnection: (timeoutMs) => this.answers(address, peer, timeoutMs),
      onNewConnection: () => this.answersNewConnection(address),
    });
  }

  private async answers(address: string, peer: Peer, timeoutMs: number): Promise<boolean> {
    try {
      await this.invokeOn(address, peer, NO_OP_REQUEST, timeoutMs);
      return true;
    } catch {
      return false;
    }
  }

  private async answersNewConnection(address: string): Promise<boolean> {
    const peer = await this.dial(address, PROBE_TIMEOUT_MS, () => {}).catch(() => undefined);
    if (peer === undefined) return false;
    const hasAnswered = await this.answers(address, peer, PROBE_TIMEOUT_MS);
    peer.close(new RemotingError('CONNECTION_CLOSED', 'the probe is over'));
    return hasAnswered;
  }

  /** A replaced machine does not reset its connections, and TCP takes minutes to give up on them. */
  private async closeIfMoved(peer: Peer): Promise<void> {
    const name = this.hostNames.get(peer);
    if (name === undefined) return;
    this.hostNames.delete(peer);
    const current = await this.host.network.resolve(name).catch(() => undefined);
    this.hostNames.set(peer, name);
    if (current?.includes(parseAddress(peer.remote)?.host ?? '') === false) {
      peer.close(new RemotingError('CONNECTION_CLOSED', `${name} now resolves to ${current.join(', ')}`));
    }
  }

  private async connectAndInvoke(
    address: string,
    request: OutgoingRequest,
    timeoutMs: number,
  ): Promise<RemotingCommand> {
    const peer = await this.withDeadline(address, this.connect(address, request.code, timeoutMs), timeoutMs);
    return this.invokeOn(address, peer, request, timeoutMs);
  }

  /** Sends a one-way request. Resolves once it is written to the connection; delivery is not confirmed. */
  async oneway(address: string, request: OutgoingRequest): Promise<void> {
    // Without waiting if the connection is open, so that a later `invoke` cannot overtake it.
    const open = this.opened.get(address);
    const peer = open === undefined || open.closed ? await this.connect(address, request.code) : open;
    peer.oneway(this.signed(request, address));
  }

  /** Encodes a signed one-way request as a frame that another component can send repeatedly, to any controller. */
  frameOf(request: OutgoingRequest): Buffer {
    const chunks: Buffer[] = [];
    encodeFrame({ ...this.signed(request, ''), opaque: 0, flag: FLAG_ONEWAY }, (bytes) => void chunks.push(bytes));
    return Buffer.concat(chunks);
  }

  /**
   * Closes the connection to an address and fails its pending requests.
   * @param last a one-way request to send first, if a connection is open
   */
  closeAddress(address: string, last?: OutgoingRequest): void {
    const peer = this.opened.get(address);
    if (peer === undefined) return;
    this.opened.delete(address);
    this.connections.delete(address);
    if (last === undefined) return peer.close(new RemotingError('CONNECTION_CLOSED', 'closed by this side'));
    peer.oneway(this.signed(last, address));
    peer.close();
  }

  /**
   * Closes the connection if it has been idle for `ms`. Call it before a request that is not repeated, if the remote
   * machine may have rebooted since the last one. It is no remedy for timeouts, because writes count as activity.
   * @internal
   */
  closeIfIdle(address: string, ms: number): void {
    for (const client of this.byUser.values()) client.closeIfIdle(address, ms);
    const peer = this.opened.get(address);
    if (peer !== undefined && this.host.clock.monotonicMs() - peer.lastActiveMs >= ms) this.closeAddress(address);
  }

  /**
   * Starts closing all connections and resolves without waiting. Those that do not drain in time are destroyed.
   * Idempotent.
   */
  async stop(): Promise<void> {
    if (this.stopped) return;
    this.stopped = true;
    for (const client of this.byUser.values()) void client.stop();
    const peers = [...this.opened.values()];
    for (const peer of peers) peer.close();
    this.connections.clear();
    // A server that stops reading must not keep the connection open.
    this.host.timers.after(DRAIN_TIMEOUT_MS, () => {
      for (const peer of peers) peer.close(new RemotingError('CONNECTION_CLOSED', 'this client is stopped'));
    });
  }

  private signed(request: OutgoingRequest, address: string): OutgoingRequest {
    return this.sign?.(request, address) ?? request;
  }

  private connect(address: string, code: number, timeoutMs = this.options.connectTimeoutMs ?? 3000): Promise<OpenPeer> {
    const known = this.connections.get(address);
    if (known !== undefined) return known;
    const { handshakes, user, connectTimeoutMs = 3000 } = this.options;
    // A handshake that has waited gets a whole timeout. If its caller gives up, the retry finds the connection open.
    const attempt =
      handshakes !== undefined && this.host.network.connectsWithTls?.() === true
        ? handshakes.run(address, user, connectTimeoutMs, () => this.open(address, code, connectTimeoutMs))
        : this.open(address, code, Math.min(timeoutMs, connectTimeoutMs));
    this.connections.set(address, attempt);
    attempt.catch(() => this.forget(address, attempt));
    return attempt;
  }

  private async open(address: string, code: number, timeoutMs: number): Promise<OpenPeer> {
    if (this.stopped) throw new RemotingError('CONNECTION_CLOSED', 'this client is stopped');

    const { local, fallback, user } = this.options;
    const shares = this.host.network.timeShares;
    if (local?.address === address) {
      const schedule = shares && user !== undefined ? (task: () => boolean) => shares.run(user, task) : undefined;
      const inner = LocalPeer.connect(this.host, local, this.router, () => this.lost(address, inner), schedule);
      this.opened.set(address, inner);
      return inner;
    }

    if (shares !== undefined && user !== undefined && this.host.network.connectsWithTls?.() === true) {
      // Node.js runs the handshake later, outside any turn. The user's open connections must not wait behind these.
      await shares.turn(`TLS for ${user}`);
      shares.charge(1 / HANDSHAKES_PER_TURN);
    }

    let chosen: OpenPeer | undefined = undefined;
    const dial = (to: string) => this.dial(to, timeoutMs, (peer) => peer === chosen && this.lost(address, peer));
    const invokeOn = (peer: Peer) => (request: OutgoingRequest) => this.invokeOn(address, peer, request, timeoutMs);
    chosen = await (fallback?.connect(address, code, dial, invokeOn, user) ?? dial(address));
    if (this.stopped || chosen.closed) {
      chosen.close();
      throw new RemotingError('CONNECTION_CLOSED', `the connection to ${address} is closed`);
    }

    this.opened.set(address, chosen);
    for (const listener of this.connectedListeners) listener(address);
    return chosen;
  }

  private async dial(address: string, timeoutMs: number, onClosed: (peer: OpenPeer) => void): Promise<OpenPeer> {
    const target = parseAddress(address);
    if (target === undefined) throw new RemotingError('BAD_ADDRESS', `"${address}" is not host:port`);
    const { tls = 'host' } = this.options;
    const connection = await this.host.network.connect({ ...target, timeoutMs, tls }).catch((cause: unknown) => {
      throw new RemotingError('CONNECT_FAILED', textOf(cause), { cause });
    });
    if (this.stopped) {
      connection.destroy();
      throw new RemotingError('CONNECTION_CLOSED', 'this client is stopped');
    }
    const { host, router, options } = this;
    const shares = options.user === undefined ? undefined : host.network.timeShares;
    const peer: RemotingPeer = new RemotingPeer(host, connection, router, () => onClosed(peer), options, shares);
    if (isHostName(target.host)) this.hostNames.set(peer, target.host);
    peer.onTimeout = () => this.timedOut(address, peer);
    peer.open();
    return peer;
  }

  /** Applies this caller's timeout to a connect attempt that may have been started with a longer one. */
  private withDeadline(address: string, attempt: Promise<OpenPeer>, timeoutMs: number): Promise<OpenPeer> {
    return new Promise((resolve, reject) => {
      const cancel = this.host.timers.after(timeoutMs, () =>
        reject(new RemotingError('CONNECT_FAILED', `not connected to ${address} within ${Math.round(timeoutMs)} ms`)),
      );
      attempt.then(resolve, reject).finally(cancel);
    });
  }

  private forget(address: string, attempt: Promise<OpenPeer>): void {
    if (this.connections.get(address) === attempt) this.connections.delete(address);
  }

  private lost(address: string, peer: OpenPeer): void {
    if (this.opened.get(address) === peer) {
      this.opened.delete(address);
      this.connections.delete(address);
    }
    if (this.stopped) return;
    for (const listener of this.lostListeners) {
      try {
        listener(address);
      } catch (error) {
        this.host.log.error({ address, ...errorFields(error) }, 'connection-lost listener failed');
      }
    }
  }
}
