import type { AddressInfo, BlockList, OnReadOpts, Server, Socket } from 'node:net';
import type { SecureContext, TLSSocket } from 'node:tls';
import { listenHost } from '../address';
import { HostError, codeOf, errorFields, textOf } from '../errors';
import type {
  ConnectAddress,
  Connection,
  HostTls,
  ListenAddress,
  Listener,
  Logger,
  Network,
  TimeShares,
  TlsServerOptions,
} from '../host';
import type { Limits } from '../limits';
import { screenPeer, type PeerGate } from '../peer-gate';
import { Admission, type AdmissionLimits } from './admission';
import { nodeClock, nodeScheduler, nodeTimers } from './clock';
import { NodeConnection } from './connection';
import { nodeLimits } from './node-limits';
import type { PassedSockets } from './passed-sockets';
import { openSocket, overrideRemoteAddress, type HandshakeDeps } from './handshake';
import { clearTimeout, setImmediate, setTimeout } from './real-timers';
import { Resolver } from './resolver';
import { socketTls } from './socket-tls';
import { NodeTimeShares } from './time-shares';
import { TlsAcceptor, makeTlsServer, tlsModule } from './tls-acceptor';
import { withoutIpv4Mapping } from '../ip-address';

const net = process.getBuiltinModule('node:net');

/** One for all networks, as is the event loop. */
const timeShares = new NodeTimeShares(nodeClock, nodeScheduler);

/** TLS, PROXY protocol and connection limit settings for {@link nodeNetwork}. */
export interface NetworkOptions extends AdmissionLimits {
  /** Pass those of the host, so that its metrics include the connection limits. */
  readonly limits?: Limits | undefined;
  /** The settings applied by `tls: 'host'`. Default: plaintext. */
  readonly tls?: HostTls | undefined;
  /**
   * Addresses or CIDR ranges (`10.0.0.0/8`) whose PROXY headers are trusted. Headers from other peers are skipped,
   * which prevents address spoofing.
   */
  readonly trustedProxies?: readonly string[] | undefined;
  /** Default: a server applies its own rule, and other listeners admit everyone. @internal */
  readonly gate?: PeerGate | 'open' | undefined;
  /** Ports whose connections another process accepts. @internal */
  readonly passedSockets?: PassedSockets | undefined;
}

/**
 * Creates a Network backed by Node.js sockets.
 * @throws HostError NETWORK if an entry in `trustedProxies` is invalid
 * @example
 * const host = { ...nodeHost(log), network: nodeNetwork(log, { maxConnections: 10_000 }) };
 */
export const nodeNetwork = (log: Logger, options: NetworkOptions = {}): Network => new NodeNetwork(log, options);

/** The implementation behind {@link nodeNetwork}. Also exposes raw sockets through `listenForSockets`. */
export class NodeNetwork implements Network {
  private readonly trusted: BlockList;
  private readonly resolver: Resolver;

  /** @param log receives errors thrown by close handlers and accept callbacks */
  constructor(
    private readonly log: Logger,
    private readonly options: NetworkOptions = {},
    private readonly admission = new Admission(options, options.limits ?? nodeLimits(log)),
  ) {
    this.resolver = new Resolver(log);
    this.trusted = networksOf(options.trustedProxies ?? []);
  }

  /**
   * Returns a network whose listeners present another certificate. It shares the connection limits, the TLS mode and
   * client verification with this one.
   * @param certificate returns the current certificate
   * @param source tells when that certificate expires
   */
  withCertificate(certificate: () => TlsServerOptions, source?: Pick<HostTls, 'expiries'>): NodeNetwork {
    const tls = {
      ...socketTls(this.options.tls, certificate),
      client: () => this.options.tls?.client(),
      expiries: () => [this.options.tls, source].flatMap((one) => one?.expiries?.() ?? []),
    };
    return new NodeNetwork(this.log, { ...this.options, tls }, this.admission);
  }

  get hasAdmissionRule(): boolean {
    return this.options.gate !== undefined;
  }

