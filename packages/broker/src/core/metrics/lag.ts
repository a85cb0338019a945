import { DLQ_PREFIX, RETRY_PREFIX } from '@batonmq/message';
import type { Metric, Labels } from '@batonmq/metrics';
import { TOOLS_GROUP, type QueueBacklog } from '@batonmq/protocol';
import type { BrokerCore } from '../core';
import { Backlogs } from '../offsets/backlogs';
import { isSystemPair, pairLabels } from './names';

/** These metrics also report, under empty names, the backlogs that `Backlogs` has no room to list. */
const COUNT_UNREAD = ['rocketmq_consumer_lag_messages', 'rocketmq_consumer_ready_messages'];

type Measure = (backlog: QueueBacklog, queue: { topic: string; group: string; queueId: number }) => number;

/** Consumer lag metrics (metrics.md 3.3). Includes offline groups, which most need alerts. */
export function lagMetrics(core: BrokerCore): Metric[] {
  const { topics, traffic } = core;
  /** No object spread: spread labels survived young-generation GC and took 100 MB in ten scrapes. */
  const labelsOf = (topic: string, group: string): Labels => ({
    consumer_group: group,
    topic,
    is_system: isSystemPair(topics, topic, group),
    is_retry: topic.startsWith(RETRY_PREFIX),
  });
  function* allQueues(): Generator<Parameters<Measure>> {
    for (const { topic, group, queues } of new Backlogs(core).all()) {
      for (const [queueId, committed] of queues) {
        const queue = { topic, group, queueId };
        yield [core.lag.of(queue, committed), queue];
      }
    }
  }
  const lag = (name: string, help: string, isTime: boolean, of: Measure): Metric => ({
    name,
    kind: 'gauge',
    help,
    ...(isTime ? { unit: 'milliseconds' as const } : {}),
    prepare: isTime ? () => core.store.reads.forEach(allQueues(), (queue) => of(...queue)) : undefined,
    *read() {
      const backlogs = new Backlogs(core);
      for (const { topic, group, queues } of backlogs.all()) {
        let value = 0;
        for (const [queueId, committed] of queues) {
          const queue = { topic, group, queueId };
          const one = of(core.lag.of(queue, committed), queue);
          value = isTime ? Math.max(value, one) : value + one;
        }
        yield { labels: labelsOf(topic, group), value };
      }
      const { unlistedMessages: value } = backlogs;
      if (value > 0 && COUNT_UNREAD.includes(name)) yield { labels: labelsOf('', ''), value };
    },
  });
  return [
    lag('rocketmq_consumer_lag_messages', 'messages that a group has not acknowledged', false, (one) => one.lag),
    lag('rocketmq_consumer_lag_latency', 'age of the oldest unacked message', true, ({ oldestOffset }, queue) =>
      core.lag.ageMs(queue, oldestOffset),
    ),
    lag('rocketmq_consumer_inflight_messages', 'messages delivered but not acknowledged', false, (one) => one.inflight),
    lag('rocketmq_consumer_ready_messages', 'messages not yet delivered', false, (one) => one.lag - one.inflight),
    lag('rocketmq_consumer_queueing_latency', 'age of the oldest undelivered message', true, ({ readyOffset }, queue) =>
      core.lag.ageMs(queue, readyOffset),
    ),
    {
      name: 'rocketmq_send_to_dlq_messages_total',
      kind: 'counter',
      help: 'messages sent to the DLQ',
      *read() {
        for (const { topic, group, count } of traffic.deadLettered) {
          yield { labels: pairLabels(topics, topic, group), value: count.messages };
        }
      },
    },
    {
      name: 'batonmq_dead_letters_waiting',
      kind: 'gauge',
      help: 'dead letters that were neither redriven nor discarded',
      read: () => waitingDeadLetters(core),
    },
  ];
}

/** Only a master reports them, because a slave learns late which letters were handled. */
function* waitingDeadLetters({
  role,
  topics,
  offsets,
  queues,
}: BrokerCore): Generator<{ labels: Labels; value: number }> {
  if (!role.isMaster) return;
  for (const { topicName: topic, readQueueNums, writeQueueNums } of topics.all()) {
    if (!topic.startsWith(DLQ_PREFIX)) continue;
    let value = 0;
    for (let queueId = 0; queueId < Math.max(readQueueNums, writeQueueNums); queueId++) {
      const first = Math.max(queues.minOffsetInQueue(topic, queueId), offsets.query(topic, TOOLS_GROUP, queueId) ?? 0);
      value += Math.max(0, queues.maxOffsetInQueue(topic, queueId) - first);
    }
    yield { labels: { consumer_group: topic.slice(DLQ_PREFIX.length) }, value };
  }
}
