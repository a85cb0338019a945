import { ClientError } from '@batonmq/cluster-client';
import { textOf, type DiagnosticsReport } from '@batonmq/host';
import {
  Requests,
  readDiagnostics,
  type Damage,
  type EpochCache,
  type HaStatus,
  type LagSum,
  type MissingFiles,
} from '@batonmq/protocol';
import { decodeReply, type Reply } from '@batonmq/remoting';
import type { AdminRpc } from './admin-rpc';
import { mastersOf, findBrokers, type BrokerLocation, type BrokerSelector } from './cluster';
import { summarize, type BrokerOverview } from './broker-status';
import { mapLimited } from './concurrency';
import { isDenied, isUnsupported } from './errors';
import { lagOf } from './lag';
import { pagesOf } from './pages';
import { queuesOfTable } from './topics';

/**
 * Statistics for one period: total, rate per second, and average per call.
 * @source BrokerStatsItem
 */
export interface Rate {
  readonly sum: number;
  readonly tps: number;
  readonly avgpt: number;
}

type ConsumeStats = Reply<typeof Requests.GetBrokerConsumeStats>['body'];

const REPORT_TIMEOUT_MS = 30_000;

/** For RocketMQ, which sends no sums, but one table of queues for each group and topic. */
function sumsOf({ consumeStatsList }: ConsumeStats): LagSum[] {
  return consumeStatsList
    .flatMap((one) => Object.entries(one))
    .flatMap(([group, tables]) =>
      tables.flatMap(({ offsetTable }) => {
        const queues = queuesOfTable(offsetTable);
        const topic = queues[0]?.topic;
        const committed = queues.reduce((sum, { consumerOffset }) => sum + consumerOffset, 0);
        return topic === undefined ? [] : { group, topic, lag: lagOf(queues), committed, queues: queues.length };
      }),
    );
}

/** Status and configuration of individual brokers. */
export class BrokerAdmin {
  constructor(private readonly rpc: AdminRpc) {}

  /**
   * Lists the matching brokers.
   * @throws ClientError NOT_FOUND, listing the known names
   */
  find(selector: BrokerSelector = {}): Promise<BrokerLocation[]> {
    return findBrokers(this.rpc, selector);
  }

  /**
   * Lists the matching masters.
   * @param topic a user who may not list the brokers gets those in this topic's route
   * @throws ClientError NOT_FOUND if none is registered
   */
  masters(selector: BrokerSelector = {}, topic?: string): Promise<BrokerLocation[]> {
    return mastersOf(this.rpc, selector, topic);
  }

  /** Like `find`, with each broker's state. An unreachable broker does not fail the call. */
  async overview(selector: BrokerSelector = {}): Promise<BrokerOverview[]> {
    return mapLimited(await this.find(selector), async (location) => {
      try {
        const status = await this.status(location.address);
        return { ...location, status, isDenied: false, summary: summarize(status) };
      } catch (error) {
        return {
          ...location,
          status: undefined,
          isDenied: isDenied(error),
          reason: textOf(error),
          summary: summarize(undefined),
        };
      }
    });
  }

  /** Returns runtime metrics as strings, under RocketMQ's names. */
  async status(address: string): Promise<ReadonlyMap<string, string>> {
    const { table } = await this.rpc.json(address, 'the broker’s status', Requests.GetBrokerRuntimeInfo, {});
    return new Map(Object.entries(table));
  }

  /** @internal */
  async containerDiagnostics(address: string): Promise<DiagnosticsReport> {
    const type = Requests.GetBrokerConfig;
    const response = await this.rpc.invoke(address, 'the container’s status', type.request({ withDiagnostics: true }));
    return readDiagnostics(type.response.header.of(response).batonmqDiagnostics);
  }

  /** Returns the effective configuration, by key. */
  async config(address: string): Promise<ReadonlyMap<string, string>> {
    const type = Requests.GetBrokerConfig;
    return type.response.body.of(await this.rpc.invoke(address, 'the configuration', type.request({})));
  }

