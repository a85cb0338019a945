import { readConfig, loadConfigLines } from '@batonmq/config';
import { BatonError, type Host, type Lifecycle } from '@batonmq/host';
import { NodeNetwork } from '@batonmq/host/internals';
import type { Composition, Properties } from '@batonmq/launcher';
import type { Metric } from '@batonmq/metrics';
import type { LocalServer } from '@batonmq/remoting';
import { gateFor } from '@batonmq/launcher';
import { localProxyKeys, type BrokerKeys } from './local-proxy-keys';

const ADMISSION_KEYS = ['bindAddress', 'authenticationEnabled', 'aclEnable'];

/** An in-process gRPC proxy for 5.x clients. Loaded lazily, so that it costs nothing when disabled. */
export class LocalProxy implements Lifecycle {
  private running: Composition | undefined;

  constructor(
    private readonly host: Host,
    private readonly server: LocalServer,
    private readonly broker: BrokerKeys,
    private readonly machine: Properties['machine'],
  ) {
    if (broker.namesrvAddr !== undefined) return;
    throw new BatonError('BAD_CONFIG', 'the proxy requires a name server address', {
      hint: '-n host:port',
    });
  }

  /** The lines to print after startup. */
  ready(): readonly string[] {
    return this.running?.ready() ?? [];
  }

  /** Undefined until it has started. */
  readonly metric = (name: string): Metric | undefined =>
    [...(this.running?.monitoring?.metrics ?? [])].find((metric) => metric.name === name);

  /**
   * Checks the proxy's settings, certificate and port. Call it before the broker starts, so that a refusal leaves its
   * store unchanged.
   */
  async prepare(): Promise<void> {
    const { composeProxy, defaultProxyFile, proxySchemas } = await import('@batonmq/proxy-node');
    const path = this.broker.proxyConfigPath ?? defaultProxyFile(this.host.files, this.machine);
    const { files } = this.host;
    const loaded = path === undefined ? undefined : loadConfigLines(files, path, proxySchemas, 'properties or JSON');
    const file = new Map(loaded?.map);
    const source = path ?? 'the command line';
    const { warnings, hints, reportable, misspelt } = readConfig(
      proxySchemas,
      file,
      source,
      this.machine,
      loaded?.lines,
    );
    if (misspelt !== undefined) throw misspelt;
    const lost = loaded?.lost ?? [];
    this.host.diagnostics.addConfigWarnings([...lost.map((one) => one.reportable), ...reportable]);
    warnings.unshift(...lost.map(({ message, hint }) => `${message}; ${hint}`));
    for (const line of [...warnings, ...hints]) process.stderr.write(`mqbroker: ${line}\n`);
    const map = localProxyKeys(file, { ...this.broker, proxyConfigPath: path });
    // Its own file can open the proxy's port without opening the broker's.
    const { network } = this.host;
    const hasOwnRule =
      ADMISSION_KEYS.some((key) => /^(?!false$)./i.test(file.get(key) ?? '')) && network instanceof NodeNetwork;
    const gate = gateFor(this.host, { map, source, machine: this.machine, servesMessages: true }) ?? 'open';
    const composition = composeProxy(
      hasOwnRule ? { ...this.host, network: network.withGate(gate) } : this.host,
      { map, source, machine: this.machine },
      { local: this.server, nameServers: () => this.broker.namesrvAddr },
    );
    for (const proxy of composition.components) await proxy.check();
    this.running = composition;
  }

  async start(): Promise<void> {
    if (this.running === undefined) await this.prepare();
    for (const part of this.running?.components ?? []) await part.start();
  }

  async stop(): Promise<void> {
    for (const part of this.running?.components ?? []) await part.stop();
  }
}
