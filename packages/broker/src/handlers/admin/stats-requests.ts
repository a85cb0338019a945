import { brokerAddresses } from '@batonmq/config';
import { PAGE_ROWS, Requests, originalTopic, type QueueBacklog } from '@batonmq/protocol';
import type { OwnTrend } from '../../core/symptoms/consumer-waits';
import { RequestRejected, ResponseCode, type RequestRouter } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { isMarkGroup } from '../../core/space/mark-groups';
import { offlineBroadcasters } from '../../core/space/reader-marks';
import { Backlogs } from '../../core/offsets/backlogs';
import { ReportSize } from '../../core/offsets/report-size';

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

/** Each page sorts them. Only a group that reads LMQs can have more. */
const MAX_PAGED_TOPICS = 150_000;

/**
 * Registers the handlers for topic and consumer group statistics (broker.md 11).
 * @source AdminBrokerProcessor
 */
export function routeStatsRequests(router: RequestRouter, deps: StatsRequestDeps): void {
  const { store, topics, offsets, clients, traffic, rates, symptoms, loadWaits } = deps;
  const { brokerName } = deps.config;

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
      const backlogs = new Backlogs(deps);
      const retried =
        header.topic && header.withBacklog ? popRetryTopics(deps, header.topic, header.consumerGroup) : [];
      const named = header.topic
        ? [header.topic, ...retried].filter((topic) => backlogs.counts(topic, header.consumerGroup))
        : undefined;
      // As in RocketMQ, only the topics of `topicList` are reported whatever the group subscribes to.
      const wanted = new Set(
        header.topicList ? header.topicList.split(';') : (named ?? backlogs.topicsOf(header.consumerGroup)),
      );

      const lacksGroup = deps.groups.get(header.consumerGroup) === undefined;
      const isHealthCheck = header.withWaits === true && !header.topic && !header.topicList && !lacksGroup;
      const unread = isHealthCheck ? symptoms.consumers.unreadBy(header.consumerGroup) : undefined;
      for (const topic of unread?.keys() ?? []) wanted.add(topic);

      const { page, nextPage } = pageOf(deps, wanted, header);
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
    return reply({}, { groupList, offlineBroadcasters: offlineBroadcasters(deps, topic), movesDelayed: true });
  });

  router.handle(Requests.QueryTopicsByConsumer, ({ header: { group }, reply }) => {
    return reply({}, { brokerAddr: brokerAddresses(deps.config).address, topicList: offsets.topicsOf(group) });
  });
}

/**
 * Selects the topics of one response. Pages follow the order of the names, so the broker keeps nothing between them.
 * @throws RequestRejected if they do not fit
 */
function pageOf(
  { topics, config }: StatsRequestDeps,
  wanted: ReadonlySet<string>,
  { isPaged, page: after = '' }: { isPaged?: boolean | undefined; page?: string | undefined },
): { page: string[]; nextPage: string | undefined } {
  const usesPages = isPaged === true && wanted.size <= MAX_PAGED_TOPICS;
  const size = new ReportSize(config.brokerName, 'name fewer topics');
  const page: string[] = [];
  let rows = 0;
  for (const topic of usesPages ? [...wanted].filter((name) => name > after).sort() : wanted) {
    if (usesPages && rows >= PAGE_ROWS) return { page, nextPage: page.at(-1) };
    const queues = topics.get(topic)?.readQueueNums ?? 0;
    size.addQueues(topic, queues);
    rows += queues;
    page.push(topic);
  }
  return { page, nextPage: isPaged ? '' : undefined };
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
