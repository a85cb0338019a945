import { brokerAddresses } from '@batonmq/config';
import { PAGE_ROWS, Requests, originalTopic, type QueueBacklog } from '@batonmq/protocol';
import type { OwnTrend } from '../../core/symptoms/consumer-waits';
import { RequestRejected, ResponseCode, type RequestHeader, type RequestRouter } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { isMarkGroup } from '../../core/owed/deleted-readers';
import { Backlogs } from '../../core/offsets/backlogs';
import { ReportSize } from '../../core/offsets/report-size';
import { UnfinishedReports } from '../../core/offsets/unfinished-reports';

export type StatsRequestDeps = Pick<
  BrokerCore,
  | 'host'
  | 'store'
  | 'queues'
  | 'loadWaits'
  | 'topics'
  | 'groups'
  | 'offsets'
  | 'clients'
  | 'popSubscriptions'
  | 'config'
  | 'traffic'
  | 'rates'
  | 'symptoms'
  | 'lag'
>;

interface Queue {
  readonly brokerName: string;
  readonly queueId: number;
  readonly topic: string;
}

interface ConsumeRow {
  readonly brokerOffset: number;
  readonly consumerOffset: number;
  readonly pullOffset: number;
  readonly backlog: QueueBacklog | undefined;
  lastTimestamp: number;
  trend?: OwnTrend | undefined;
}

/**
 * Registers the handlers for topic and consumer group statistics (broker.md 11).
 * @source AdminBrokerProcessor
 */
