import { ClientError } from '@batonmq/cluster-client';
import { DEFAULT_TOPIC } from '@batonmq/message';
import { Requests, type TopicConfig } from '@batonmq/protocol';
import type { AdminRpc } from '../admin-rpc';
import { clusterInfo, mastersOf, type BrokerLocation } from '../cluster';
import type { TopicAdmin } from '../topics';
import {
  withLogicOffset,
  planGrowth,
  leadersOf,
  planRemapping,
  type Move,
  type BrokerMapping,
  type BrokerMappings,
  type LogicQueueMappingItem,
} from './plan';

/**
 * Wire and disk format of a broker's mapping.
 * @source TopicQueueMappingDetail
 */
interface MappingDetail {
  readonly epoch?: number;
  readonly totalQueues?: number;
  readonly hostedQueues?: Readonly<Record<string, readonly LogicQueueMappingItem[]>>;
}

/** A computed change to a static topic that has not been applied yet. */
export interface StaticTopicPlan {
  /** The leading broker name of each logical queue after the change. */
  readonly leaders: ReadonlyMap<number, string>;
  readonly moves: readonly Move[];
  /**
   * Applies the plan.
   * @throws ClientError, RemotingError if a broker fails; call it again to retry
   */
  apply(): Promise<void>;
}

/** Topics with a fixed number of logical queues over several broker names (broker.md 3.9). */
export class StaticTopicAdmin {
  constructor(
    private readonly rpc: AdminRpc,
    private readonly topics: TopicAdmin,
  ) {}

  /**
   * Plans to create a static topic or add queues.
   * @throws ClientError BAD_OPTION if the topic would not grow or is not static
   */
  async grow(topic: string, queues: number, brokerNames: readonly string[]): Promise<StaticTopicPlan> {
    const { mappings, epoch } = await this.currentMappings(topic);
    const after = planGrowth(mappings, queues, brokerNames);
    return {
      leaders: leadersOf(after),
      moves: [],
      apply: async () => {
        for (const location of await this.clusterMasters(after)) {
          await this.write(topic, location, after, queues, epoch);
        }
      },
    };
  }

  /** Plans to move the queues to these brokers. Offsets keep increasing, and old messages stay readable in place. */
  async move(topic: string, brokerNames: readonly string[]): Promise<StaticTopicPlan> {
    const { mappings, epoch } = await this.currentMappings(topic);
    if (mappings.size === 0) throw new ClientError('NOT_FOUND', `there is no static topic ${topic}`);
    const { after, moves } = planRemapping(mappings, brokerNames);
    return {
      leaders: leadersOf(after),
      moves,
      apply: () => this.applyRemapping(topic, after, moves, epoch),
    };
  }

  private async applyRemapping(
    topic: string,
    planned: BrokerMappings,
    moves: readonly Move[],
    epoch: number,
  ): Promise<void> {
    const locations = await this.clusterMasters(planned);
    const queues = leadersOf(planned).size;
    const writeTo = async (names: ReadonlySet<string>, mappings: BrokerMappings): Promise<void> => {
      for (const location of locations) {
        if (names.has(location.brokerName)) await this.write(topic, location, mappings, queues, epoch);
      }
    };

    const from = new Set(moves.map((one) => one.from));
    const to = new Set(moves.map((one) => one.to));
    // Enable the new leaders before disabling the old ones. The start offsets are known only after that.
    await writeTo(to, planned);
    await writeTo(from, planned);

    let mappings = planned;
    for (const move of moves) {
      const location = locations.find(({ brokerName }) => brokerName === move.from);
      const old = planned.get(move.to)?.hosted.get(move.queueId)?.at(-2);
      const { queues: ends } = await this.topics.statusAt(location?.address ?? '', topic);
      const end = ends.find(({ queueId }) => queueId === old?.queueId)?.maxOffset;
      if (end === undefined) {
        throw new ClientError('REQUEST_FAILED', `${move.from} did not report the max offset of queue ${old?.queueId}`);
      }
      mappings = withLogicOffset(mappings, move, end);
    }

    await writeTo(new Set(locations.map(({ brokerName }) => brokerName)), mappings);
  }

  /** Fetches the current mappings and picks a higher epoch. */
  private async currentMappings(topic: string): Promise<{ mappings: BrokerMappings; epoch: number }> {
    const mappings = new Map<string, BrokerMapping>();
    let epoch = this.rpc.session.host.clock.wallMs();
    for (const { brokerName, config } of await this.topics.configsOf(topic, {})) {
      const { mappingDetail } = config as TopicConfig & { mappingDetail?: MappingDetail };
      if (!mappingDetail) throw new ClientError('BAD_OPTION', `${topic} is an ordinary topic at ${brokerName}`);
      const hosted = Object.entries(mappingDetail.hostedQueues ?? {}).map(([id, all]) => [Number(id), all] as const);
      mappings.set(brokerName, { queues: config.writeQueueNums, hosted: new Map(hosted) });
      epoch = Math.max(epoch, (mappingDetail.epoch ?? 0) + 1000);
    }
    return { mappings, epoch };
  }

  /**
   * All masters of the affected clusters. A broker without queues needs the mapping too, or it would auto-create the
   * topic.
   */
  private async clusterMasters(mappings: BrokerMappings): Promise<BrokerLocation[]> {
    const { clusters } = await clusterInfo(this.rpc);
    const selected = [...clusters]
      .filter(([, names]) => names.some((name) => mappings.has(name)))
      .map(([name]) => name);
    const locations = await Promise.all(selected.map((cluster) => mastersOf(this.rpc, { cluster })));
    const missing = [...mappings.keys()].find(
      (name) => !locations.flat().some(({ brokerName }) => brokerName === name),
    );
    if (missing !== undefined) throw new ClientError('NOT_FOUND', `${missing} has no master now`);
    return locations.flat();
  }

  private async write(
    topic: string,
    { address, brokerName }: BrokerLocation,
    mappings: BrokerMappings,
    totalQueues: number,
    epoch: number,
  ): Promise<void> {
    const { queues, hosted } = mappings.get(brokerName) ?? {
      queues: 0,
      hosted: new Map<number, LogicQueueMappingItem[]>(),
    };
    const mapping = { topic, scope: '__global__', totalQueues, bname: brokerName, epoch, dirty: false };
    const body = { ...mapping, currIdMap: {}, hostedQueues: Object.fromEntries(hosted) };
    const request = {
      ...Requests.UpdateAndCreateStaticTopic.request(
        {
          topic,
          defaultTopic: DEFAULT_TOPIC,
          readQueueNums: queues,
          writeQueueNums: queues,
          perm: 6,
          topicFilterType: 'SINGLE_TAG',
          topicSysFlag: 0,
          order: false,
          attributes: undefined,
          force: false,
        },
        body,
      ),
      timeoutMs: 10_000,
    };
    await this.rpc.invoke(address, `the queues of ${topic}`, request);
  }
}
