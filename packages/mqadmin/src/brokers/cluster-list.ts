import type { BrokerOverview, BrokerTraffic } from '@batonmq/admin/internals';
import { emptyWithoutBrokers } from '../cli/absence';
import { clusterQuery } from '../cli/cluster-query';
import { flag, text, integer } from '../cli/flags';
import { table, type View } from '../output/view';

const load = ({ tps, queued, queueWaitMs }: BrokerTraffic): string => `${tps.toFixed(2)}(${queued},${queueWaitMs}ms)`;
const hoursSince = (ms: number | undefined): string =>
  ms === undefined ? '-' : ((Date.now() - ms) / 3_600_000).toFixed(2);

const markOf = ({ isDenied }: BrokerOverview): string => (isDenied ? 'DENIED' : 'UNREACHABLE');

/** A broker that has not answered gets no zeros. */
const ifKnown =
  (cell: (summary: BrokerOverview['summary']) => string | number) =>
  ({ status, summary }: BrokerOverview): string | number | undefined =>
    status === undefined ? undefined : cell(summary);

function jsonOf(row: BrokerOverview): object {
  const { summary: _summary, isDenied: _isDenied, reason: _reason, ...fields } = row;
  return row.status === undefined ? { ...fields, problem: markOf(row) } : fields;
}

/** Health checks probe a name server with this command, so brokers that are missing or down do not fail it. */
export const clusterList = clusterQuery({
  flags: {
    more: flag('-m, --moreStats', 'messages of yesterday and today'),
    interval: integer('-i, --interval <seconds>', 'repeat at this interval'),
    cluster: text('-c, --clusterName <name>', 'one cluster'),
  },
  async run(context, { more, cluster }): Promise<View> {
    const rows = await emptyWithoutBrokers(context, cluster, context.admin.brokers.overview({ cluster }));
    for (const { address, isDenied, reason } of rows) {
      if (isDenied) context.printNote(`${address}: ${reason}`);
    }
    const view = more ? totals(rows) : overview(rows);
    return {
      lines: view.lines,
      json: rows.map(jsonOf),
      failed: rows.some(({ isDenied }) => isDenied),
    };
  },
});

const overview = (rows: readonly BrokerOverview[]): View =>
  table(rows, {
    '#Cluster Name': ({ cluster }) => cluster,
    '#Broker Name': ({ brokerName }) => brokerName,
    '#BID': ({ brokerId }) => brokerId,
    '#Addr': ({ address }) => address,
    '#Version': (row) => row.summary.version ?? markOf(row),
    '#InTPS(LOAD)': ifKnown((summary) => load(summary.incoming)),
    '#OutTPS(LOAD)': ifKnown((summary) => load(summary.outgoing)),
    '#Timer(Progress)': ifKnown((summary) => `${summary.timerLagSeconds}-${summary.pendingTimers}`),
    '#PCWait(ms)': ({ summary }) => summary.pageCacheWaitMs,
    '#Hour': ({ summary }) => hoursSince(summary.oldestMessageMs),
    '#SPACE': ({ summary }) => summary.diskRatio?.toFixed(4),
    '#ACTIVATED': ifKnown((summary) => String(summary.isActive)),
  });

const totals = (rows: readonly BrokerOverview[]): View =>
  table(rows, {
    '#Cluster Name': ({ cluster }) => cluster,
    '#Broker Name': ({ brokerName }) => brokerName,
    '#BID': ({ brokerId }) => brokerId,
    '#InTotalYest': (row) => (row.status === undefined ? markOf(row) : row.summary.incoming.yesterday),
    '#OutTotalYest': ifKnown((summary) => summary.outgoing.yesterday),
    '#InTotalToday': ifKnown((summary) => summary.incoming.today),
    '#OutTotalToday': ifKnown((summary) => summary.outgoing.today),
  });
