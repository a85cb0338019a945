import { useApi, type OutputOf } from '../../api';
import { Chart } from '../../components/chart';
import { Card, Page, Values } from '../../components/page';
import { Loaded } from '../../components/states';
import { formatDuration, formatNumber, formatRate } from '../../format';
import { t } from '../../i18n';
import { Findings } from './findings';
import { LargestLag } from './largest-lag';
import { RecentFailovers } from './recent-failovers';

export function OverviewPage() {
  const history = useApi('history', {});
  return (
    <Page title={t('Overview')}>
      <Findings />
      <RecentFailovers />
      <Totals />
      <Loaded query={history}>{({ samples }) => <Charts samples={samples} />}</Loaded>
      <LargestLag />
    </Page>
  );
}

function Totals() {
  const topology = useApi('topology', {}).data;
  const topics = useApi('topics', {}, { everyMs: 10_000 }).data;
  const groups = useApi('groups', {}, { everyMs: 10_000 }).data;
  const up = (nodes?: readonly { state: string }[]): string =>
    nodes?.length ? `${nodes.filter(({ state }) => state === 'up').length} / ${nodes.length}` : formatNumber(undefined);
  return (
    <Values
      kind="stats"
      values={[
        [t('Brokers up'), up(topology?.groups.flatMap(({ replicas }) => replicas))],
        [t('Controllers up'), up(topology?.controllers)],
        [t('Name servers up'), up(topology?.nameServers)],
        [t('Topics'), formatNumber(topics?.total)],
        [t('Consumer groups'), formatNumber(groups?.total)],
      ]}
    />
  );
}

type Sample = OutputOf<'history'>['samples'][number];

function Charts({ samples }: { samples: readonly Sample[] }) {
  const timesMs = samples.map(({ atMs }) => atMs);
  const line = (label: string, field: keyof Sample) => ({ label, values: samples.map((sample) => sample[field]) });
  return (
    <div className="charts">
      <Card title={t('Throughput')} note={t('messages per second')}>
        <Chart
          timesMs={timesMs}
          format={formatRate}
          series={[line(t('Produced'), 'incomingTps'), line(t('Committed by consumers'), 'committedTps')]}
        />
      </Card>
      <Card title={t('Latency')} note={t('slowest master, in ms')}>
        <Chart
          timesMs={timesMs}
          format={formatDuration}
          series={[line(t('Send p99, 1 min'), 'sendP99Ms'), line(t('Round trip'), 'responseMs')]}
        />
      </Card>
      <Card title={t('Consumer lag')} note={t('messages, all groups')}>
        <Chart timesMs={timesMs} format={formatNumber} series={[line(t('Lag'), 'lag')]} />
      </Card>
    </div>
  );
}
