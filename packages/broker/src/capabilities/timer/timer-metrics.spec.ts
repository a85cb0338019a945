import { javaHash } from '@batonmq/message';
import { topicKey } from './counted-topic';
import { TimerMetrics } from './timer-metrics';

it('counts all LMQs under one name', () => {
  const metrics = new TimerMetrics({} as never, {} as never, new Map(), () => []);
  for (const topic of ['Orders', '%LMQ%a', '%LMQ%b']) metrics.linked(topic, false);
  expect(Object.fromEntries(metrics.enqueued)).toEqual({ Orders: 1, '%LMQ%': 2 });
  expect([...metrics.waiting()]).toHaveLength(2);
});

it('finds names in one pass over the topics, and lists no deleted topic', () => {
  const pending = new Map(['kept', 'deleted', 'also deleted'].map((topic) => [topicKey(javaHash(topic)), 2]));
  const topicNames = jest.fn(() => ['kept', 'idle']);
  const metrics = new TimerMetrics({} as never, {} as never, pending, topicNames);
  expect([...metrics.waiting()]).toEqual([['kept', 2]]);
  expect(topicNames).toHaveBeenCalledTimes(1);
});
