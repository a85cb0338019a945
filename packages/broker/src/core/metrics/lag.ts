import { RETRY_PREFIX } from '@batonmq/message';
import type { Metric, Labels } from '@batonmq/metrics';
import type { BrokerCore } from '../core';
import { Backlogs } from '../offsets/backlogs';
import { isSystemPair, pairLabels } from './names';

/** These metrics also report, under empty names, the backlogs that `Backlogs` has no room to list. */
const COUNT_UNREAD = ['rocketmq_consumer_lag_messages', 'rocketmq_consumer_ready_messages'];

interface Backlog {
  readonly topic: string;
  readonly group: string;
  readonly queues: Iterable<readonly [queueId: number, offset: number]>;
}

/** A group's position in one queue. */
interface QueuePosition {
  readonly topic: string;
  readonly queueId: number;
  /** The committed consumer offset. */
  readonly committed: number;
  /** The pull offset. */
  readonly given: number;
  readonly end: number;
}

/** Consumer lag metrics (metrics.md 3.3). Includes offline groups, which most need alerts. */
export function lagMetrics(core: BrokerCore): Metric[] {
  const { store, queues: reader, topics, host, traffic } = core;
  /** No object spread: spread labels survived young-generation GC and took 100 MB in ten scrapes. */
  const labelsOf = (topic: string, group: string): Labels => ({
    consumer_group: group,
    topic,
    is_system: isSystemPair(topics, topic, group),
    is_retry: topic.startsWith(RETRY_PREFIX),
  });
  function* positionsOf({ topic, group, queues }: Backlog): Generator<QueuePosition> {
    const pulled = traffic.given.get(topic, group)?.next;
    for (const [queueId, committed] of queues) {
      const given = Math.max(committed, pulled?.get(queueId) ?? 0);
      const end = Math.max(given, store.maxOffsetInQueue(topic, queueId));
      yield { topic, queueId, committed, given, end };
    }
  }
  function* allPositions(): Generator<QueuePosition> {
    for (const backlog of new Backlogs(core).all()) yield* positionsOf(backlog);
  }
  const lag = (name: string, help: string, isTime: boolean, of: (position: QueuePosition) => number): Metric => ({
    name,
    kind: 'gauge',
    help,
    ...(isTime ? { unit: 'milliseconds' as const } : {}),
    prepare: isTime ? () => store.reads.forEach(allPositions(), of) : undefined,
    *read() {
      const backlogs = new Backlogs(core);
      for (const backlog of backlogs.all()) {
        const { topic, group } = backlog;
        let value = 0;
        for (const position of positionsOf(backlog)) {
          const one = of(position);
          value = isTime ? Math.max(value, one) : value + one;
        }
        yield { labels: labelsOf(topic, group), value };
      }
      const { unlistedMessages: value } = backlogs;
      if (value > 0 && COUNT_UNREAD.includes(name)) yield { labels: labelsOf('', ''), value };
    },
  });
  /** Age in ms of the message at `offset`; 0 if there is none. */
  const age = ({ topic, queueId, end }: QueuePosition, offset: number): number => {
    const storedMs = offset < end ? reader.latestTimeAt(topic, queueId, offset) : 0;
    return storedMs > 0 ? Math.max(0, host.clock.wallMs() - storedMs) : 0;
  };
  return [
    lag('rocketmq_consumer_lag_messages', 'messages that a group has not acknowledged', false, (position) => {
      return position.end - position.committed;
    }),
    lag('rocketmq_consumer_lag_latency', 'age of the oldest unacked message', true, (position) =>
      age(position, position.committed),
    ),
    lag('rocketmq_consumer_inflight_messages', 'messages delivered but not acknowledged', false, (position) => {
      return position.given - position.committed;
    }),
    lag('rocketmq_consumer_ready_messages', 'messages not yet delivered', false, ({ end, given }) => end - given),
    lag('rocketmq_consumer_queueing_latency', 'age of the oldest undelivered message', true, (position) =>
      age(position, position.given),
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
  ];
}