export function routeStatsRequests(router: RequestRouter, deps: StatsRequestDeps): void {
  const { store, topics, offsets, clients, traffic, rates, symptoms, loadWaits } = deps;
  const { brokerName } = deps.config;
  const unfinished = new UnfinishedReports<GroupReport>(deps.host.random);

  /** Store time of the message before `offset`; 0 if it has expired. */
  const timeBefore = (topic: string, queueId: number, offset: number): number =>
    offset > store.minOffsetInQueue(topic, queueId) && offset <= store.maxOffsetInQueue(topic, queueId)
      ? Math.max(0, store.timeAt(topic, queueId, offset - 1))
      : 0;

  router.handle(
    Requests.GetTopicStatsInfo,
    loadWaits.reporting(async ({ header: { topic }, reply }) => {
      const config = topics.get(topic);
      if (config === undefined) throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `topic[${topic}] not exist`);
      const offsetTable = new Map<Queue, { lastUpdateTimestamp: number; maxOffset: number; minOffset: number }>();
      for (let queueId = 0; queueId < Math.max(config.readQueueNums, config.writeQueueNums); queueId += 1) {
        const minOffset = Math.max(0, deps.queues.minOffsetInQueue(topic, queueId));
        const maxOffset = store.maxOffsetInQueue(topic, queueId);
        offsetTable.set({ brokerName, queueId, topic }, { lastUpdateTimestamp: 0, maxOffset, minOffset });
      }
      await store.reads.forEach(offsetTable, ([{ queueId }, row]) => {
        row.lastUpdateTimestamp = timeBefore(topic, queueId, row.maxOffset);
      });
      return reply({}, { offsetTable, topicPutTps: rates.perSecond(traffic.produced.get(topic)) });
    }),
  );

  router.handle(
    Requests.GetConsumeStats,
    loadWaits.reporting(async ({ header, reply }) => {
      const lacksGroup = deps.groups.get(header.consumerGroup) === undefined;
      const report = header.page ? unfinished.take(header.page) : groupReport(deps, header);
      const { backlogs, unread } = report;
      const { page, isLast } = nextTopics(deps, report.topics, header.isPaged === true);
      const lastPage = header.isPaged ? '' : undefined;
      const nextPage = isLast ? lastPage : unfinished.keep(report);

      const offsetTable = new Map<Queue, ConsumeRow>();
      let consumeTps = 0;
      for (const topic of page) {
        const given = traffic.given.get(topic, header.consumerGroup);
        const pulled = given?.next;
        consumeTps += rates.perSecond(given);

        const config = topics.get(topic);
        // -1 makes tools look for the offset at the queue's previous broker.
        const none = topics.extensions.some((one) => one.movesQueues(topic)) ? -1 : 0;
        const readable = Array.from({ length: config?.readQueueNums ?? 0 }, (_, queueId) => queueId);
        const unreadable = header.withBacklog ? unreadableQueues(deps, topic, header.consumerGroup) : [];

        for (const queueId of [...readable, ...unreadable]) {
          const brokerOffset = store.maxOffsetInQueue(topic, queueId);
          const first = lacksGroup && none === 0 ? backlogs.firstOffset(topic, queueId) : none;
          const start = unread?.get(topic)?.get(queueId)?.offset ?? first;
          const consumerOffset = Math.max(none, offsets.query(topic, header.consumerGroup, queueId) ?? start);
          const pullOffset = Math.max(consumerOffset, pulled?.get(queueId) ?? none);
          const waits = header.withWaits && symptoms.consumers.of(header.consumerGroup, topic, queueId, consumerOffset);
          const backlog = header.withBacklog ? backlogOf(deps, topic, header.consumerGroup, queueId, start) : undefined;
          offsetTable.set(
            { brokerName, queueId, topic },
            { brokerOffset, consumerOffset, lastTimestamp: 0, pullOffset, ...waits, backlog },
          );
        }
      }

      await store.reads.forEach(offsetTable, ([{ topic, queueId }, row]) => {
        row.lastTimestamp = timeBefore(topic, queueId, row.consumerOffset);
        if (header.withWaits) row.trend = symptoms.consumers.trendOf(header.consumerGroup, topic, queueId);
      });
      return reply({}, { consumeTps, offsetTable, nextPage });
    }),
  );

  router.handle(
    Requests.QueryConsumeTimeSpan,
    loadWaits.reporting(async ({ header: { topic, group }, reply }) => {
      const config = topics.get(topic);
      if (config === undefined) throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `topic[${topic}] not exist`);
      const spanOf = (queueId: number) => {
        const minTimeStamp = deps.queues.earliestTime(topic, queueId);
        const consumed = offsets.query(topic, group, queueId) ?? 0;
        const { oldestOffset } = backlogOf(deps, topic, group, queueId, 0);
        return {
          consumeTimeStamp: consumed > 0 ? timeBefore(topic, queueId, consumed) || -1 : minTimeStamp,
          delayTime: deps.lag.ageMs({ topic, group, queueId }, oldestOffset),
          maxTimeStamp: timeBefore(topic, queueId, store.maxOffsetInQueue(topic, queueId)) || -1,
          messageQueue: { brokerName, queueId, topic },
          minTimeStamp,
        };
      };
      const consumeTimeSpanSet = new Array<ReturnType<typeof spanOf>>(config.writeQueueNums);
      await store.reads.forEach(consumeTimeSpanSet.keys(), (queueId) => {
        consumeTimeSpanSet[queueId] = spanOf(queueId);
      });
      return reply({}, { consumeTimeSpanSet });
    }),
  );

  router.handle(Requests.QuerySubscriptionByConsumer, ({ header: { group, topic }, reply }) =>
    reply({}, { group, subscriptionData: clients.consumerGroup(group)?.subscriptions.get(topic), topic }),
  );

  router.handle(Requests.QueryTopicConsumeByWho, ({ header: { topic, forResize }, reply }) => {
    const online = [...clients.consumerGroups()]
      .filter((state) => state.subscriptions.has(topic))
      .map((state) => state.group);
    const { popSubscriptions } = deps;
    const proxied = [...popSubscriptions.reportedGroups()].filter((group) =>
      popSubscriptions.reportedTopics(group).includes(topic),
    );
    const committed = offsets.groupsOf(topic).filter((group) => !isMarkGroup(group));
    const groupList = [...new Set([...online, ...proxied, ...committed])];
    if (!forResize) return reply({}, { groupList });
    return reply({}, { groupList, drainsQueues: true, movesDelayed: true });
  });

  router.handle(Requests.QueryTopicsByConsumer, ({ header: { group }, reply }) => {
    return reply({}, { brokerAddr: brokerAddresses(deps.config).address, topicList: offsets.topicsOf(group) });
  });
}