  /** @returns the server's remark, for example that the key needs a restart */
  async updateConfig(address: string, key: string, value: string): Promise<string | undefined> {
    const request = Requests.UpdateBrokerConfig.request({}, `${key}=${value}\n`);
    return (await this.rpc.invoke(address, `changing ${key}`, request)).remark || undefined;
  }

  /** Returns a master's replication connections, or a slave's progress. Offsets are commit log bytes. */
  haStatus(address: string): Promise<HaStatus> {
    return this.rpc.json(address, 'the state of replication', Requests.GetBrokerHaStatus, {});
  }

  /** Returns the epochs with their commit log offsets. Needs controller mode. */
  epochs(address: string): Promise<EpochCache> {
    return this.rpc.json(address, 'the epochs', Requests.GetBrokerEpochCache, {});
  }

  /** @param name TOPIC_PUT_NUMS, GROUP_GET_NUMS and so on @param key topic, or `topic@group` */
  stats(address: string, name: string, key: string): Promise<{ statsMinute: Rate; statsHour: Rate; statsDay: Rate }> {
    const header = { statsName: name, statsKey: key };
    return this.rpc.json(address, `the rate ${name} of ${key}`, Requests.ViewBrokerStatsData, header);
  }

  /** Lag of all groups of a broker, queue by queue. @param timeoutMs for each page of the report */
  async consumeStats(address: string, isOrder: boolean, timeoutMs = REPORT_TIMEOUT_MS): Promise<ConsumeStats> {
    const pages = await Array.fromAsync(this.consumeStatsPages(address, { isOrder }, timeoutMs));
    return {
      consumeStatsList: pages.flatMap((page) => page.consumeStatsList),
      brokerAddr: pages[0]?.brokerAddr,
      totalDiff: pages.reduce((sum, page) => sum + page.totalDiff, 0),
      totalInflightDiff: pages.reduce((sum, page) => sum + page.totalInflightDiff, 0),
    };
  }

  /** Like `consumeStats`, with one row for each group and topic. @internal */
  async lagSums(address: string, timeoutMs = REPORT_TIMEOUT_MS): Promise<LagSum[]> {
    const pages: (readonly LagSum[])[] = [];
    for await (const page of this.consumeStatsPages(address, { isOrder: false, asSums: true }, timeoutMs)) {
      pages.push(page.sums ?? sumsOf(page));
    }
    return pages.flat();
  }

  private consumeStatsPages(
    address: string,
    wanted: { isOrder: boolean; asSums?: true },
    timeoutMs: number,
  ): AsyncGenerator<ConsumeStats> {
    return pagesOf((paging) => {
      const header = { ...wanted, ...paging, withBacklog: true };
      return this.rpc.json(address, 'the lag of all groups', Requests.GetBrokerConsumeStats, header, { timeoutMs });
    });
  }

  /** Lists the producers connected to a broker, by group. */
  async producers(address: string): Promise<Reply<typeof Requests.GetAllProducerInfo>['body']['data']> {
    const { data } = await this.rpc.json(address, 'the producers', Requests.GetAllProducerInfo, {});
    return data;
  }

  /** Deletes consume queues whose messages have expired. */
  async cleanExpiredQueues(address: string): Promise<void> {
    await this.rpc.invoke(address, 'cleaning queues', {
      ...Requests.CleanExpiredConsumeQueue.request({}),
      timeoutMs: 30_000,
    });
  }

  /** Deletes the queues of topics that no longer exist. */
  async cleanUnusedTopics(address: string): Promise<void> {
    await this.rpc.invoke(address, 'cleaning topics', { ...Requests.CleanUnusedTopic.request({}), timeoutMs: 30_000 });
  }

  /**
   * Ends a reader's claim to the messages of a topic on one replica group, until it reads again. They stay readable
   * until they expire or the disk needs their space. BatonMQ only.
   * @param address the master
   * @param whose without a group: the messages that wait for the topic's first group, or a dead-letter topic's letters.
   * `pending` is a kind of the broker's own work, such as `delayed-messages`, and covers only its present messages
   */
  async giveUpMessages(
    address: string,
    whose: { readonly topic: string; readonly group?: string | undefined } | { readonly pending: string },
  ): Promise<void> {
    const request =
      'pending' in whose
        ? Requests.GiveUpPending.request({ work: whose.pending })
        : Requests.GiveUpMessages.request({ topic: whose.topic, group: whose.group });
    await this.rpc.invoke(address, 'giving up messages', { ...request, timeoutMs: 10_000 });
  }

