import { Admin } from '@batonmq/admin';
import { defaultsOf } from '@batonmq/config';
import type { RequestCatalog } from '@batonmq/protocol';
import { messagingService, proxyConfig, Messaging, RemotingPort, type ProxySettings, type Call } from '@batonmq/proxy';
import { SimulatedCluster } from '@batonmq/testing';

export const TOPIC = { name: 'Orders' };
export const GROUP = { name: 'billing' };
export const OK = 20000;
/** The clients' request timeout. */
const TIMEOUT_MS = 3000;
const POLL_MS = 5000;

export interface GrpcResponse {
  readonly status?: { readonly code: number; readonly message: string };
  readonly message?: {
    readonly body: Buffer;
    readonly userProperties: Readonly<Record<string, string>>;
    readonly systemProperties: {
      readonly messageId: string;
      readonly receiptHandle: string;
      readonly queueId: number;
      readonly queueOffset: number;
      readonly deliveryAttempt: number;
      readonly priority?: number;
    };
  };
}

/** What clients of a proxy saw while its brokers lost their masters. */
export interface ProxiedRun {
  readonly sent: readonly string[];
  /** Calls that returned an error. */
  readonly failed: readonly string[];
  /** By body: where the deliveries came from. */
  readonly deliveries: ReadonlyMap<string, readonly string[]>;
}

/** Each message that came more than once, and from where. */
export const repeatedIn = ({ deliveries }: ProxiedRun): string[] =>
  [...deliveries].filter(([, from]) => from.length > 1).map(([body, from]) => `${body}: ${from.join(', ')}`);

/** A simulated 5.x client whose requests go through protobuf encoding. */
export class SimulatedClient {
  /** Where its calls come from. */
  connection: Pick<Call, 'remote' | 'transport'> = { remote: 'x:1' };
  private lastCall = { cancelled: false };

  constructor(
    private readonly messaging: Messaging,
    private readonly host: { readonly clock: { monotonicMs(): number } },
    readonly clientId: string,
  ) {}

  async invoke<T extends GrpcResponse>(method: string, request: object, timeoutMs = TIMEOUT_MS): Promise<T> {
    return (await this.messaging.unaryHandlers[method]?.(roundTrip(method, request), this.call(timeoutMs))) as T;
  }

  /** @param more system properties; without any it is of type NORMAL */
  send(body: string, more: object = {}): Promise<GrpcResponse> {
    const systemProperties = { messageId: `id-${body}`, messageType: 1, bornTimestamp: { seconds: 1 }, ...more };
    return this.invoke('SendMessage', { messages: [{ topic: TOPIC, body: Buffer.from(body), systemProperties }] });
  }

  async receive(count: number, more: object = {}): Promise<GrpcResponse[]> {
    const told: GrpcResponse[] = [];
    const request = {
      group: GROUP,
      messageQueue: { topic: TOPIC, broker: { name: 'broker-a' } },
      batchSize: count,
      invisibleDuration: { seconds: 20 },
      longPollingTimeout: { seconds: POLL_MS / 1000 },
      ...more,
    };
    const call = this.call(POLL_MS + TIMEOUT_MS);
    await this.messaging.streamingHandlers['ReceiveMessage']?.(roundTrip('ReceiveMessage', request), call, (element) =>
      told.push(element as GrpcResponse),
    );
    return told;
  }

  /** Returns a queue's messages from an offset, and the next offset. */
  async pull(request: object): Promise<{ readonly bodies: string[]; readonly nextOffset: number }> {
    const told: (GrpcResponse & { readonly nextOffset?: number })[] = [];
    const call = this.call(TIMEOUT_MS);
    await this.messaging.streamingHandlers['PullMessage']?.(roundTrip('PullMessage', request), call, (one) =>
      told.push(one),
    );
    const bodies = told.flatMap(({ message }) => (message === undefined ? [] : [String(message.body)]));
    return { bodies, nextOffset: Number(told.at(-1)?.nextOffset) };
  }

  cancelLastCall(): void {
    this.lastCall.cancelled = true;
  }

  private call(timeoutMs: number): Call {
    const deadlineMs = this.host.clock.monotonicMs() + timeoutMs;
    const call = {
      clientId: this.clientId,
      language: 'JAVA',
      version: '5',
      ...this.connection,
      deadlineMs,
      cancelled: false,
    };
    this.lastCall = call;
    return call;
  }
}

export function roundTrip(method: string, request: object): object {
  const { requestSerialize, requestDeserialize } = messagingService[method] as (typeof messagingService)[string];
  return requestDeserialize(requestSerialize(request)) as object;
}

