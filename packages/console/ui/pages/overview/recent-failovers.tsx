import { Link } from 'wouter';
import { useApi } from '../../api';
import { Card } from '../../components/page';
import { t } from '../../i18n';
import { HISTORY_COUNT, Timeline } from '../topology/timeline';

const DAY_MS = 86_400_000;
const LIMIT = 3;

/** The incidents of the last day, if there were any: a cluster that has recovered has no findings. */
export function RecentFailovers() {
  const topology = useApi('topology', {}).data;
  return topology !== undefined && topology.controllerProblem === undefined ? <Incidents /> : null;
}

function Incidents() {
  const history = useApi('incidents', { brokerName: undefined, count: HISTORY_COUNT }).data;
  if (history === undefined || history.missing !== undefined) return null;
  const incidents = history.incidents.filter(({ steps }) =>
    steps.some(({ masterEpoch, timeMs }) => masterEpoch > 1 && history.atMs - timeMs < DAY_MS),
  );
  if (incidents.length === 0) return null;
  return (
    <Card title={t('Latest failovers')} actions={<Link href="/failovers">{t('All failovers')}</Link>}>
      <Timeline history={{ ...history, incidents }} limit={LIMIT} />
    </Card>
  );
}
