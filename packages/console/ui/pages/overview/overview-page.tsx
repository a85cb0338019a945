import type { UseQueryResult } from '@tanstack/react-query';
import { useApi, useSeesCluster, type OutputOf } from '../../api';
import { Chart } from '../../components/chart';
import { Card, Page, Values } from '../../components/page';
import { formatCount } from '../../components/partial';
import { Loaded } from '../../components/states';
import { formatDuration, formatNumber, formatRate } from '../../format';
import { t } from '../../i18n';
import { Findings } from './findings';
import { LargestLag } from './largest-lag';
import { RecentFailovers } from './recent-failovers';

export function OverviewPage() {
  const history = useApi('history', {});
  const seesCluster = useSeesCluster();
  return (
    <Page title={t('Overview')}>
      {seesCluster && <Findings />}
      {seesCluster && <RecentFailovers />}
      <Totals />
      <Loaded query={history}>{({ samples }) => <Charts samples={samples} />}</Loaded>
      <LargestLag />
    </Page>
  );
}

/** A number without a notice beside it must not be an old one. */
const currentOf = <T,>({ data, isError }: UseQueryResult<T>): T | undefined => (isError ? undefined : data);

const totalOf = (list: { total: number; unreachable: readonly string[] } | undefined): string =>
  formatCount(list?.total, Boolean(list?.unreachable.length));

function Totals() {
  const seesCluster = useSeesCluster();
  const topology = currentOf(useApi('topology', {}, { enabled: seesCluster }));
  const topics = currentOf(useApi('topics', {}, { everyMs: 10_000 }));
  const groups = currentOf(useApi('groups', {}, { everyMs: 10_000 }));
  const up = (nodes?: readonly { state: string }[]): string =>
    nodes?.length ? `${nodes.filter(({ state }) => state === 'up').length} / ${nodes.length}` : formatNumber(undefined);
  const servers: [string, string][] = [
    [t('Brokers up'), up(topology?.groups.flatMap(({ replicas }) => replicas))],
    [t('Controllers up'), up(topology?.controllers)],
    [t('Name servers up'), up(topology?.nameServers)],
  ];
  return (
    <Values
      kind="stats"
      values={[
        ...(seesCluster ? servers : []),
        [t('Topics'), totalOf(topics)],
        [t('Consumer groups'), totalOf(groups)],
      ]}
    />
  );
}

type Sample = OutputOf<'history'>['samples'][number];

function Charts({ samples }: { samples: readonly Sample[] }) {
  const seesCluster = useSeesCluster();
  const timesMs = samples.map(({ atMs }) => atMs);
  const line = (label: string, field: keyof Sample) => ({ label, values: samples.map((sample) => sample[field]) });
  return (
    <div className="charts">
      <Card title={t('Throughput')} note={t('messages per second')}>
        <Chart
          timesMs={timesMs}
          format={formatRate}
          series={[
            ...(seesCluster ? [line(t('Produced'), 'incomingTps')] : []),
            line(t('Committed by consumers'), 'committedTps'),
          ]}
        />
      </Card>
      {seesCluster && (
        <Card title={t('Latency')} note={t('slowest master, in ms')}>
          <Chart
            timesMs={timesMs}
            format={formatDuration}
            series={[line(t('Send p99, 1 min'), 'sendP99Ms'), line(t('Round trip'), 'responseMs')]}
          />
        </Card>
      )}
      <Card title={t('Consumer lag')} note={t('messages, all groups')}>
        <Chart timesMs={timesMs} format={formatNumber} series={[line(t('Lag'), 'lag')]} />
      </Card>
    </div>
  );
}
