import type { Broker } from '@batonmq/broker';
import { Consumer, Producer } from '@batonmq/client';
import { defaultsOf } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { proxyConfig, Messaging, RemotingPort, type ProxySettings } from '@batonmq/proxy';
import { RemotingClient } from '@batonmq/remoting';
import { SimulatedCluster, type SimulatedClusterOptions, type SimulatedNode } from '@batonmq/testing';
import { checkSyncStateSets } from '../../src/checks/sync-state-set-invariants';
import { Administrator } from '../../src/clients/administrator';
import { GRPC_OK, callProxy } from '../../src/clients/grpc-client';
import { WireClient } from '../../src/clients/wire-client';
import { MAX_BACKOFF_MS } from '../../src/scenario/time-limits';

export type BrokerNode = SimulatedNode<Broker>;
type Path = 'direct' | 'remoting' | 'grpc';

export const HA_PORT = 10_912;
export const CLIENT_PORTS = [10_909, 10_911];
/** Longer than any test runs. */
export const FOREVER_MS = 86_400_000;
const TOPIC = 'orders';
const SEND_INTERVAL_MS = 400;

/**
 * The deployment of docs/deployment/controller-mode.md under load. Machine n consists of `namesrv-n`, `controller-n`
 * and `broker-n`, and the first master is on machine 1, whose name server every client asks first. The proxy is on a
 * machine that stays healthy.
 */
export class ThreeMachines {
  readonly cluster: SimulatedCluster;
  /** When a send last succeeded on each path. */
  private readonly servedMs: Record<Path, number> = { direct: 0, remoting: 0, grpc: 0 };
  private readonly acknowledged: string[] = [];
  private readonly consumed = new Set<string>();
  private sent = 0;
  private proxyAddress = '';
  /** Each reason for which the proxy was not ready, as a balancer that asks every second has seen them. */
  readonly unreadyReasons: string[] = [];

  private constructor(options: Partial<SimulatedClusterOptions>) {
    const brokerProperties = { allAckInSyncStateSet: 'true', minInSyncReplicas: '2', ...options.brokerProperties };
    const network = { maxBackoffMs: MAX_BACKOFF_MS };
    this.cluster = new SimulatedCluster({
      seed: 1,
      pace: 'default',
      nameServers: 3,
      network,
      ...options,
      brokerProperties,
    });
  }

  static async start(options: Partial<SimulatedClusterOptions> = {}): Promise<ThreeMachines> {
    const site = new ThreeMachines(options);
    const { cluster } = site;
    for (const node of [...cluster.nameServers, ...cluster.controllers]) node.start();
    for (const [index, node] of cluster.brokers.entries()) {
      node.start();
      await site.until(`${node.name} joins`, 60_000, () => site.members.length > index);
    }
    await cluster.createTopic(TOPIC, 1);
    site.startClients();
    await site.untilServed(10_000);
    return site;
  }

  get epoch(): number | undefined {
    return this.cluster.master?.service?.core.group.state().masterEpoch;
  }

  get members(): readonly number[] {
    return this.cluster.groupState()?.syncStateSet ?? [];
  }

  /** The broker on machine 1, 2 or 3, which is also its id. */
  broker(machine: number): BrokerNode {
    return this.cluster.brokers[machine - 1] as BrokerNode;
  }

  serversOn(...machines: number[]): string[] {
    return machines.flatMap((machine) => ['namesrv', 'controller', 'broker'].map((kind) => `${kind}-${machine}`));
  }

  /** Another program uses this fraction of a broker's disk. */
  occupy(machine: number, fraction: number): void {
    const { disk } = this.broker(machine).machine;
    disk.foreignBytes = fraction * disk.capacityBytes;
  }

  async restart(node: BrokerNode): Promise<void> {
    void node.stop();
    await this.until(`${node.name} stops`, 120_000, () => !node.machine.running);
    node.start();
  }

  until(what: string, limitMs: number, condition: () => boolean): Promise<void> {
    return this.cluster.until(what, limitMs, () => {
      checkSyncStateSets(this.cluster);
      return condition();
    });
  }

  pass(ms: number): Promise<void> {
    const { world } = this.cluster;
    const endMs = world.now() + ms;
    return this.until('the time passes', ms + 1000, () => world.now() >= endMs);
  }

