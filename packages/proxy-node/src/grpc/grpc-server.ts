import type { Duplex } from 'node:stream';
import type { Connection, Host } from '@batonmq/host';
import type { GrpcMethods, GrpcTransport, ProxySettings } from '@batonmq/proxy';
import { BufferBudget } from '@batonmq/remoting/internals';
import { nodeNetworkOf, type Acceptor } from '../node-acceptor';
import { CallBatcher } from './call-batcher';
import { FrameBoundaries } from './frame-boundaries';
import { ServerConnection, type ConnectionDeps } from './server-connection';

/** Enough for the preface, the settings and a first call. */
const FIRST_TURNS = 12;
/** They have a queue of their own, so that anonymous traffic cannot keep new clients waiting. */
const NEW_CONNECTION = Symbol('new connection');
const ANONYMOUS = Symbol('anonymous');

export type GrpcServerSettings = Pick<
  ProxySettings,
  'bindAddress' | 'grpcServerPort' | 'grpcMaxInboundMessageSize' | 'grpcClientIdleTimeMills' | 'grpcShutdownTimeSeconds'
>;

/** A gRPC server on `node:http2` (docs/decisions/0032-grpc-on-node-http2.md). */
export class GrpcServer implements GrpcTransport {
  private readonly deps: ConnectionDeps;
  private readonly connections = new Set<ServerConnection>();
  private opened: { readonly port: number; close(): Promise<void> } | undefined;
  private isStopping = false;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log' | 'network' | 'limits'>,
    private readonly acceptor: Acceptor,
    private readonly config: GrpcServerSettings,
    methods: GrpcMethods,
  ) {
    const { grpcMaxInboundMessageSize: maxMessageBytes, grpcClientIdleTimeMills: idleMs } = config;
    const { limits } = host;
    // One request of the maximum size must fit beside the others.
    const budget = limits.budget(
      'memory.grpc',
      (name, bytes) => new BufferBudget(limits, name, bytes + maxMessageBytes),
    );
    this.deps = { host, methods, batcher: new CallBatcher(host.timers), budget, maxMessageBytes, idleMs };
  }

  get port(): number {
    return this.opened?.port ?? this.config.grpcServerPort;
  }

  async start(): Promise<void> {
    const { bindAddress: host, grpcServerPort: port } = this.config;
    this.opened = await this.acceptor.open({ host, port }, (socket, refusal) => {
      if (refusal !== undefined) return void this.serve(socket, refusal);
      // Node.js reads a socket faster by itself, but then parses all that has arrived.
      if (!this.host.network.hasAccessControl || socket.destroyed) return void this.serve(socket);
      // The connection must count towards the limit for as long as its input waits.
      socket.allowHalfOpen = true;
      this.take(nodeNetworkOf(this.host).connectionOf(socket));
    });
  }

  take(connection: Connection): void {
    const shares = this.host.network.timeShares;
    const frames = new FrameBoundaries();
    let anonymousTurns = 0;
    const turns = shares && {
      shares,
      ownerOf: () => served?.user ?? (++anonymousTurns <= FIRST_TURNS ? NEW_CONNECTION : ANONYMOUS),
      lengthOf: (next: Buffer) => frames.advance(next),
    };
    let served: ServerConnection | undefined = undefined;
    served = this.serve(this.acceptor.socketOf(connection, turns), connection.refusal);
  }

  private serve(socket: Duplex, refusal?: string): ServerConnection | undefined {
    // A TLS handshake can complete after the port has closed.
    if (this.isStopping || socket.destroyed) return void socket.destroy();
    const connection = new ServerConnection(this.deps, socket, refusal);
    this.connections.add(connection);
    void connection.closed.then(() => this.connections.delete(connection));
    return connection;
  }

  async close(): Promise<void> {
    await this.opened?.close();
  }

  /** Stops accepting calls and waits up to grpcShutdownTimeSeconds for running ones. */
  async stop(): Promise<void> {
    this.isStopping = true;
    await this.close();
    const connections = [...this.connections];
    for (const connection of connections) connection.drain();
    await new Promise<void>((resolve) => {
      const cancel = this.deps.host.timers.after(this.config.grpcShutdownTimeSeconds * 1000, resolve);
      void Promise.all(connections.map(({ closed }) => closed)).then(() => {
        cancel();
        resolve();
      });
    });
    for (const connection of this.connections) connection.close();
  }
}
