import type { Topology } from '@batonmq/admin';
import { Link } from 'wouter';
import { HelpLink } from '../components/help-link';
import { Notice } from '../components/states';
import { t, type Text } from '../i18n';

const CAUSES: readonly (readonly [sign: string, Text])[] = [
  ['IN_SYNC_REPLICAS_NOT_ENOUGH', 'Too few replicas are in sync.'],
  ['brokerPermission', 'Its brokerPermission forbids writes.'],
  ['acknowledge no messages', 'Its slaves acknowledge no messages.'],
];

function explain(problem: string): string {
  const known = CAUSES.find(([sign]) => problem.includes(sign));
  return known ? t(known[1]) : t('Its answer: {problem}', { problem });
}

/** Shown on every page, because the name servers drop a dead replica group and its data disappears from all lists. */
export function OutageNotice({ nameServers, controllers, groups }: Topology) {
  const vacant = groups.filter(({ sends }) => sends.kind === 'no-master').map(({ brokerName }) => brokerName);
  const silent = groups.filter(({ sends }) => sends.kind === 'unknown').map(({ brokerName }) => brokerName);
  const rejecting = groups.flatMap(({ brokerName, sends }) =>
    sends.kind === 'rejected' ? { brokerName, ...sends } : [],
  );
  const voters = controllers.filter(({ role }) => role !== 'learner');
  const living = voters.filter(({ state }) => state === 'up');
  const quorum = living.some(({ consensus }) => consensus === 'etcd') ? 1 : Math.floor(voters.length / 2) + 1;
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
            {explain(problem)} <HelpLink section="failing-sends" />
          </p>
        </Notice>
      ))}
      {silent.length > 0 && (
        <Notice
          tone="warning"
          title={t('The console cannot tell whether {names} accepts sends', { names: silent.join(', ') })}
        />
      )}
      {controllers.length > 0 && living.length < quorum && (
        <Notice
          tone="warning"
          title={t(living.length === 0 ? 'No controller responds' : 'Too few controllers respond')}
        >
          <p>{t('No failover is possible, and a replica group that is down may be missing from lists and counts.')}</p>
        </Notice>
      )}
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
