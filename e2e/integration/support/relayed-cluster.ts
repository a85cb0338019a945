import { pair } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import type { ProxySettings } from '@batonmq/proxy';
import { RemotingClient, signWith, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from './raw-client';
import { createProxy } from './proxied-run';

export const A = 'broker-a';
export const B = 'broker-b';
export const topic = 'Orders';
export const consumerGroup = 'billing';

const CLUSTER_USER = { accessKey: 'cluster', secretKey: 'cluster-secret' };
const innerClientAuthenticationCredentials = JSON.stringify(CLUSTER_USER);

interface Options {
  /** Of broker-a; broker-b has one. Default 1. */
  readonly replicas?: number;
  readonly pace?: 'default';
  readonly hasAccessControl?: true;
  readonly brokerProperties?: Readonly<Record<string, string>>;
  readonly proxyKeys?: Partial<ProxySettings>;
}

export const heartbeat = (): OutgoingRequest =>
  Requests.Heartbeat.request(
    {},
    {
      clientID: 'one',
      producerDataSet: [{ groupName: 'shop' }],
      consumerDataSet: [{ groupName: consumerGroup, subscriptionDataSet: [{ topic, subVersion: 1 }] }],
    },
  );

let sendCount = 0;
/** A message with the key `order`, for queue 0. */
export function send(bname: string | undefined, body = 'x'): OutgoingRequest {
  sendCount += 1;
  const properties = pair('UNIQ_KEY', `id${sendCount}`) + pair('KEYS', 'order') + pair('WAIT', 'true');
  return {
    code: Requests.SendMessageV2.code,
    header: { b: topic, e: '0', i: properties, n: bname },
    body: Buffer.from(body),
  };
}

/** Carries no subscription, so the broker must know the consumer. */
export function pull(bname: string, suspendTimeoutMillis = 0): OutgoingRequest {
  const from = { consumerGroup, topic, queueId: 0, queueOffset: 0, commitOffset: 0, maxMsgNums: 32, subVersion: 1 };
  return Requests.PullMessage.request({ ...from, bname, sysFlag: suspendTimeoutMillis && 2, suspendTimeoutMillis });
}

/** Two replica groups that both have the topic, a proxy, and one remoting client. */
export class RelayedCluster {
  readonly cluster: SimulatedCluster;
  readonly client: RemotingClient;
  proxy!: ReturnType<typeof createProxy>;

  private constructor({ replicas = 1, pace, hasAccessControl, brokerProperties }: Options) {
    const access = {
      authenticationEnabled: 'true',
      authorizationEnabled: 'true',
      innerClientAuthenticationCredentials,
    };
    this.cluster = new SimulatedCluster({
      seed: 4,
      brokers: replicas,
      controllers: 1,
      ...(pace && { pace }),
      brokerProperties: { ...(hasAccessControl && access), ...brokerProperties },
    });
    this.cluster.addReplicaGroup(B, 1);
    const host = this.cluster.client('application');
    this.client = new RemotingClient(host, { sign: hasAccessControl && signWith(host.checksums, CLUSTER_USER) });
  }

  static async start(options: Options = {}): Promise<RelayedCluster> {
    const it = new RelayedCluster(options);
    const { cluster } = it;
    await cluster.start();
    await cluster.until(
      'broker-b has a master',
      60_000,
      () => cluster.otherBrokers[0]?.service?.replication?.state().role === 'master',
    );
    await cluster.world.run(1000);
    const header = { topic, defaultTopic: 'TBW102', readQueueNums: '1', writeQueueNums: '1', perm: '6' };
    for (const name of [A, B]) {
      const created = await it.call({ code: Requests.UpdateAndCreateTopic.code, header }, it.master(name).address);
      expect(created.code).toBe(0);
    }
    const access = options.hasAccessControl && { authenticationEnabled: true, innerClientAuthenticationCredentials };
    it.proxy = createProxy(cluster, 'proxy', { ...access, ...options.proxyKeys });
    await cluster.world.run(1000);
    return it;
  }

  master(brokerName: string): SimulatedCluster['brokers'][number] {
    const master = brokerName === A ? this.cluster.master : this.cluster.otherBrokers[0];
    if (master === undefined) throw new Error(`${brokerName} has no master`);
    return master;
  }

  /** Sends a request, by default to the proxy, without running the world. */
  async begin(
    request: OutgoingRequest,
    address = this.proxy.nameServer,
  ): Promise<RemotingCommand & { tookMs: number }> {
    const { world } = this.cluster;
    const startMs = world.now();
    return { ...(await this.client.invoke(address, request, 30_000)), tookMs: world.now() - startMs };
  }

  call(request: OutgoingRequest, address?: string): ReturnType<RelayedCluster['begin']> {
    return settle(this.cluster, this.begin(request, address));
  }

  /** The number of messages in queue 0, according to the master. */
  async stored(brokerName: string): Promise<number> {
    const response = await this.call(
      Requests.GetMaxOffset.request({ topic, queueId: 0 }),
      this.master(brokerName).address,
    );
    return Requests.GetMaxOffset.response.header.of(response).offset;
  }

  /** Whether the master knows the consumer and the producer of `heartbeat`. */
  async registered(brokerName: string): Promise<{ consumer: boolean; producer: boolean }> {
    const knows = async (request: OutgoingRequest) =>
      (await this.call(request, this.master(brokerName).address)).code === 0;
    return {
      consumer: await knows(Requests.GetConsumerConnectionList.request({ consumerGroup })),
      producer: await knows(Requests.GetProducerConnectionList.request({ producerGroup: 'shop' })),
    };
  }
}
