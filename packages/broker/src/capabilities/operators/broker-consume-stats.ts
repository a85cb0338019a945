import { brokerAddresses } from '@batonmq/config';
import { PAGE_ROWS, Requests, type LagSum } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type RequestRouter } from '@batonmq/remoting';
import { LRUCache } from 'lru-cache';
import type { BrokerCore } from '../../core/core';
import { Backlogs } from '../../core/offsets/backlogs';
import { ReportSize } from '../../core/offsets/report-size';

type Deps = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'store'
  | 'queues'
  | 'loadWaits'
  | 'lag'
  | 'topics'
  | 'offsets'
  | 'clients'
  | 'popSubscriptions'
  | 'traffic'
  | 'rates'
  | 'groups'
>;

/** The offsets of one group in one topic. */
interface Pair {
  readonly topic: string;
  readonly group: string;
  readonly queues: Iterable<[queueId: number, offset: number]>;
}

/** A report that has been sent in part. */
interface Report {
  readonly backlogs: Backlogs;
  readonly rest: Iterator<Pair, void>;
}

/** A reader can stop at any page, so the report that has waited longest makes room. */
const MAX_UNFINISHED = 64;
/** Adding a queue to a sum takes about this share of the time of a row. */
const ROWS_PER_SUMMED_QUEUE = 1 / 16;

/**
 * Reports the lag of all groups (broker.md 11).
 * @source AdminBrokerProcessor.fetchAllConsumeStatsInBroker
 */
export function brokerConsumeStats(router: RequestRouter, core: Deps): void {
  const { host, config, store, topics } = core;
  /** By the token of the next page. It is valid once, so that a repeated request cannot skip a page. */
  const unfinished = new LRUCache<string, Report>({ max: MAX_UNFINISHED });

  function reportAt(token: string | undefined): Report {
    if (!token) {
      const backlogs = new Backlogs(core);
      return { backlogs, rest: backlogs.all() };
    }
    const report = unfinished.get(token);
    if (unfinished.delete(token) && report !== undefined) return report;
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'this broker no longer has that report; ask again');
  }

  router.handle(
    Requests.GetBrokerConsumeStats,
    core.loadWaits.reporting(async ({ header, reply }) => {
      const report = reportAt(header.page);
      const page = new Page(core, header.withBacklog === true);
      let next = '';
      for (let step = report.rest.next(); !step.done; step = report.rest.next()) {
        const settings = topics.get(step.value.topic);
        if (settings === undefined || (header.isOrder && !settings.order)) page.rows += ROWS_PER_SUMMED_QUEUE;
        else if (header.asSums) page.addSum(step.value);
        else page.addRows(step.value);
        if (!header.isPaged || page.rows < PAGE_ROWS) continue;
        next = host.random.bytes(16).toString('hex');
        unfinished.set(next, report);
        break;
      }

      await store.reads.forEach(page.timeReads, (read) => read());
      const unlisted = next === '' && !header.isOrder ? report.backlogs.unlistedMessages : 0;
      const body = {
        consumeStatsList: [...page.byGroup].map(([group, stats]) => ({ [group]: stats })),
        brokerAddr: brokerAddresses(config).address,
        totalDiff: page.lag + unlisted,
        totalInflightDiff: page.inflight,
        sums: header.asSums ? page.sums : undefined,
        nextPage: header.isPaged ? next : undefined,
      };
      return reply({}, body);
    }),
  );
}

class Page {
  readonly byGroup = new Map<string, object[]>();
  readonly sums: LagSum[] = [];
  /** They complete the rows, and may have to wait for the disk. */
  readonly timeReads: (() => void)[] = [];
  /** The work so far. */
  rows = 0;
  lag = 0;
  inflight = 0;
  private readonly size: ReportSize;

  constructor(
    private readonly core: Deps,
    private readonly withBacklog: boolean,
  ) {
    this.size = new ReportSize(core.config.brokerName, "use BatonMQ's mqadmin, which reads them in pages");
  }

  addSum({ topic, group, queues }: Pair): void {
    const sum = { group, topic, lag: 0, committed: 0, queues: 0 };
    for (const [queueId, offset] of queues) {
      const backlog = this.core.lag.of({ topic, group, queueId }, offset);
      sum.lag += backlog.lag;
      sum.committed += offset;
      sum.queues += 1;
      this.inflight += backlog.inflight;
    }
    this.lag += sum.lag;
    this.rows += Math.max(1, sum.queues * ROWS_PER_SUMMED_QUEUE);
    this.sums.push(sum);
  }

  /** @throws RequestRejected if the page would not fit in a response */
  addRows({ topic, group, queues }: Pair): void {
    const { store, config, lag, rates, traffic } = this.core;
    const offsetTable = new Map<object, object>();
    for (const [queueId, consumerOffset] of queues) {
      this.size.addQueues(topic, 1);
      const backlog = lag.of({ topic, group, queueId }, consumerOffset);
      this.lag += backlog.lag;
      this.inflight += backlog.inflight;

      const row = {
        brokerOffset: store.maxOffsetInQueue(topic, queueId),
        consumerOffset,
        lastTimestamp: 0,
        pullOffset: consumerOffset,
        backlog: this.withBacklog ? backlog : undefined,
      };
      offsetTable.set({ brokerName: config.brokerName, queueId, topic }, row);
      this.timeReads.push(() => {
        if (consumerOffset > 0) row.lastTimestamp = store.timeAt(topic, queueId, consumerOffset - 1);
      });
    }

    this.rows += offsetTable.size;
    if (!this.byGroup.has(group)) this.byGroup.set(group, []);
    this.byGroup.get(group)?.push({ consumeTps: rates.perSecond(traffic.given.get(topic, group)), offsetTable });
  }
}
