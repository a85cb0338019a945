import { Link } from 'wouter';
import { useApi } from '../api';
import { HelpLink } from '../components/help-link';
import { Notice } from '../components/states';
import { t } from '../i18n';

/** Shown on every page, because the name servers drop a dead replica group and its data disappears from all lists. */
export function OutageNotice() {
  const groups = useApi('topology', {}).data?.groups ?? [];
  const names = groups
    .filter(({ replicas }) => !replicas.some(({ isMaster, state }) => isMaster && state === 'up'))
    .map(({ brokerName }) => brokerName);
  if (names.length === 0) return null;
  return (
    <Notice tone="bad" title={t('No working master in {names}', { names: names.join(', ') })}>
      <p>
        {t('Its queues accept no messages, and its data may be missing here.')}{' '}
        <Link href="/failovers">{t('See what happened')}</Link> <HelpLink section="no-master" />
      </p>
    </Notice>
  );
}