  /**
   * Deletes commit log files older than `fileReservedTime`, regardless of `deleteWhen`.
   * @throws ClientError REQUEST_FAILED, with the reason, if a BatonMQ broker has to keep such a file
   */
  async deleteExpiredCommitLog(address: string): Promise<void> {
    const request = { ...Requests.DeleteExpiredCommitLog.request({}), timeoutMs: 300_000 };
    const { remark } = await this.rpc.invoke(address, 'deleting old logs', request);
    if (remark) throw new ClientError('REQUEST_FAILED', `deleting old logs at ${address}: ${remark}`);
  }

  /** What a replica lacks of this broker's log, if its own begins at `logStart`. Java reports nothing. @internal */
  async missingFiles(address: string, logStart: number, withUnread: boolean): Promise<MissingFiles> {
    const header = { logStart, withUnread };
    try {
      return await this.rpc.json(address, 'the oldest files', Requests.GetMissingFiles, header, { timeoutMs: 30_000 });
    } catch (error) {
      if (isUnsupported(error)) return { unexpiredFiles: 0, neededFiles: 0, messages: [] };
      throw error;
    }
  }

  /** The corrupt ranges that a BatonMQ broker knows in its commit log, and their messages. */
  async damage(address: string): Promise<Damage> {
    const response = await this.rpc.invoke(address, 'the damage', {
      ...Requests.GetDamage.request({}),
      timeoutMs: 30_000,
    });
    return decodeReply(Requests.GetDamage, response).body;
  }

  /**
   * Gives up the messages of the corrupt range that begins at a commit log offset, or of a compacted queue, on one
   * broker. Irreversible.
   */
  async giveUpDamage(address: string, what: number | { topic: string; queueId: number }): Promise<void> {
    await this.rpc.invoke(address, 'giving up damage', {
      ...Requests.GiveUpDamage.request(typeof what === 'number' ? { offset: what } : what),
      timeoutMs: 60_000,
    });
  }

  /** Sets the master flush offset that a Java slave has recorded. BatonMQ brokers reject this. */
  async resetMasterFlushOffset(address: string, masterFlushOffset: number): Promise<void> {
    const request = Requests.ResetMasterFlushOffset.request({ masterFlushOffset });
    await this.rpc.invoke(address, 'the flush offset', request);
  }

  /** Returns the limits and counters of cold reads. */
  coldDataFlow(address: string): Promise<Record<string, unknown>> {
    return this.rpc.json(address, 'cold reads', Requests.GetColdDataFlowCtrInfo, {});
  }

  /** Limits a group's cold reads. @param threshold in bytes */
  async limitColdReads(address: string, group: string, threshold: string): Promise<void> {
    const request = Requests.UpdateColdDataFlowCtrConfig.request({}, `${group}=${threshold}\n`);
    await this.rpc.invoke(address, `the limit of cold reads of ${group}`, request);
  }

  /** Removes the limit set by `limitColdReads`. */
  async unlimitColdReads(address: string, group: string): Promise<void> {
    await this.rpc.invoke(
      address,
      `the limit of cold reads of ${group}`,
      Requests.RemoveColdDataFlowCtrConfig.request({}, group),
    );
  }

  /** @param mode 0 normal, 1 random */
  async setReadAhead(address: string, mode: string): Promise<void> {
    const request = Requests.SetCommitLogReadMode.request({ mode });
    await this.rpc.invoke(address, 'the read-ahead mode', request);
  }

  /** Copies a group's offsets to another group. */
  async cloneOffsets(
    address: string,
    srcGroup: string,
    destGroup: string,
    topic: string,
    offline: boolean,
  ): Promise<void> {
    const request = Requests.CloneGroupOffset.request({ srcGroup, destGroup, topic, offline });
    await this.rpc.invoke(address, `copying the offsets of ${srcGroup}`, request);
  }
}
