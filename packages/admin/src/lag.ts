import type { MessageQueue } from '@batonmq/client/internals';
import { ClientError } from '@batonmq/cluster-client';
import { isInternalGroup, type ConsumerConnection } from '@batonmq/protocol';
import type { AdminApis } from './admin-apis';
import { mapLimited } from './concurrency';
import type { QueueProgress } from './groups';

/** A group's backlog in one queue, in messages. */
export interface QueueLag extends QueueProgress {
  /** Stored, but not acknowledged. */
  readonly lag: number;
  /** The part of `lag` that was delivered. */
  readonly inflight: number;
  /** With `withOwners`: IP address of the assigned consumer; undefined if there is none or it did not respond. */
  readonly client?: string | undefined;
}

/** A group's backlog; `lag` and `inflight` are the sums over `queues`. @source ConsumerProgressSubCommand */
export interface GroupLag {
  readonly group: string;
  /** Number of online consumers. */
  readonly online: number;
  readonly lag: number;
  readonly inflight: number;
  /** Messages per second. */
  readonly consumeTps: number;
  readonly queues: readonly QueueLag[];
  /** Undefined if the group is offline. */
  readonly connection: ConsumerConnection | undefined;
}

interface LagOptions {
  readonly topic?: string | undefined;
  readonly cluster?: string | undefined;
  /** Also query each consumer for its queues. */
  readonly withOwners?: boolean;
}

export const lagOf = (queues: readonly QueueProgress[]): number =>
  queues.reduce(
    (sum, { backlog, brokerOffset, consumerOffset }) =>
      sum + (backlog?.lag ?? Math.max(0, brokerOffset - consumerOffset)),
    0,
  );
const keyOf = ({ topic, brokerName, queueId }: MessageQueue): string => `${topic}@${brokerName}@${queueId}`;
const isUsed = ({ queues, online }: GroupLag): boolean => queues.length > 0 || online > 0;

/** Consumer lag, collected from the masters. */
export class LagAdmin {
  constructor(private readonly admin: AdminApis) {}

  /**
   * Returns one group's lag, queue by queue.
   * @throws ClientError NOT_FOUND if it does not exist, and has neither offsets nor an online consumer
   */
  async of(group: string, options: LagOptions = {}): Promise<GroupLag> {
    const lag = await this.read(group, options);
    if (!isUsed(lag) && !(await this.admin.groups.exists(group, { cluster: options.cluster }))) {
      throw new ClientError('NOT_FOUND', `the group ${group} has no offsets and no online consumer`);
    }
    if (options.withOwners !== true) return lag;
    const owners = new Map<string, string>();
    for (const state of await this.admin.groups.states(group, lag.connection?.connectionSet ?? [], {
      cluster: options.cluster,
    })) {
      if ('problem' in state) continue;
      for (const queue of state.info.mqTable.keys()) owners.set(keyOf(queue), state.clientAddr.replace(/:\d+$/, ''));
    }
    return { ...lag, queues: lag.queues.map((queue) => ({ ...queue, client: owners.get(keyOf(queue)) })) };
  }

  /** Lists the groups that have offsets or online consumers, largest lag first. */
  async all(cluster?: string): Promise<GroupLag[]> {
    const names = (await this.admin.groups.list({ cluster })).filter((group) => !isInternalGroup(group));
    const groups = await mapLimited(names, (group) => this.read(group, { cluster }));
    return groups.filter(isUsed).sort((a, b) => b.lag - a.lag);
  }

  /** Returns one broker's total lag, with one row per group and queue. @param isOrder only ordered topics */
  async atBroker(
    address: string,
    isOrder = false,
    timeoutMs?: number,
  ): Promise<{ totalDiff?: number | undefined; consumeStatsList: (QueueProgress & { group: string; lag: number })[] }> {
    const stats = await this.admin.brokers.consumeStats(address, isOrder, timeoutMs);
    const rows = stats.consumeStatsList.flatMap((one) =>
      Object.entries(one).flatMap(([group, list]) =>
        list.flatMap(({ offsetTable }) =>
          [...offsetTable].map(([queue, offsets]) => ({
            group,
            ...queue,
            ...offsets,
            lag: lagOf([{ ...queue, ...offsets }]),
          })),
        ),
      ),
    );
    return { ...stats, consumeStatsList: rows };
  }

  private async read(group: string, { topic, cluster }: LagOptions): Promise<GroupLag> {
    const [progress, connection] = await Promise.all([
      this.admin.groups.progress(group, topic, { cluster }),
      this.admin.groups.connection(group, { cluster }),
    ]);
    const queues = progress.queues.map((queue) => ({
      ...queue,
      lag: lagOf([queue]),
      inflight: queue.backlog?.inflight ?? Math.max(0, queue.pullOffset - queue.consumerOffset),
    }));
    return {
      group,
      online: connection?.connectionSet.length ?? 0,
      lag: lagOf(queues),
      inflight: queues.reduce((sum, { inflight }) => sum + inflight, 0),
      consumeTps: progress.consumeTps,
      queues,
      connection,
    };
  }
}
