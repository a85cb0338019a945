import { readOptions, type Options } from '@batonmq/config';
import type { RequestCatalog } from '@batonmq/protocol';
import type { Host, Lifecycle } from '@batonmq/host';
import type { LocalServer } from '@batonmq/remoting';
import { CallLatencies } from './grpc/call-latencies';
import { AdmissionControl } from './grpc/admission-control';
import { streaming, telemetry, unary } from './grpc/handlers';
import { pathOf } from './grpc/service';
import type { GrpcTransport, GrpcMethods } from './grpc/transport';
import { Messaging } from './messaging';
import type { SiblingProxies } from './operators/siblings';
import { RemotingPort } from './remoting-port/remoting-port';
import { proxyConfig, type ProxySettings } from './settings';

/** Dependencies and options of {@link Proxy}. */
export interface ProxyOptions {
  /** The requests that the remoting port authorizes and routes. Default: the standard ones. */
  readonly catalog?: RequestCatalog | undefined;
  /** Creates the gRPC server that serves the proxy's methods. */
  readonly transport: (methods: GrpcMethods) => GrpcTransport;
  /** Also serve the remoting protocol, on remotingListenPort. Default false; not needed inside a broker process. */
  readonly remoting?: boolean | undefined;
  /** A broker in the same process. */
  readonly local?: LocalServer | undefined;
  /**
   * Returns the current `host:port;host:port`, if the list can change, as that of a local broker can. Default:
   * `namesrvAddr`.
   */
  readonly nameServers?: (() => string | undefined) | undefined;
  /** Other proxies behind the same ports, whose clients the remoting port then also shows to admin tools. */
  readonly siblings?: SiblingProxies | undefined;
  /** Records call latencies for the caller to export. */
  readonly latencies?: CallLatencies;
}

/** These keep a client working, or end what it holds, so its other calls must not displace them. */
const CONTROL_CALLS = new Set([
  'AckMessage',
  'ChangeInvisibleDuration',
  'ForwardMessageToDeadLetterQueue',
  'UpdateOffset',
  'EndTransaction',
  'Heartbeat',
  'QueryRoute',
  'QueryAssignment',
  'NotifyClientTermination',
]);

/**
 * Serves RocketMQ's 5.x gRPC clients in front of BatonMQ or RocketMQ brokers.
 * @example
 * const proxy = new Proxy(host, { namesrvAddr: '10.0.0.1:9876' }, { transport });
 * await proxy.start();
 * @source ProxyStartup
 */
export class Proxy implements Lifecycle {
  private readonly messaging: Messaging;
  private readonly grpc: GrpcTransport;
  private readonly forRemoting: RemotingPort | undefined;

  /**
   * @param given the keys of `rmq-proxy.json`; those that are left out have their defaults
   * @throws ConfigError for an unknown key or an invalid value
   */
  constructor(
    host: Host,
    given: Options<ProxySettings>,
    {
      transport,
      remoting = false,
      local,
      catalog,
      nameServers,
      siblings,
      latencies = new CallLatencies(host.clock),
    }: ProxyOptions,
  ) {
    const config = readOptions([proxyConfig], given, 'the options of Proxy', host.machine);
    const messaging = new Messaging(host, config, () => this.port, local, catalog, nameServers);
    this.messaging = messaging;
    const calls = new AdmissionControl(host, messaging.identity, 'ordinary');
    const control = new AdmissionControl(host, messaging.identity, 'control');
    const waiting = new AdmissionControl(host, messaging.identity, 'poll');
    const methods = new Map([[pathOf('Telemetry'), telemetry(control, messaging.telemetry)]]);
    for (const [name, handler] of Object.entries(messaging.unaryHandlers)) {
      methods.set(pathOf(name), unary(name, CONTROL_CALLS.has(name) ? control : calls, handler, latencies));
    }
    for (const [name, handler] of Object.entries(messaging.streamingHandlers)) {
      methods.set(pathOf(name), streaming(name, waiting, handler));
    }
    this.grpc = transport(methods);
    if (remoting) {
      const port = new RemotingPort(host, config, { ...messaging.remoting, siblings }, (connection) =>
        this.grpc.take(connection),
      );
      latencies.include(() => port.sendLatencies());
      this.forRemoting = port;
    }
  }

  /** The TCP port of the gRPC server, after `start`. */
  get port(): number {
    return this.grpc.port;
  }

  /** Undefined unless the `remoting` option is set. */
  get remotingPort(): number | undefined {
    return this.forRemoting?.port;
  }

  /** Returns the reason why the proxy is not ready, or undefined if it is. */
  notReady(): Promise<string | undefined> {
    return this.messaging.notReady();
  }

  /** Number of registered 5.x clients. */
  get clientCount(): number {
    return this.messaging.clientCount;
  }

  /**
   * Resolves when the gRPC port and, if configured, the remoting port are listening. Rejects if one cannot be bound.
   */
  async start(): Promise<void> {
    await this.messaging.start();
    await this.grpc.start();
    await this.forRemoting?.start();
  }

  /** Ends long polls first, then waits for the remaining calls. */
  async stop(): Promise<void> {
    await this.grpc.close();
    this.messaging.endLongPolls();
    await this.forRemoting?.stop();
    await this.grpc.stop();
    await this.messaging.stop();
  }
}
