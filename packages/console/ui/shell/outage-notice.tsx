import type { Topology } from '@batonmq/admin';
import { Link } from 'wouter';
import { HelpLink } from '../components/help-link';
import { Notice } from '../components/states';
import { t } from '../i18n';

/** Shown on every page, because the name servers drop a dead replica group and its data disappears from all lists. */
export function OutageNotice({ nameServers, groups }: Topology) {
  const vacant = groups.filter(({ sends }) => sends.kind === 'no-master').map(({ brokerName }) => brokerName);
  const rejecting = groups.flatMap(({ brokerName, sends }) =>
    sends.kind === 'rejected' ? { brokerName, ...sends } : [],
  );
  return (
    <>
      {vacant.length > 0 && (
        <Notice tone="bad" title={t('No working master in {names}', { names: vacant.join(', ') })}>
          <p>
            {t('Its queues accept no messages, and its data may be missing here.')}{' '}
            <Link href="/failovers">{t('See what happened')}</Link> <HelpLink section="no-master" />
          </p>
        </Notice>
      )}
      {rejecting.map(({ brokerName, problem }) => (
        <Notice key={brokerName} tone="bad" title={t('The master of {name} rejects sends', { name: brokerName })}>
          <p>
            {problem.includes('IN_SYNC_REPLICAS_NOT_ENOUGH')
              ? t('Too few replicas are in sync.')
              : t('Its answer: {problem}', { problem })}{' '}
            <HelpLink section="failing-sends" />
          </p>
        </Notice>
      ))}
      {nameServers.every(({ state }) => state !== 'up') && (
        <Notice tone="warning" title={t('No name server responds')}>
          <p>
            {t('Running clients keep their routes, but none can start or follow a failover. Start the name servers.')}
          </p>
        </Notice>
      )}
    </>
  );
}
