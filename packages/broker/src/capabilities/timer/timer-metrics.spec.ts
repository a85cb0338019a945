import { TimerMetrics } from './timer-metrics';

it('counts all LMQs under one name', () => {
  const metrics = new TimerMetrics({} as never, {} as never, new Map(), () => []);
  for (const topic of ['Orders', '%LMQ%a', '%LMQ%b']) metrics.linked(topic, false);
  expect(Object.fromEntries(metrics.enqueued)).toEqual({ Orders: 1, '%LMQ%': 2 });
  expect([...metrics.waiting()]).toHaveLength(2);
});
