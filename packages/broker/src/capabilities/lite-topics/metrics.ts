import type { Metric, Point } from '@batonmq/metrics';
import type { GroupLag } from './lag';
import type { LiteService } from './lite-service';

/** No label has the name of a lite topic, so the number of series does not depend on how many there are. */
export function liteMetrics(service: LiteService): Metric[] {
  const { catalog, expiry, settings, core } = service;
  const byLabel = (label: string, values: Iterable<readonly [string, number]>): Point[] =>
    [...values].map(([name, value]) => ({ labels: { [label]: name }, value }));

  function* lag(valueOf: (lag: GroupLag) => number): Iterable<Point> {
    if (!service.leadership?.state.isReady) return;
    for (const [group, measured] of service.leadership.lag.ofEach(catalog.groups())) {
      if (measured.measuredAt) {
        yield { labels: { consumer_group: group.name, topic: group.parent }, value: valueOf(measured) };
      }
    }
  }

  const load = async (isEnabled: boolean): Promise<void> => {
    if (isEnabled && service.leadership?.state.isReady) await service.leadership.lag.load(catalog.groups());
  };
  const ageOf = ({ earliestUnconsumedTimestamp: storedMs }: GroupLag): number =>
    storedMs > 0 ? Math.max(0, core.host.clock.wallMs() - storedMs) : 0;

  return [
    { name: 'rocketmq_lmq_number', kind: 'gauge', help: 'lite topics', read: () => catalog.count() },
    {
      name: 'batonmq_lite_subscriptions',
      kind: 'gauge',
      help: 'pairs of a consumer and a lite topic',
      read: () => service.leadership?.state.totals.subscriptions ?? 0,
    },
    {
      name: 'batonmq_lite_expired_total',
      kind: 'counter',
      help: 'lite topics that this broker has expired as master',
      read: () => byLabel('topic', expiry.expired),
    },
    {
      name: 'batonmq_lite_expired_unread_messages_total',
      kind: 'counter',
      help: 'unacked messages of expired lite topics',
      read: () => byLabel('consumer_group', expiry.expiredUnread),
    },
    {
      name: 'batonmq_lite_lag_messages',
      kind: 'gauge',
      help: 'messages that a lite group has not acknowledged',
      prepare: () => load(settings.liteLagCountMetricsEnable),
      read: () => (settings.liteLagCountMetricsEnable ? lag(({ totalLagCount }) => totalLagCount) : []),
    },
    {
      name: 'batonmq_lite_lag_latency',
      kind: 'gauge',
      unit: 'milliseconds',
      help: 'age of the oldest of them',
      prepare: () => load(settings.liteLagLatencyMetricsEnable),
      read: () => (settings.liteLagLatencyMetricsEnable ? lag(ageOf) : []),
    },
  ];
}
