import type { Metric, Labels } from '@batonmq/metrics';
import type { BrokerCore } from '../core';
import { SIZE_BOUNDS } from '../traffic/count';
import { UNCOUNTED, pairLabels } from './names';

/** Produce and consume throughput metrics (metrics.md 3.2). */
export function trafficMetrics({ traffic, topics }: BrokerCore): Metric[] {
  const labelsOf = (topic: string): Labels => {
    const type = topics.get(topic)?.attributes['message.type'] ?? 'NORMAL';
    return { topic, message_type: type.toLowerCase(), is_system: topics.isSystem(topic) };
  };
  const incoming = (name: string, what: 'messages' | 'bytes', help: string): Metric => ({
    name,
    kind: 'counter',
    help,
    *read() {
      for (const [topic, count] of traffic.produced) {
        if (!UNCOUNTED.test(topic)) yield { labels: labelsOf(topic), value: count[what] };
      }
    },
  });
  const outgoing = (name: string, what: 'messages' | 'bytes', help: string): Metric => ({
    name,
    kind: 'counter',
    help,
    *read() {
      for (const { topic, group, count } of traffic.given) {
        if (!UNCOUNTED.test(topic)) yield { labels: pairLabels(topics, topic, group), value: count[what] };
      }
    },
  });
  return [
    incoming('rocketmq_messages_in_total', 'messages', 'messages received from producers'),
    incoming('rocketmq_throughput_in_total', 'bytes', 'stored bytes of received messages'),
    {
      name: 'rocketmq_message_size',
      kind: 'histogram',
      bounds: SIZE_BOUNDS,
      help: 'stored message size in bytes',
      *read() {
        for (const [topic, { sizes, bytes }] of traffic.produced) {
          if (!UNCOUNTED.test(topic)) yield { labels: labelsOf(topic), buckets: sizes, sum: bytes };
        }
      },
    },
    outgoing('rocketmq_messages_out_total', 'messages', 'messages delivered to consumers'),
    outgoing('rocketmq_throughput_out_total', 'bytes', 'bytes delivered to consumers'),
  ];
}
