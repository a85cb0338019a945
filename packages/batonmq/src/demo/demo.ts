import { durabilityKeys } from '../development-settings';
import { LocalCluster, replicaName } from '../local-cluster';
import { failOver, type Failover } from './failover';
import { MessageCounts } from './message-counts';
import { Traffic } from './traffic';
import { LiveView, printStart } from './view';

/** The data directory, the node counts, and the number of masters to kill. */
export interface DemoOptions {
  readonly directory: string;
  readonly nameServers: number;
  readonly brokers: number;
  readonly failovers: number;
}

/** Result of a demo run, as printed by --json. Times in ms, memory in MiB. */
export interface DemoResult {
  readonly failovers: readonly Failover[];
  readonly sent: number;
  readonly acknowledged: number;
  readonly consumed: number;
  /** Acknowledged and never consumed: must be 0. */
  readonly lost: number;
  /** Deliveries beyond the first of a message. */
  readonly duplicated: number;
  /** The final SyncStateSet. These replicas have every acknowledged message. */
  readonly inSync: readonly string[];
  readonly clusterUpMs: number;
  readonly rssMb: Readonly<Record<string, number>>;
}

const TOPIC = 'DemoTopic';
const QUEUES = 8;
/** Traffic between two failovers. */
const BETWEEN_MS = 500;
/** Stop waiting for the consumer after this long without progress. */
const QUIET_MS = 10_000;

/**
 * Starts a cluster, kills the master repeatedly under traffic, and counts lost and duplicated messages.
 * @example
 * const demo = new Demo({ directory, nameServers: 3, brokers: 3, failovers: 1 });
 * const { lost } = await demo.run().finally(() => demo.stop());
 */
export class Demo {
  readonly cluster: LocalCluster;
  private readonly counts = new MessageCounts();
  private traffic: Traffic | undefined;
  private view: LiveView | undefined;

  constructor(private readonly options: DemoOptions) {
    this.cluster = new LocalCluster({ ...options, brokerProperties: durabilityKeys(options.brokers) });
  }

  /** @throws ClusterError NODE_FAILED, TIMEOUT */
  async run(): Promise<DemoResult> {
    const { cluster, counts } = this;
    const startMs = performance.now();
    printStart(this.options);
    await cluster.start();
    const clusterUpMs = Math.round(performance.now() - startMs);
    await cluster.createTopic(TOPIC, QUEUES);

    const view = new LiveView(() => cluster.replicaGroup(), counts);
    this.view = view;
    const traffic = new Traffic(cluster.namesrvAddress, TOPIC, counts, (text) => view.print(text));
    this.traffic = traffic;
    view.print(`up after ${clusterUpMs} ms`);
    view.start();
    await traffic.start();

    const failovers: Failover[] = [];
    for (let round = 1; round <= this.options.failovers; round += 1) {
      await new Promise((resolve) => setTimeout(resolve, BETWEEN_MS));
      const one = await traffic.expectingErrors(() => failOver(cluster, traffic));
      failovers.push(one);
      view.print(
        `killed ${one.killed}: ${one.elected} took over, first acknowledged send after ${one.toFirstAckMs} ms; ${one.killed} was back in sync ${one.toBackInSyncMs} ms after its restart`,
      );
    }

    await new Promise((resolve) => setTimeout(resolve, BETWEEN_MS));
    const rssMb = this.memory();
    await traffic.stopSending();
    await this.consumerCaughtUp();

    const inSync = (await cluster.groupState()).syncStateSet.map(replicaName);
    const { sent, acknowledged, consumed, duplicated } = counts;
    return { failovers, sent, acknowledged, consumed, lost: counts.missing(), duplicated, inSync, clusterUpMs, rssMb };
  }

  /** Stops all processes. Safe to call during a run. */
  async stop(): Promise<void> {
    this.view?.stop();
    // The consumer commits its offsets when it stops, so it needs the cluster.
    await this.traffic?.stop();
    await this.cluster.stop();
  }

  private async consumerCaughtUp(): Promise<void> {
    const { counts } = this;
    counts.lastConsumedMs = performance.now();
    await this.cluster.until(
      'the consumer has caught up',
      10 * QUIET_MS,
      async () => counts.missing() === 0 || performance.now() - counts.lastConsumedMs > QUIET_MS,
    );
  }

  private memory(): Record<string, number> {
    return Object.fromEntries(this.cluster.nodes.map((node): [string, number] => [node.name, node.residentMb() ?? 0]));
  }
}

/** Whether all failovers completed without losing an acknowledged message. */
export function isSuccessful(result: DemoResult, failovers: number): boolean {
  return result.lost === 0 && result.acknowledged > 0 && result.failovers.length === failovers;
}