  /** Returns a network with another admission rule, which shares all else with this one. */
  withGate(gate: PeerGate | 'open'): NodeNetwork {
    return new NodeNetwork(this.log, { ...this.options, gate }, this.admission);
  }

  listen(address: ListenAddress, onConnection: (connection: Connection) => void): Promise<Listener> {
    const accept = (connection: NodeConnection): void => {
      try {
        onConnection(connection);
      } catch (error) {
        this.log.error(
          { remote: connection.remote, ...errorFields(error) },
          'accept callback failed; closing the connection',
        );
        connection.destroy(error instanceof Error ? error : new Error(String(error)));
      }
    };
    let server: Server;
    try {
      server = this.makeServer(address, accept);
    } catch (error) {
      return Promise.reject(error as Error);
    }
    return this.open(server, address);
  }

  /**
   * Listens for raw sockets, as HTTP/2 requires, with the same connection limits, PROXY handling and TLS mode as
   * `listen`.
   * @param enter receives each socket after the PROXY header and TLS handshake, with the application data unread,
   * and its `Connection.refusal`
   * @throws HostError ADDRESS_IN_USE, or NETWORK (including an invalid certificate)
   */
  async listenForSockets(
    address: Pick<ListenAddress, 'host' | 'port'>,
    enter: (socket: Socket, refusal: string | undefined) => void,
  ): Promise<Listener> {
    const deps = this.handshakeDeps(socketTls(this.options.tls));
    const server = net.createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
      // A supervisor passes sockets with half-open allowed, but HTTP/2 would never close them after a FIN.
      socket.allowHalfOpen = false;
      if (!this.admission.admit(socket, deps.trusts(socket.remoteAddress ?? ''))) return;
      this.screen(socket, true, (refusal) =>
        openSocket(socket, deps, (opened, announced) => {
          if (announced !== undefined) overrideRemoteAddress(opened, announced);
          enter(opened, refusal);
        }),
      );
    });
    return this.open(server, address);
  }

  isSupervised(port: number): boolean {
    return this.options.passedSockets?.has(port) === true;
  }

  private open(server: Server, { host, port }: ListenAddress): Promise<Listener> {
    const { passedSockets } = this.options;
    if (passedSockets?.has(port) === true) {
      const leave = passedSockets.register(port, (socket) => server.emit('connection', socket));
      return Promise.resolve({ host, port, close: async () => leave() });
    }
    return new Promise((resolve, reject) => {
      server.once('error', (cause) => {
        const inUse = codeOf(cause) === 'EADDRINUSE';
        const hint = inUse ? 'stop the process that uses the port, or configure another port' : undefined;
        const text = inUse ? 'the port is already in use' : textOf(cause);
        const code = inUse ? 'ADDRESS_IN_USE' : 'NETWORK';
        reject(
          new HostError(code, `cannot listen on ${host}:${port}: ${text}`, {
            hint,
            cause,
          }),
        );
      });
      server.listen({ host: listenHost(host), port, backlog: 1024 }, () => {
        server.on('error', (error) => this.log.warn({ port, ...errorFields(error) }, 'listener error'));
        const bound = server.address() as AddressInfo;
        const close = async (): Promise<void> => {
          if (server.listening) server.close();
        };
        resolve({ host: listenHost(host) === undefined ? '0.0.0.0' : bound.address, port: bound.port, close });
      });
    });
  }

  async resolve(name: string): Promise<string[]> {
    try {
      const records = await process.getBuiltinModule('node:dns').promises.lookup(name, { all: true });
      return records.map(({ address }) => address);
    } catch (cause) {
      throw new HostError('NETWORK', `cannot resolve ${name}: ${textOf(cause)}`, { cause });
    }
  }

  resolveAhead(name: string): void {
    this.resolver.resolveAhead(name);
  }

  reservedConnection(remote: string): { confirm(): void; reject(): void } | undefined {
    return this.admission.reserve.find(remote);
  }

  certificateExpiries(): number[] {
    return (this.options.tls?.expiries?.() ?? []).map(({ expiresMs }) => expiresMs);
  }

  connectsWithTls(): boolean {
    return this.options.tls?.client() !== undefined;
  }

  get hasAccessControl(): boolean {
    return this.admission.hasAccessControl;
  }

  enableAccessControl(): void {
    this.admission.hasAccessControl = true;
  }

  identifyConnection(remote: string, user: string): void {
    this.admission.identify(remote, user);
  }

  get timeShares(): TimeShares | undefined {
    return this.hasAccessControl ? timeShares : undefined;
  }

  /** Wraps a socket from `listenForSockets`. @param announced the client address from a trusted PROXY header */
  connectionOf(socket: Socket, announced?: string): NodeConnection {
    return new NodeConnection(socket, this.log, announced, this.admission.waitingInput);
  }

  connect(address: ConnectAddress): Promise<Connection> {
    const { host, port, timeoutMs, readBufferBytes } = address;
    return new Promise((resolve, reject) => {
      let connection: NodeConnection | undefined;
      const target = { host, port, noDelay: true, allowHalfOpen: true, lookup: this.resolver.lookup };
      const secure = address.tls === 'host' ? this.options.tls?.client() : address.tls;
      // A plain socket starts reading only after `connect`. TLS decrypts 16 KiB at a time, whatever the buffer.
      const bufferBytes = secure === undefined ? readBufferBytes : undefined;
      const tlsOptions = secure && clientOptions(secure);

      const tcpSocket = net.connect({
        ...target,
        ...readOptions(bufferBytes, (bytes) => connection?.arrivedInReadBuffer(bytes)),
      });
      let socket = tcpSocket;

      const fail = (code: 'CONNECT_FAILED' | 'CONNECT_TIMEOUT', text: string, cause?: unknown): void => {
        clearTimeout(timer);
        socket.destroy();
        const hint = (socket as Partial<TLSSocket>).authorizationError ? secure?.rejectionHint : undefined;
        reject(new HostError(code, `cannot connect to ${host}:${port}: ${text}`, { cause, hint }));
      };
      const timer = setTimeout(() => fail('CONNECT_TIMEOUT', `timed out after ${timeoutMs} ms`), timeoutMs);
      const onError = (cause: Error): void => fail('CONNECT_FAILED', textOf(cause), cause);
      socket.on('error', onError);

      // Not only once it is connected: attempts to reach a peer that hangs take descriptors too.
      const checkDescriptors = (): void => this.admission.connected(tcpSocket);
      setImmediate(checkDescriptors);
      tcpSocket.once('lookup', () => setImmediate(checkDescriptors));

      const onConnected = (): void => {
        clearTimeout(timer);
        connection = new NodeConnection(socket, this.log);
        connection.tcpSocket = tcpSocket;
        socket.removeListener('error', onError);
        resolve(connection);
      };

      // TLS starts only on a connected socket. Until then, Node.js replaces the socket's handle for each address of the
      // host that it tries, which crashes the process if TLS has already taken the handle.
      tcpSocket.once('connect', () => {
        if (tlsOptions === undefined) return onConnected();
        socket = tlsModule().connect({ host, socket: tcpSocket, ...tlsOptions });
        socket.on('error', onError).once('secureConnect', onConnected);
      });
    });
  }

  /**
   * Sockets allow half-open, so that NodeConnection can deliver all data before responding to a FIN.
   * @throws HostError NETWORK if the certificate is invalid
   */
  private makeServer(
    { tls: secure, plainFrom, hasReserve, tellsRefusal }: ListenAddress,
    accept: (connection: NodeConnection) => void,
  ): Server {
    const deliver = (socket: Socket, announced: string | undefined, refusal: string | undefined): void => {
      const connection = this.connectionOf(socket, announced);
      connection.refusal = refusal;
      accept(connection);
    };
    if (typeof secure === 'object') {
      const server = makeTlsServer(secure, this.log, (socket) =>
        this.screen(socket, tellsRefusal, (refusal) => deliver(socket, undefined, refusal)),
      );
      return server.prependListener(
        'connection',
        (socket: Socket) => void this.admission.admit(socket, false, hasReserve),
      );
    }
    const { tls, trustedProxies } = this.options;
    const looks = secure === 'host' && (tls !== undefined || trustedProxies !== undefined);
    const deps = looks ? this.handshakeDeps(tls, plainFrom) : undefined;
    return net.createServer({ pauseOnConnect: true, noDelay: true, allowHalfOpen: true }, (socket) => {
      if (!this.admission.admit(socket, deps?.trusts(socket.remoteAddress ?? ''), hasReserve)) return;
      this.screen(socket, tellsRefusal, (refusal) => {
        if (deps === undefined) deliver(socket, undefined, refusal);
        else openSocket(socket, deps, (opened, announced) => deliver(opened, announced, refusal));
      });
    });
  }

  /** Comes before the PROXY header is read, so that nothing a peer sends can decide. */
  private screen(socket: Socket, canBeTold: boolean | undefined, serve: (refusal: string | undefined) => void): void {
    const { gate } = this.options;
    if (gate === undefined || gate === 'open') return serve(undefined);
    const destroy = (): void => void socket.destroy();
    socket.on('error', destroy);
    const peer = { remote: `${socket.remoteAddress}:${socket.remotePort}`, canBeTold, destroy };
    screenPeer(gate, nodeTimers(this.log), peer, (refusal) => {
      socket.off('error', destroy);
      if (!socket.destroyed) serve(refusal);
    });
  }

  /** @throws HostError NETWORK when its certificate cannot be used */
  private handshakeDeps(tls: HandshakeDeps['tls'], plainFrom?: HandshakeDeps['plainFrom']): HandshakeDeps {
    const { log, admission } = this;
    const acceptor = new TlsAcceptor(log, tls?.server().policy);
    const { mode, certificate } = tls?.server() ?? {};
    if (mode === 'enforcing' && certificate === undefined) {
      throw new HostError('NETWORK', 'TLS is enforced without a certificate, so no client could connect', {
        hint: 'set tls.server.certPath and tls.server.keyPath',
      });
    }
    if (typeof certificate === 'object') acceptor.prepare(certificate);
    const turnsOf = (socket: Socket) => this.timeShares && { shares: timeShares, user: () => admission.userOf(socket) };
    return { log, admission, tls, acceptor, turnsOf, plainFrom, trusts: (address) => isIn(this.trusted, address) };
  }
}