/** What a report on one group keeps between its pages. */
interface GroupReport {
  readonly backlogs: Backlogs;
  /** For a health check: where the backlog begins in the queues in which the group has no offset. */
  readonly unread: ReturnType<StatsRequestDeps['symptoms']['consumers']['unreadBy']> | undefined;
  /** Those that have not been sent yet. */
  readonly topics: Iterator<string, void>;
}

function groupReport(deps: StatsRequestDeps, header: RequestHeader<typeof Requests.GetConsumeStats>): GroupReport {
  const { consumerGroup: group, topic, topicList } = header;
  const backlogs = new Backlogs(deps);
  const isHealthCheck = header.withWaits === true && !topic && !topicList && deps.groups.get(group) !== undefined;
  const unread = isHealthCheck ? deps.symptoms.consumers.unreadBy(group) : undefined;

  function* topics(): Generator<string, void> {
    // As in RocketMQ, only the topics of `topicList` are reported whatever the group subscribes to.
    if (topicList) return yield* new Set(topicList.split(';'));
    if (topic) {
      const retried = header.withBacklog ? popRetryTopics(deps, topic, group) : [];
      return yield* [topic, ...retried].filter((name) => backlogs.counts(name, group));
    }
    const others = new Set(unread?.keys());
    for (const name of backlogs.topicsOf(group)) {
      others.delete(name);
      yield name;
    }
    yield* others;
  }
  return { backlogs, unread, topics: topics() };
}

/**
 * Takes the topics of one response.
 * @throws RequestRejected if they do not fit
 */
function nextTopics(
  { topics, config }: StatsRequestDeps,
  rest: Iterator<string, void>,
  isPaged: boolean,
): { page: string[]; isLast: boolean } {
  const size = new ReportSize(config.brokerName, "name a topic, or use BatonMQ's mqadmin, which reads them in pages");
  const page: string[] = [];
  for (let rows = 0; !isPaged || rows < PAGE_ROWS;) {
    const step = rest.next();
    if (step.done === true) return { page, isLast: true };
    const queues = topics.get(step.value)?.readQueueNums ?? 0;
    size.addQueues(step.value, queues);
    rows += queues;
    page.push(step.value);
  }
  return { page, isLast: false };
}

/** Where the messages of a topic wait that a group has popped, but not acknowledged in time. */
function popRetryTopics({ offsets }: StatsRequestDeps, topic: string, group: string): string[] {
  return offsets.topicsOf(group).filter((name) => name !== topic && originalTopic(name, group) === topic);
}

/** @param start where the backlog begins if the group has no offset, unless that message has expired */
function backlogOf(deps: StatsRequestDeps, topic: string, group: string, queueId: number, start: number): QueueBacklog {
  const first = Math.max(0, deps.queues.minOffsetInQueue(topic, queueId));
  const committed = deps.offsets.query(topic, group, queueId) ?? Math.max(start, first);
  const backlog = deps.lag.of({ topic, group, queueId }, committed);
  const expired = Math.max(0, first - backlog.readyOffset);
  return { ...backlog, expired, isUnreadable: queueId >= (deps.topics.get(topic)?.readQueueNums ?? 0) };
}

/** The queues in which a group has kept a backlog when the topic's read queues were reduced. */
function unreadableQueues({ topics, offsets, lag }: StatsRequestDeps, topic: string, group: string): number[] {
  const readable = topics.get(topic)?.readQueueNums ?? Infinity;
  return [...offsets.queuesOf(topic, group)]
    .filter(([queueId, offset]) => queueId >= readable && lag.of({ topic, group, queueId }, offset).lag > 0)
    .map(([queueId]) => queueId);
}
