import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from 'batonmq';
import { readConfig } from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import type { NodeProxy } from '@batonmq/mqproxy';
import { proxyConfig } from '@batonmq/proxy';
import { AdminQueries } from './admin-queries';
import { eventually } from './deadline';
import { JavaBrokerOnStore } from './java-standalone';
import { clusterImplementation } from './open-cluster';

/** Brokers behind a proxy. */
export interface ProxiedCluster {
  /** `host:port`, for 5.x clients. */
  readonly endpoint: string;
  /** For failovers; undefined when the brokers are Java's. */
  readonly cluster: LocalCluster | undefined;
  stop(): Promise<void>;
}

const BROKER = {
  transactionTimeOut: '1000',
  transactionCheckInterval: '1000',
  recallMessageEnable: 'true',
};

/**
 * Starts our proxy with two BatonMQ brokers, or with a Java broker if BATONMQ_E2E_CLUSTER=java.
 * @param topics message.type by topic name
 */
export async function proxiedCluster(directory: string, topics: Record<string, string>): Promise<ProxiedCluster> {
  const proxied =
    clusterImplementation() === 'java' ? await withJavaBroker(directory) : await withOurBrokers(directory);
  try {
    await typedTopics(proxied.namesrvAddress, topics);
    return proxied;
  } catch (error) {
    await proxied.stop();
    throw error;
  }
}

/** Makes topics, and groups, for 5.x clients. @param topics each with its message.type */
export async function typedTopics(
  namesrvAddress: string,
  topics: Record<string, string>,
  groups: readonly string[] = [],
): Promise<void> {
  const queries = new AdminQueries();
  const [nameServer = ''] = namesrvAddress.split(';');
  try {
    const master = (await queries.brokerAddresses(nameServer, 'broker-a'))['0'] ?? '';
    for (const group of groups) await queries.createGroup(master, group);
    for (const [topic, type] of Object.entries(topics)) {
      await queries.createTopic(master, topic, 4, `+message.type=${type}`);
      await eventually(30_000, `a route to ${topic}`, () => queries.hasRoute(nameServer, topic));
    }
  } finally {
    await queries.stop();
  }
}

/** Starts an in-process proxy on a free port. The module is loaded lazily, as in production. */
export async function startProxy(namesrvAddr: string, more: Record<string, string> = {}): Promise<NodeProxy> {
  const { NodeProxy } = await import('@batonmq/mqproxy');
  const keys = new Map(Object.entries({ namesrvAddr, grpcServerPort: '0', grpcShutdownTimeSeconds: '1', ...more }));
  const proxy = new NodeProxy(nodeHost(silentLog), readConfig(proxyConfig, keys, 'test').values);
  await proxy.start();
  return proxy;
}

type Started = ProxiedCluster & { readonly namesrvAddress: string };

async function withOurBrokers(directory: string): Promise<Started> {
  const cluster = new LocalCluster({ directory, nameServers: 1, brokers: 2, brokerProperties: BROKER, proxy: true });
  await cluster.start();
  const { grpcEndpoint: endpoint = '', namesrvAddress } = cluster;
  return { endpoint, namesrvAddress, cluster, stop: () => cluster.stop() };
}

async function withJavaBroker(directory: string): Promise<Started> {
  const store = join(directory, 'store');
  mkdirSync(store, { recursive: true });
  const broker = await JavaBrokerOnStore.open(store, directory, BROKER);
  const { namesrvAddress } = broker;
  const proxy = await startProxy(namesrvAddress);
  const stop = async (): Promise<void> => {
    await proxy.stop();
    await broker.kill();
  };
  return { endpoint: `127.0.0.1:${proxy.port}`, namesrvAddress, cluster: undefined, stop };
}
