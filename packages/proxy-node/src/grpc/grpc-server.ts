import type { Duplex } from 'node:stream';
import type { Connection } from '@batonmq/host';
import type { GrpcMethods, GrpcTransport, ProxySettings } from '@batonmq/proxy';
import type { Acceptor } from '../node-acceptor';
import { MemoryBudget } from './memory-budget';
import { ServerConnection, type ConnectionDeps } from './server-connection';

/** Memory budget of all calls, in addition to one request of the maximum size. */
const MAX_HELD_BYTES = 256 * 1024 * 1024;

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
    host: ConnectionDeps['host'],
    private readonly acceptor: Acceptor,
    private readonly config: GrpcServerSettings,
    methods: GrpcMethods,
  ) {
    const { grpcMaxInboundMessageSize: maxMessageBytes, grpcClientIdleTimeMills: idleMs } = config;
    const budget = new MemoryBudget(host.log, MAX_HELD_BYTES + maxMessageBytes);
    this.deps = { host, methods, budget, maxMessageBytes, idleMs };
  }

  get port(): number {
    return this.opened?.port ?? this.config.grpcServerPort;
  }

  async start(): Promise<void> {
    const { bindAddress: host, grpcServerPort: port } = this.config;
    this.opened = await this.acceptor.open({ host, port }, (socket) => this.serve(socket));
  }

  take(connection: Connection): void {
    this.serve(this.acceptor.socketOf(connection));
  }

  private serve(socket: Duplex): void {
    // A TLS handshake can complete after the port has closed.
    if (this.isStopping || socket.destroyed) return void socket.destroy();
    const connection = new ServerConnection(this.deps, socket);
    this.connections.add(connection);
    void connection.closed.then(() => this.connections.delete(connection));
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
