import type { Topology } from '@batonmq/admin';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { useApi, type OutputOf } from '../../api';
import { Badge, Card, Page } from '../../components/page';
import { Empty, Loaded, Notice } from '../../components/states';
import { Table } from '../../components/table';
import { formatClock, formatNumber } from '../../format';
import { messageOf, t } from '../../i18n';
import { RelatedFindings } from '../overview/findings';
import { releaseText } from './release-text';
import { ReplicaGroupCard } from './replica-group';
import { StateBadge } from './state-badge';
import { Timeline, WithHistory } from './timeline';

const ROLES = { leader: 'Leader', follower: 'Follower', learner: 'Learner' } as const;
const RECENT_INCIDENTS = 3;

export function TopologyPage() {
  const query = useApi('topology', {}, { everyMs: 1000 });
  return (
    <Page title={t('Topology')} subtitle={query.data && t('As of {time}', { time: formatClock(query.data.atMs) })}>
      <Loaded query={query}>
        {(topology) => (
          <>
            {topology.controllerProblem && (
              <Notice tone="warning" title={t('The controllers did not report the replica groups')}>
                <p>{messageOf({ message: topology.controllerProblem })}</p>
              </Notice>
            )}
            {topology.groups.map((group) => (
              <ReplicaGroupCard key={group.brokerName} group={group} />
            ))}
            {topology.groups.length === 0 && topology.nameServers.some(({ state }) => state === 'up') && (
              <Card title={t('Brokers')}>
                <Empty title={t('No broker is registered')} />
              </Card>
            )}
            <Controllers {...topology} />
            <div className="columns">
              <div>
                <Nodes title={t('Name servers')} nodes={topology.nameServers} />
                <Nodes
                  title={t('Proxies')}
                  nodes={topology.proxies}
                  empty={
                    <Empty
                      title={t('No proxy is configured')}
                      hint={t('Start the console with --proxyAddress to see proxies.')}
                    />
                  }
                />
              </div>
              {topology.controllerProblem === undefined && (
                <Card title={t('Latest failovers')} actions={<Link href="/failovers">{t('All failovers')}</Link>}>
                  <WithHistory>{(history) => <Timeline history={history} limit={RECENT_INCIDENTS} />}</WithHistory>
                </Card>
              )}
            </div>
          </>
        )}
      </Loaded>
      <RelatedFindings subject={{ servers: true }} />
    </Page>
  );
}

function Controllers({ controllers, groups }: Topology) {
  const usesEtcd = controllers.some(({ consensus }) => consensus === 'etcd');
  const failing = controllers.filter(({ consensusProblem }) => consensusProblem !== undefined);
  return (
    <Card title={usesEtcd ? t('Controllers on etcd') : t('Controllers')}>
      {failing.length > 0 && (
        <Notice tone="warning" title={t('Controllers that cannot use their store')}>
          {failing.map(({ address, consensusProblem }) => (
            <p key={address}>
              {address}: {consensusProblem}
            </p>
          ))}
        </Notice>
      )}
      <Table
        label={t('Controllers')}
        rows={controllers}
        rowKey={({ address }) => address}
        empty={
          <Empty
            title={t('No controller was found')}
            hint={groups.length > 0 ? t('Without controllers, brokers do not fail over.') : undefined}
          />
        }
        columns={[
          { header: t('ID'), cell: ({ id }) => id ?? '–' },
          { header: t('Address'), cell: ({ address }) => address, className: 'mono' },
          {
            header: t('Role'),
            cell: ({ role }) =>
              role ? <Badge tone={role === 'leader' ? 'accent' : 'neutral'}>{t(ROLES[role])}</Badge> : '–',
          },
          { header: t('Term'), cell: ({ term }) => formatNumber(term), className: 'number', isSecondary: true },
          { header: t('Release'), cell: ({ release }) => releaseText(release), isSecondary: true },
          { header: t('State'), cell: ({ state }) => <StateBadge state={state} />, className: 'end' },
        ]}
      />
    </Card>
  );
}

function Nodes({
  title,
  nodes,
  empty,
}: {
  title: string;
  nodes: Readonly<OutputOf<'topology'>['proxies']>;
  empty?: ReactNode;
}) {
  return (
    <Card title={title}>
      <Table
        label={title}
        rows={nodes}
        empty={empty}
        rowKey={({ address }) => address}
        columns={[
          { header: t('Address'), cell: ({ address }) => address, className: 'mono' },
          { header: t('Release'), cell: ({ release }) => releaseText(release), isSecondary: true },
          { header: t('State'), cell: ({ state }) => <StateBadge state={state} />, className: 'end' },
        ]}
      />
    </Card>
  );
}