/** Creates a proxy for a simulated cluster. */
export function createProxy(
  cluster: SimulatedCluster,
  name = 'proxy',
  keys: Partial<ProxySettings> = {},
  host = cluster.client(name),
  catalog?: RequestCatalog,
) {
  const config = { ...(defaultsOf(proxyConfig) as ProxySettings), namesrvAddr: cluster.namesrvAddress, ...keys };
  const messaging = new Messaging(host, config, () => 8081, undefined, catalog);
  void messaging.start();
  const port = new RemotingPort(host, config, messaging.remoting, (guest) => guest.destroy());
  void port.start();
  /** For clients that speak the remoting protocol. */
  const nameServer = `${host.machine.address}:${config.remotingListenPort}`;
  return {
    host,
    messaging,
    port,
    nameServer,
    client: (clientId: string) => new SimulatedClient(messaging, host, clientId),
  };
}

const HUNG_MS = 10_000;

/** Ways to lose the master, each with its recovery. */
export const ENDS = {
  kill: (cluster: SimulatedCluster, name: string) => {
    cluster.kill(name);
    return () => cluster.restart(name);
  },
  hang: (cluster: SimulatedCluster, name: string) => {
    cluster.node(name).machine.freeze(HUNG_MS);
    return () => {};
  },
  switch: (cluster: SimulatedCluster) => {
    const { namesrvAddress: nameServers, controllerAddress: controllers } = cluster;
    const admin = new Admin({ host: cluster.client('operator'), nameServers, controllers });
    const next = ((cluster.groupState()?.masterBrokerId ?? 0) % cluster.brokers.length) + 1;
    void admin.electMaster('DefaultCluster', 'broker-a', next);
    return () => {};
  },
};
export type End = keyof typeof ENDS;

/** One producer and two consumers that acknowledge everything, while the group loses its masters. */
export async function runProxied(seed: number, failovers: number, end: End = 'kill'): Promise<ProxiedRun> {
  const cluster = new SimulatedCluster({ seed, controllers: 1 });
  const { world } = cluster;
  await cluster.start();
  await cluster.createTopic(TOPIC.name, 4);
  const { client } = createProxy(cluster);
  const failed: string[] = [];
  const sent: string[] = [];
  const open = new Set<string>();
  const deliveries = new Map<string, string[]>();
  let sending = true;
  let running = 2;

  const produce = async (producer: SimulatedClient): Promise<void> => {
    for (let n = 0; sending; n += 1) {
      const body = String(n);
      const { status } = await producer.send(body);
      if (status?.code === OK) {
        sent.push(body);
        if (!deliveries.has(body)) open.add(body);
      } else {
        failed.push(`send ${body}: ${status?.message}`);
      }
      await new Promise<void>((resolve) => void world.after(10, resolve));
    }
  };
  const consume = async (consumer: SimulatedClient): Promise<void> => {
    while (sending || open.size > 0) {
      for (const { status, message } of await consumer.receive(16)) {
        if (status !== undefined && status.code !== OK && status.code !== 40401) {
          failed.push(`receive: ${status.message}`);
        }
        if (message === undefined) continue;
        const { messageId, receiptHandle, queueId, queueOffset } = message.systemProperties;
        const body = String(message.body);
        deliveries.set(body, [...(deliveries.get(body) ?? []), `${queueId}/${queueOffset}`]);
        const entries = [{ messageId, receiptHandle }];
        const { status: acked } = await consumer.invoke('AckMessage', { group: GROUP, topic: TOPIC, entries });
        if (acked?.code === OK) open.delete(body);
        else failed.push(`ack ${body}: ${acked?.message}`);
      }
    }
    running -= 1;
  };
  void produce(client('producer'));
  void consume(client('consumer-1'));
  void consume(client('consumer-2'));
  for (let failover = 0; failover < failovers; failover += 1) {
    await world.run(2000 + Math.floor(world.random.next() * 2000));
    const master = cluster.master?.name ?? '';
    const before = cluster.groupState()?.masterEpoch ?? 0;
    const recover = ENDS[end](cluster, master);
    await cluster.until('another master', 60_000, () => (cluster.groupState()?.masterEpoch ?? 0) > before);
    recover();
    await cluster.until('the group is complete', 60_000, () => cluster.isComplete());
  }
  await world.run(1000);
  sending = false;
  await cluster.until('all is acknowledged', 120_000, () => running === 0);
  return { sent, failed, deliveries };
}
