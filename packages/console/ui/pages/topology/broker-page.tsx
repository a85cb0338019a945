import { useState } from 'react';
import { Link, Redirect } from 'wouter';
import { useApi, type OutputOf } from '../../api';
import { HelpLink } from '../../components/help-link';
import { SearchBox } from '../../components/list';
import { Badge, Card, Page, Values } from '../../components/page';
import { Empty, Loaded, Notice } from '../../components/states';
import { Table } from '../../components/table';
import { formatBytes, formatDuration, formatNumber, formatRate, formatTime } from '../../format';
import { t } from '../../i18n';
import { links, useUrlState } from '../../links';
import { RelatedFindings } from '../overview/findings';
import { DiskUsage } from '../retention/disk-usage';
import { releaseText } from './release-text';
import { RoleBadge } from './role-badge';
import { StateBadge } from './state-badge';
import { SyncStateChanges } from './sync-state-changes';
import { Timeline, WithHistory } from './timeline';

type Broker = OutputOf<'broker'>;
const RECENT_CHANGES = 5;
const RECENT_INCIDENTS = 3;

export function BrokerPage() {
  const [{ address }] = useUrlState();
  return address ? <BrokerAt address={address} /> : <Redirect to="/topology" replace />;
}

function BrokerAt({ address }: { address: string }) {
  const query = useApi('broker', { address }, { everyMs: 1000 });
  return (
    <Page
      title={address}
      parent={{ label: t('Topology'), href: '/topology' }}
      subtitle={query.data && <Standing {...query.data} />}
    >
      <RelatedFindings subject={{ address }} />
      <Loaded query={query}>
        {({ group, replica }) => (
          <>
            {replica.state === 'up' ? (
              <Status group={group} replica={replica} />
            ) : (
              <Notice tone="bad" title={t('No response from {names}', { names: address })}>
                <HelpLink section="a-replica-does-not-rejoin" />
              </Notice>
            )}
            {replica.state === 'up' && <DiskUsage address={address} />}
            {group.masterEpoch !== undefined && <Past brokerName={group.brokerName} address={address} />}
            {replica.state === 'up' && <Configuration address={address} />}
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Past({ brokerName, address }: { brokerName: string; address: string }) {
  return (
    <>
      <Card
        title={t('Latest failovers')}
        actions={<Link href={links.failovers(brokerName)}>{t('All failovers')}</Link>}
      >
        <WithHistory brokerName={brokerName}>
          {(history) => <Timeline history={history} limit={RECENT_INCIDENTS} />}
        </WithHistory>
      </Card>
      <Card title={t('SyncStateSet changes')} note={t('an election also reduces the set to the new master')}>
        <WithHistory brokerName={brokerName}>
          {({ changes }) => (
            <SyncStateChanges changes={changes.filter((one) => one.address === address).slice(0, RECENT_CHANGES)} />
          )}
        </WithHistory>
      </Card>
    </>
  );
}

function Standing({ group, replica: { brokerId, state, role, inSync } }: Broker) {
  return (
    <span className="replica-role">
      {group.cluster} · {group.brokerName} · {t('Replica {id}', { id: brokerId })}
      <StateBadge state={state} />
      <RoleBadge role={role} />
      {inSync !== undefined && (
        <Badge tone={inSync ? 'neutral' : 'warning'}>{t(inSync ? 'In sync' : 'Out of sync')}</Badge>
      )}
    </span>
  );
}

function Status({ group, replica: { address, role, lagBytes, responseMs, summary } }: Broker) {
  const isMaster = role === 'master';
  const disk = summary?.diskRatio;
  const ofRole: [string, string][] = isMaster
    ? [
        [t('Produced per second'), formatRate(summary?.incoming.tps)],
        [t('Send p99, last minute'), formatDuration(summary?.sendP99Ms)],
      ]
    : [[t('Replica lag'), formatBytes(lagBytes)]];
  return (
    <>
      <Values
        kind="stats"
        values={[
          ...ofRole,
          [t('Fetched per second'), formatRate(summary?.outgoing.tps)],
          [t('Log end'), formatBytes(summary?.logEnd)],
          [t('Disk used'), disk === undefined ? '–' : `${formatNumber(disk * 100)}%`],
        ]}
      />
      <div className="columns">
        <Card title={t('Status')}>
          <Values
            kind="facts"
            values={[
              [t('Started'), formatTime(summary?.startedMs)],
              [t('Release'), releaseText(summary?.release)],
              [t('Store format'), formatNumber(summary?.storeFormat)],
              [t('RocketMQ version'), summary?.version ?? '–'],
              [t('Master epoch'), formatNumber(group.masterEpoch)],
              [t('Oldest message'), formatTime(summary?.oldestMessageMs)],
              [t('Pending timers'), formatNumber(summary?.pendingTimers)],
              [t('Round trip'), formatDuration(responseMs)],
            ]}
          />
        </Card>
        <div>
          {isMaster && <Slaves address={address} />}
          <Producers address={address} />
        </div>
      </div>
    </>
  );
}

function Slaves({ address }: { address: string }) {
  return (
    <Card title={t('Connected slaves')}>
      <Loaded query={useApi('brokerSlaves', { address })}>
        {({ slaves }) => (
          <Table
            label={t('Connected slaves')}
            rows={slaves}
            rowKey={({ addr }) => addr}
            empty={<Empty title={t('No slave is connected')} />}
            columns={[
              {
                header: t('Slave'),
                // RocketMQ's masters and classic ones know a slave only by its connection.
                cell: ({ slaveId, addr }) =>
                  slaveId === undefined ? <span className="mono">{addr}</span> : t('Replica {id}', { id: slaveId }),
              },
              { header: t('State'), cell: ({ inSync }) => t(inSync ? 'In sync' : 'Out of sync') },
              { header: t('Replica lag'), cell: ({ diff }) => formatBytes(diff), className: 'number' },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}

function Producers({ address }: { address: string }) {
  return (
    <Card title={t('Producers')}>
      <Loaded query={useApi('brokerProducers', { address }, { everyMs: 10_000 })}>
        {({ groups }) => (
          <Table
            label={t('Producers')}
            rows={groups}
            rowKey={({ name }) => name}
            empty={<Empty title={t('No producer has registered')} />}
            columns={[
              { header: t('Producer group'), cell: ({ name }) => name },
              { header: t('Clients'), cell: ({ clients }) => formatNumber(clients), className: 'number' },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}

function Configuration({ address }: { address: string }) {
  const [search, setSearch] = useState('');
  return (
    <Card
      title={t('Configuration')}
      actions={<SearchBox label={t('Search keys')} value={search} onChange={setSearch} />}
    >
      <Loaded query={useApi('brokerConfig', { address }, { everyMs: 10_000 })}>
        {({ settings }) => (
          <Table
            label={t('Configuration')}
            rows={settings.filter(({ key }) => key.toLowerCase().includes(search.toLowerCase()))}
            rowKey={({ key }) => key}
            empty={<Empty title={t('Nothing matches the search.')} />}
            columns={[
              { header: t('Name'), cell: ({ key }) => key, className: 'mono' },
              { header: t('Value'), cell: ({ value }) => value, className: 'wide mono' },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
