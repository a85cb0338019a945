import type { MessageQueue } from '@batonmq/client/internals';
import { ClientError } from '@batonmq/cluster-client';
import type { Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { isInternalGroup, type ConsumerConnection } from '@batonmq/protocol';
import type { AdminApis } from './admin-apis';
import type { BrokerLocation } from './cluster';
import { mapLimited } from './concurrency';
import { isDenied } from './errors';
import type { QueueProgress } from './groups';
import { liteBacklogAt, mergeLiteBacklogs, type LiteBacklog } from './lite-backlog';
import { liteParentOf } from './views/group-lags';

/** A master measures a large parent topic in the background. */
const MEASURING_MS = 120_000;
const MEASURING_PAUSE_MS = 500;

/** A group's backlog in one queue, in messages. */
export interface QueueLag extends QueueProgress {
  /** Stored, but not acknowledged. */
  readonly lag: number;
  /** The part of `lag` that was delivered. */
  readonly inflight: number;
  /** With `withOwners`: IP address of the assigned consumer; undefined if there is none or it did not respond. */
  readonly client?: string | undefined;
}

/**
 * A group's backlog; `lag` and `inflight` are the sums over `queues`, unless it is a lite group.
 * @source ConsumerProgressSubCommand
 */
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
  /** Only of a lite group, which has neither `queues` nor `connection`, and whose `inflight` is not measured. */
  readonly lite?: LiteBacklog;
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
const isUsed = ({ queues, online, lite }: GroupLag): boolean => queues.length > 0 || online > 0 || lite !== undefined;

/** Consumer lag, collected from the masters. */
export class LagAdmin {
  constructor(
    private readonly admin: AdminApis,
    private readonly hostOf: () => Pick<Host, 'clock' | 'timers'>,
  ) {}

  /**
   * Returns one group's lag, queue by queue.
   * @throws ClientError NOT_FOUND if it does not exist, and has neither offsets nor an online consumer
   */
  async of(group: string, options: LagOptions = {}): Promise<GroupLag> {
    const { brokers, groups } = this.admin;
    const masters = await brokers.masters({ cluster: options.cluster }, options.topic);
    const parents = await mapLimited(masters, ({ address }) =>
      // Reading the offsets names the denial.
      groups
        .findConfig(address, group)
        .then(liteParentOf, (error: unknown) => (isDenied(error) ? undefined : Promise.reject(error))),
    );
    const liteMasters = masters.filter(
      (_, at) => parents[at] !== undefined && (options.topic ?? parents[at]) === parents[at],
    );
    if (liteMasters.length > 0) return this.readLite(group, liteMasters);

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

  /** Lists the lite groups, and those that have offsets or online consumers, largest lag first. */
  async all(cluster?: string): Promise<GroupLag[]> {
    const copies = await mapLimited(await this.admin.brokers.masters({ cluster }), async (master) =>
      (await this.admin.groups.configs(master.address)).map((config) => ({ master, config })),
    );
    const byName = Map.groupBy(copies.flat(), ({ config }) => config.groupName);
    const listed = [...byName].filter(([group]) => !isInternalGroup(group));
    const groups = await mapLimited(listed, ([group, own]) => {
      const liteMasters = own.filter(({ config }) => liteParentOf(config) !== undefined).map(({ master }) => master);
      return liteMasters.length > 0 ? this.readLite(group, liteMasters) : this.read(group, { cluster });
    });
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

  /** @throws ClientError TIMEOUT if it is not measured in time; NOT_FOUND */
  private async readLite(group: string, masters: readonly BrokerLocation[]): Promise<GroupLag> {
    const { clock, timers } = this.hostOf();
    const deadlineMs = clock.monotonicMs() + MEASURING_MS;
    while (clock.monotonicMs() < deadlineMs) {
      const lite = mergeLiteBacklogs(await mapLimited(masters, (master) => liteBacklogAt(this.admin, master, group)));
      if (lite === undefined) throw new ClientError('NOT_FOUND', `the group ${group} has been deleted`);
      if (lite.lag !== undefined) {
        const { consumeTps } = await this.admin.groups.progressAmong(masters, {
          consumerGroup: group,
          topic: lite.parent,
        });
        return {
          group,
          online: lite.clients.length,
          lag: lite.lag,
          inflight: 0,
          consumeTps,
          queues: [],
          connection: undefined,
          lite,
        };
      }
      await sleep(timers, MEASURING_PAUSE_MS);
    }
    throw new ClientError('TIMEOUT', `the lag of the lite group ${group} is still being measured`, {
      hint: 'ask again',
    });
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
