import { isLmqTopic } from '@batonmq/broker-store/internals';
import { brokerAddresses } from '@batonmq/config';
import { runInTicks, yieldToEventLoop, type Steps } from '@batonmq/host/internals';
import { PAGE_ROWS, Requests, type LagSum } from '@batonmq/protocol';
import { ResponseCode, writeJson, type RequestRouter } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { Backlogs } from '../../core/offsets/backlogs';
import { ReportSize } from '../../core/offsets/report-size';
import { UnfinishedReports } from '../../core/offsets/unfinished-reports';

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

/** Adding a queue to a sum takes about this share of the time of a row. */
const ROWS_PER_SUMMED_QUEUE = 1 / 16;
const BYTES_PER_STEP = 512 << 10;
/** In sums, it stands for all LMQs of a group, which may have a million. */
const ALL_LMQS = '%LMQ%*';

/**
 * Reports the lag of all groups (broker.md 11).
 * @source AdminBrokerProcessor.fetchAllConsumeStatsInBroker
 */
export function brokerConsumeStats(router: RequestRouter, core: Deps): void {
  const { host, config, store, topics } = core;
  const unfinished = new UnfinishedReports<Report>(host.random);

  function begin(isPaged: boolean): Report {
    const backlogs = new Backlogs(core);
    return { backlogs, rest: backlogs.all({ withAllLmqs: isPaged }) };
  }

  router.handle(
    Requests.GetBrokerConsumeStats,
    core.loadWaits.reporting(async ({ header, reply }) => {
      const report = header.page ? unfinished.take(header.page) : begin(header.isPaged === true);
      const page = new Page(core, header.withBacklog === true);
      let next = '';
      let pauseAt = PAGE_ROWS;
      for (let step = report.rest.next(); !step.done; step = report.rest.next()) {
        const settings = topics.get(step.value.topic);
        if (settings === undefined || (header.isOrder && !settings.order)) page.rows += ROWS_PER_SUMMED_QUEUE;
        else if (header.asSums) page.addSum(step.value);
        else page.addRows(step.value);
        if (page.rows < pauseAt) continue;
        if (header.isPaged) {
          next = unfinished.keep(report);
          break;
        }
        pauseAt = page.rows + PAGE_ROWS;
        await yieldToEventLoop(host.timers);
      }

      await store.reads.forEach(page.timeReads, (read) => read());
      const unlisted = next === '' && !header.isOrder ? report.backlogs.unlistedMessages : 0;
      const body = {
        consumeStatsList: [...page.byGroup].map(([group, stats]) => ({ [group]: stats })),
        brokerAddr: brokerAddresses(config).address,
        totalDiff: page.lag + unlisted,
        totalInflightDiff: page.inflight,
        sums: header.asSums ? [...page.sums.values()] : undefined,
        nextPage: header.isPaged ? next : undefined,
      };
      if (header.isPaged) return reply({}, body);
      return { code: ResponseCode.SUCCESS, body: await runInTicks(host.timers, encodeInSteps(body)) };
    }),
  );
}

/** A report without pages can have 16 MiB. */
function* encodeInSteps({ consumeStatsList, ...totals }: { consumeStatsList: readonly object[] }): Steps<Buffer> {
  const parts: Buffer[] = [Buffer.from('{"consumeStatsList":[')];
  let bytes = 0;
  for (const [at, ofGroup] of consumeStatsList.entries()) {
    const part = writeJson(ofGroup);
    parts.push(Buffer.from(at === 0 ? '' : ','), part);
    bytes += part.length;
    if (bytes < BYTES_PER_STEP) continue;
    bytes = 0;
    yield;
  }
  return Buffer.concat([...parts, Buffer.from('],'), writeJson(totals).subarray('{'.length)]);
}

class Page {
  readonly byGroup = new Map<string, object[]>();
  /** By `topic@group`. */
  readonly sums = new Map<string, LagSum>();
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
    const name = isLmqTopic(topic) ? ALL_LMQS : topic;
    const key = `${name}@${group}`;
    const sum = { group, topic: name, lag: 0, committed: 0, queues: 0, ...this.sums.get(key) };
    const queuesBefore = sum.queues;
    for (const [queueId, offset] of queues) {
      const backlog = this.core.lag.of({ topic, group, queueId }, offset);
      sum.lag += backlog.lag;
      sum.committed += offset;
      sum.queues += 1;
      this.lag += backlog.lag;
      this.inflight += backlog.inflight;
    }
    this.rows += Math.max(1, (sum.queues - queuesBefore) * ROWS_PER_SUMMED_QUEUE);
    this.sums.set(key, sum);
  }

  /** @throws RequestRejected if the page would not fit in a response */
  addRows({ topic, group, queues }: Pair): void {
    const { store, config, lag, rates, traffic } = this.core;
    const offsetTable = new Map<object, object>();
    for (const [queueId, consumerOffset] of queues) {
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
      this.size.addRow(topic, queueId, row);
      offsetTable.set({ brokerName: config.brokerName, queueId, topic }, row);
      this.timeReads.push(() => {
        if (consumerOffset > 0) row.lastTimestamp = store.timeAt(topic, queueId, consumerOffset - 1);
      });
    }

    this.size.addTable();
    this.rows += offsetTable.size;
    if (!this.byGroup.has(group)) this.byGroup.set(group, []);
    this.byGroup.get(group)?.push({ consumeTps: rates.perSecond(traffic.given.get(topic, group)), offsetTable });
  }
}