  /** Waits for a further send to succeed on every path. */
  untilServed(limitMs: number): Promise<void> {
    const fromMs = this.cluster.world.now();
    return this.until('sends succeed', limitMs, () => this.lastServedMs > fromMs);
  }

  /** Lets the time pass. @returns the longest period in which no send succeeded on one of the paths */
  async longestPauseIn(ms: number): Promise<number> {
    const { world } = this.cluster;
    const fromMs = world.now();
    let longestMs = 0;
    await this.until('the time passes', ms + 1000, () => {
      longestMs = Math.max(longestMs, world.now() - Math.max(fromMs, this.lastServedMs));
      return world.now() >= fromMs + ms;
    });
    return longestMs;
  }

  /** Starts to make administrative changes at all brokers, from a machine that stays healthy. */
  startAdministrator(): Administrator {
    const host = this.cluster.client('pipeline');
    const client = new WireClient({ host, remoting: new RemotingClient(host), note: () => {} }, () => '');
    const administrator = new Administrator(this.cluster, client);
    administrator.start();
    return administrator;
  }

  /** Starts a consumer behind the proxy, which reads from the first message on. */
  startConsumer(): void {
    const options = { host: this.cluster.client('consumer'), nameServers: this.proxyAddress };
    const consumer = new Consumer({ ...options, group: 'billing', topic: TOPIC, from: 'first' }, ({ body }) => {
      this.consumed.add(String(body).trimEnd());
    });
    consumer.on('error', () => {});
    void consumer.start();
  }

  /** @returns the messages that were acknowledged before the call, and that the consumer lacks 5 s later */
  async unconsumed(): Promise<string[]> {
    const expected = [...this.acknowledged];
    await this.pass(5000);
    return expected.filter((body) => !this.consumed.has(body));
  }

  private get lastServedMs(): number {
    const { direct, remoting, grpc } = this.servedMs;
    return Math.min(direct, remoting, grpc);
  }

  private startClients(): void {
    const { cluster } = this;
    const host = cluster.client('proxy');
    const settings = { ...(defaultsOf(proxyConfig) as ProxySettings), namesrvAddr: cluster.namesrvAddress };
    const messaging = new Messaging(host, settings, () => settings.grpcServerPort);
    void messaging.start();
    void new RemotingPort(host, settings, messaging.remoting, (connection) => connection.destroy()).start();
    this.proxyAddress = `${host.machine.address}:${settings.remotingListenPort}`;
    host.timers.every(1000, () => {
      void messaging.notReady().then((reason) => reason !== undefined && this.unreadyReasons.push(reason));
    });
    this.startProducer('direct', cluster.namesrvAddress);
    this.startProducer('remoting', this.proxyAddress);
    this.keepSending('grpc', host, async (body) => {
      const systemProperties = { messageId: body.trimEnd(), messageType: 1, bornTimestamp: { seconds: 1 } };
      const messages = [{ topic: { name: TOPIC }, body: Buffer.from(body), systemProperties }];
      const [response] = await callProxy(messaging, host, undefined, 'SendMessage', { messages });
      if (response?.status?.code !== GRPC_OK) throw new Error('the proxy has rejected the send');
    });
  }

  private startProducer(path: Path, nameServers: string): void {
    const host = this.cluster.client(path);
    const producer = new Producer({ host, nameServers, sendTimeoutMs: 3000, retryPauseMs: 300 });
    producer.on('error', () => {});
    this.keepSending(path, host, (body) => producer.send({ topic: TOPIC, body }));
  }

  private keepSending(path: Path, host: Host, send: (body: string) => Promise<unknown>): void {
    const sendNext = (): void => {
      const body = `m${++this.sent}`;
      const onSuccess = (): void => {
        this.acknowledged.push(body);
        this.servedMs[path] = this.cluster.world.now();
      };
      // The padding fills a log file every few seconds.
      void send(body.padEnd(400))
        .then(onSuccess, () => {})
        .then(() => host.timers.after(SEND_INTERVAL_MS, sendNext));
    };
    host.timers.after(SEND_INTERVAL_MS, sendNext);
  }
}
