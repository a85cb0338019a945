import { networkConfig, readConfig, readOptions, ConfiguredTls, type Options } from '@batonmq/config';
import { BatonError, textOf, type Host, type Lifecycle, type TlsServerOptions } from '@batonmq/host';
import { withAdmission, probePort } from '@batonmq/host/internals';
import { CertificateExpiry, type Metric } from '@batonmq/metrics';
import { Proxy, proxyConfig, CallLatencies, proxyMetrics, type ProxyOptions, type ProxySettings } from '@batonmq/proxy';
import { GrpcServer } from './grpc/grpc-server';
import { nodeAcceptor, nodeNetworkOf } from './node-acceptor';

/**
 * A proxy on Node.js sockets, with the configured TLS certificate.
 * @example
 * await new NodeProxy(nodeHost(silentLog), { namesrvAddr: '127.0.0.1:9876' }).start();
 */
export class NodeProxy implements Lifecycle {
  private readonly host: Host;
  private proxy: Proxy | undefined;
  private readonly latencies: CallLatencies;
  readonly metrics: readonly Metric[];
  private readonly config: ProxySettings;
  /** The files of `tlsCertPath` and `tlsKeyPath`, if they are used. */
  private ownTls: ConfiguredTls | undefined;
  private readonly expiry: CertificateExpiry;

  /** @throws ConfigError for an unknown key or an invalid value */
  constructor(
    baseHost: Host,
    config: Options<ProxySettings>,
    private readonly options: Pick<ProxyOptions, 'remoting' | 'local' | 'catalog' | 'siblings' | 'nameServers'> = {},
  ) {
    const host = withAdmission(baseHost, config, { servesMessages: true });
    this.host = host;
    this.config = readOptions([proxyConfig], config, 'the options of NodeProxy', host.machine);
    this.latencies = new CallLatencies(host.clock);
    this.expiry = new CertificateExpiry(host, () => this.ownTls?.expiries() ?? [], 'batonmq_proxy_tls_expiry');
    this.metrics = [...proxyMetrics(this.latencies, () => this.proxy), this.expiry.metric];
  }

  /** The bound gRPC port; the configured one before `start`. */
  get port(): number {
    return this.proxy?.port ?? this.config.grpcServerPort;
  }

  /** Returns the reason why the proxy is not ready, or undefined if it is. */
  async notReady(): Promise<string | undefined> {
    return this.proxy === undefined ? 'starting' : this.proxy.notReady();
  }

  /** Undefined unless the `remoting` option is set. */
  get remotingPort(): number | undefined {
    return this.proxy?.remotingPort;
  }

  /**
   * Fails as `start` would for its certificate or its gRPC port, but serves no client.
   * @internal
   */
  async check(): Promise<void> {
    const { host, config } = this;
    if (!config.tlsTestModeEnable) certificateFrom(host, config);
    await probePort(host.network, { host: config.bindAddress, port: config.grpcServerPort });
  }

  /**
   * Opens the ports.
   * @throws BatonError NO_CERTIFICATE; HostError ADDRESS_IN_USE
   */
  async start(): Promise<void> {
    const { config, latencies } = this;
    this.ownTls = config.tlsTestModeEnable ? undefined : certificateFrom(this.host, config);
    const certificate = (): TlsServerOptions => this.ownTls?.server().certificate as TlsServerOptions;
    const host = config.tlsTestModeEnable
      ? this.host
      : { ...this.host, network: nodeNetworkOf(this.host).withCertificate(certificate, this.ownTls) };
    const transport: ProxyOptions['transport'] = (methods) => new GrpcServer(host, nodeAcceptor(host), config, methods);
    this.proxy = new Proxy(host, config, { ...this.options, transport, latencies });
    await this.proxy.start();
    await this.expiry.start();
  }

  /** Stops the proxy. Does nothing if it was never started. */
  async stop(): Promise<void> {
    await this.expiry.stop();
    await this.proxy?.stop();
  }
}

/** Loads the certificate files and reloads them when they change. */
function certificateFrom(host: Host, { tlsCertPath, tlsKeyPath, tlsKeyPassword = '' }: ProxySettings): ConfiguredTls {
  if (tlsCertPath === undefined || tlsKeyPath === undefined) {
    throw new BatonError('NO_CERTIFICATE', 'tlsTestModeEnable=false needs tlsCertPath and tlsKeyPath');
  }
  const { values } = readConfig(
    networkConfig,
    new Map([
      ['tls.server.certPath', tlsCertPath],
      ['tls.server.keyPath', tlsKeyPath],
      ['tls.server.keyPassword', tlsKeyPassword],
    ]),
    'the proxy',
  );
  try {
    return ConfiguredTls.load(host, values);
  } catch (cause) {
    throw new BatonError('NO_CERTIFICATE', `the certificate cannot be read: ${textOf(cause)}`, { cause });
  }
}