function readOptions(bufferBytes: number | undefined, onData: (bytes: Buffer) => void): { onread?: OnReadOpts } {
  if (bufferBytes === undefined) return {};
  const buffer = Buffer.allocUnsafeSlow(bufferBytes);
  const callback = (count: number): boolean => {
    onData(buffer.subarray(0, count));
    return true;
  };
  return { onread: { buffer, callback } };
}

/** Creating a context parses the key and the certificates, and a proxy can open thousands of connections at once. */
const clientContexts = new WeakMap<object, SecureContext>();

function clientOptions(secure: Exclude<ConnectAddress['tls'], 'host' | undefined>) {
  const { checkHostName = true, rejectionHint: _hint, ...options } = secure;
  const secureContext = clientContexts.getOrInsertComputed(secure, () => tlsModule().createSecureContext(options));
  return { ...options, secureContext, ...(!checkHostName && { checkServerIdentity: () => undefined }) };
}

/** @throws HostError NETWORK if an entry is not an IP address or CIDR range */
function networksOf(texts: readonly string[]): BlockList {
  const list = new net.BlockList();
  for (const text of texts) {
    const [address = '', prefix] = text.split('/');
    const family = net.isIPv6(address) ? 'ipv6' : 'ipv4';
    try {
      if (prefix === undefined) list.addAddress(address, family);
      else list.addSubnet(address, Number(prefix), family);
    } catch (cause) {
      throw new HostError('NETWORK', `"${text}" is not an address or a network such as 10.0.0.0/8`, { cause });
    }
  }
  return list;
}

const isIn = (list: BlockList, address: string): boolean => {
  const plain = withoutIpv4Mapping(address);
  return net.isIP(plain) !== 0 && list.check(plain, net.isIPv6(plain) ? 'ipv6' : 'ipv4');
};
