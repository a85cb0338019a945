import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { once } from 'node:events';
import { HostError, codeOf, errorFields, textOf, type Host, type Lifecycle } from '@batonmq/host';
import { listenHost, type PeerGate } from '@batonmq/host/internals';
import { prometheusText } from '@batonmq/metrics';
import { paceHttpInput } from '../pace-http-input';
import { boundConnections } from './bound-connections';
import type { Monitored, HealthCheck } from './monitoring';

/** Maximum number of concurrent scrapes. */
const MAX_SCRAPES = 4;
const MAX_CONNECTIONS = 64;
/** Idle timeout and total timeout of a scrape. */
const STALL_MS = 5000;
const SCRAPE_MS = 60_000;

const LOOPBACK = '127.0.0.1';
const COVER_LOOPBACK = [LOOPBACK, '0.0.0.0', '::'];

export interface OperatorPortOptions {
  readonly host: string;
  /** For local probes and agents, if `host` is another interface. */
  readonly alsoOnLoopback?: boolean;
  /** Default: everyone is admitted. */
  readonly gate?: PeerGate | undefined;
  /** 0 picks a free port. */
  readonly port: number;
  /** If false, only `/metrics` is served. */
  readonly health: boolean;
}

/** HTTP server for `/metrics`, `/healthz` (liveness) and `/readyz` (readiness). */
export class OperatorPort implements Lifecycle {
  private readonly server = this.newServer();
  private readonly loopbackServer = this.newServer();
  private scrapes = 0;

  constructor(
    private readonly machine: Host,
    private readonly monitored: Monitored,
    private readonly options: OperatorPortOptions,
  ) {}

  /** The port in use. */
  get port(): number {
    const address = this.server.address();
    return address === null || typeof address === 'string' ? this.options.port : address.port;
  }

  /** @throws HostError ADDRESS_IN_USE, NETWORK */
  async start(): Promise<void> {
    const { host, port, alsoOnLoopback } = this.options;
    try {
      await listen(this.server, host, port);
    } catch (cause) {
      const isTaken = codeOf(cause) === 'EADDRINUSE';
      throw new HostError(isTaken ? 'ADDRESS_IN_USE' : 'NETWORK', `port ${port} for monitoring: ${textOf(cause)}`, {
        cause,
        hint: 'metricsPromExporterPort defaults to 5557 for broker, controller and proxy: give each its own port',
      });
    }

    if (!alsoOnLoopback || COVER_LOOPBACK.includes((this.server.address() as AddressInfo).address)) return;
    // Servers with an address each may share a machine and a port.
    await listen(this.loopbackServer, LOOPBACK, this.port).catch((error: unknown) =>
      this.machine.log.warn({ port, ...errorFields(error) }, 'a monitoring port is not available on loopback'),
    );
  }

  async stop(): Promise<void> {
    for (const server of [this.server, this.loopbackServer]) {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    }
  }

  private newServer(): Server {
    const server = createServer((request, response) => {
      this.handle(request, response).catch((error: unknown) => {
        this.machine.log.warn({ url: request.url, ...errorFields(error) }, 'monitoring request failed');
        response.destroy();
      });
    });
    server.requestTimeout = 10_000;
    boundConnections(server, MAX_CONNECTIONS);
    paceHttpInput(server);
    return server;
  }

  private async handle({ url = '', method, socket }: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = url.replace(/\?.*/, '');
    const respond = (code: number, text: string): void => {
      response.writeHead(code, { 'content-type': 'text/plain; charset=utf-8' }).end(`${text}\n`);
    };
    const refusal = await this.options.gate?.refusalOf(`${socket.remoteAddress}:${socket.remotePort}`);
    if (refusal !== undefined) {
      response.setHeader('connection', 'close');
      return respond(403, refusal);
    }
    if (method !== 'GET' && method !== 'HEAD') return respond(405, 'GET only');
    if (path === '/metrics') return this.metrics(response, respond);
    if (!this.options.health) return respond(404, 'available: /metrics');
    const { notAlive, notReady, hasStarted, checks = {} } = this.monitored;
    if (path === '/healthz') {
      const problem = notAlive?.();
      return respond(problem === undefined ? 200 : 503, problem ?? 'alive');
    }
    const known: Readonly<Record<string, HealthCheck>> = { ...checks, '/readyz': notReady };
    const check = Object.hasOwn(known, path) ? known[path] : undefined;
    if (check === undefined) return respond(404, `available: /healthz, /metrics, ${Object.keys(known).join(', ')}`);
    const reason = hasStarted() ? await check() : 'starting';
    respond(reason === undefined ? 200 : 503, reason ?? 'yes');
  }

  private async metrics(response: ServerResponse, respond: (code: number, text: string) => void): Promise<void> {
    const { metrics, labels, maxSeries, hasStarted } = this.monitored;
    if (!hasStarted()) return respond(503, 'starting');
    if (this.scrapes >= MAX_SCRAPES) return respond(503, `${MAX_SCRAPES} scrapes are already in progress`);
    this.scrapes += 1;
    // Use the request's socket: a pipelined response has no socket yet and would miss the close event.
    const { socket } = response.req;
    const { timers } = this.machine;
    const cancel = timers.after(SCRAPE_MS, () => socket.destroy());
    try {
      response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' });
      for await (const piece of prometheusText(this.machine, metrics, { labels, maxSeries })) {
        if (socket.destroyed) return;
        if (!response.write(piece)) await drained(response, timers);
      }
      response.end();
    } finally {
      cancel();
      this.scrapes -= 1;
    }
  }
}

async function listen(server: Server, host: string, port: number): Promise<void> {
  await once(server.listen(port, listenHost(host)), 'listening');
  server.unref();
}

/** Resolves on drain or close. Destroys the socket if the reader stalls. */
const drained = (response: ServerResponse, timers: Host['timers']): Promise<void> =>
  new Promise((resolve) => {
    const { socket } = response.req;
    const cancel = timers.after(STALL_MS, () => socket.destroy());
    const done = (): void => {
      cancel();
      response.off('drain', done);
      socket.off('close', done);
      resolve();
    };
    response.on('drain', done);
    socket.on('close', done);
  });
