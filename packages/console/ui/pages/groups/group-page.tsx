import { MailX, Pencil, Rewind } from 'lucide-react';
import { Link } from 'wouter';
import { act, useApi, type OutputOf } from '../../api';
import { Action, DeleteAction } from '../../components/action';
import { Badge, Card, Page, Values } from '../../components/page';
import { Count } from '../../components/partial';
import { Empty, Loaded } from '../../components/states';
import { Table } from '../../components/table';
import { formatDuration, formatList, formatNumber, formatRate } from '../../format';
import { t } from '../../i18n';
import { links } from '../../links';
import { EditGroupForm } from './group-forms';
import { ResetForm } from './reset-form';
import { LiteGroup } from '../lite-topics/lite-topics-page';
import { RelatedFindings } from '../overview/findings';

type Group = OutputOf<'group'>;

export function GroupPage({ name }: { name: string }) {
  const query = useApi('group', { name }, { everyMs: 2000 });
  return (
    <Page
      title={name}
      parent={{ label: t('Consumer groups'), href: '/groups' }}
      subtitle={
        query.data?.config &&
        t(
          'gRPC consumers retry {count} times before a dead letter. Other clients set their own limit; by default, ordered ones have none.',
          { count: formatNumber(query.data.config.retryMaxTimes) },
        )
      }
      actions={query.data && <Actions name={name} group={query.data} />}
    >
      <Loaded query={query}>
        {(group) => (
          <>
            <RelatedFindings subject={{ group: name }} current={group.findings} />
            <Values
              kind="stats"
              values={[
                [t('Lag'), <Count value={group.lag} />],
                [t('Lag in time'), formatDuration(group.unreachable.length > 0 ? undefined : group.lagMs)],
                [t('Committed per second'), formatRate(group.committedTps)],
                [t('Members'), <Count value={(group.lite?.clients ?? group.members).length} />],
              ]}
            />
            {group.liteParent === undefined ? (
              <>
                <Queues {...group} />
                <Members {...group} />
              </>
            ) : (
              <LiteGroup parent={group.liteParent} group={name} withTotals={false} />
            )}
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Actions({ name, group: { config, queues, liteParent } }: { name: string; group: Group }) {
  // Retry topics last.
  const topics = [...new Set(liteParent === undefined ? queues.map(({ topic }) => topic) : [liteParent])].sort(
    (a, b) => Number(a.startsWith('%')) - Number(b.startsWith('%')),
  );
  return (
    <>
      <Link className="button" href={links.deadLetters(name)}>
        <MailX />
        {t('Dead letters')}
      </Link>
      {topics.length > 0 && (
        <Action label={t('Reset offsets')} title={t('Reset the offsets of {name}', { name })} icon={Rewind}>
          <ResetForm group={name} topics={topics} isLite={liteParent !== undefined} />
        </Action>
      )}
      {config && (
        <>
          <Action label={t('Edit')} title={t('Edit {name}', { name })} icon={Pencil}>
            <EditGroupForm name={name} config={config} />
          </Action>
          <DeleteAction
            name={name}
            consequence={t(
              'The group is deleted with its offsets, pending retries and dead letters. This cannot be undone.',
            )}
            run={() => act('deleteGroup', { name })}
            next="/groups"
          />
        </>
      )}
    </>
  );
}

function whyNoOffsets({ connection }: Group): string {
  if (connection?.messageModel === 'BROADCASTING') return t('The members broadcast, and keep their own offsets.');
  return t('The group has committed nothing yet, or it broadcasts.');
}

function Queues(group: Group) {
  const { queues, queueCount } = group;
  const shown = { from: 1, to: formatNumber(queues.length), total: formatNumber(queueCount) };
  return (
    <Card title={t('Queues')} note={queueCount > queues.length && t('{from}–{to} of {total}', shown)}>
      <Table
        label={t('Queues')}
        rows={queues}
        rowKey={({ topic, brokerName, queueId }) => `${topic}/${brokerName}/${queueId}`}
        empty={<Empty title={t('No offsets')} hint={whyNoOffsets(group)} />}
        columns={[
          {
            header: t('Topic'),
            className: 'name',
            sort: 'topic',
            cell: ({ topic }) => <Link href={links.topic(topic)}>{topic}</Link>,
          },
          { header: t('Queue'), className: 'name', cell: ({ brokerName, queueId }) => `${brokerName} / ${queueId}` },
          {
            header: t('Consumer offset'),
            isSecondary: true,
            cell: ({ consumerOffset }) => formatNumber(consumerOffset),
            className: 'number',
          },
          {
            header: t('End offset'),
            isSecondary: true,
            cell: ({ brokerOffset }) => formatNumber(brokerOffset),
            className: 'number',
          },
          { header: t('Lag'), sort: 'lag', cell: ({ lag }) => formatNumber(lag), className: 'number' },
          { header: t('Lag in time'), sort: 'lagMs', cell: ({ lagMs }) => formatDuration(lagMs), className: 'number' },
          {
            header: t('Owner'),
            isSecondary: true,
            sort: 'owner',
            cell: ({ owner }) => owner ?? '–',
            className: 'mono',
          },
        ]}
      />
    </Card>
  );
}

function Members({ members, connection }: Group) {
  return (
    <Card title={t('Members')} note={connection && <Badge>{connection.messageModel}</Badge>}>
      <Table
        label={t('Members')}
        rows={members}
        rowKey={({ clientId }) => clientId}
        empty={<Empty title={t('No consumer is online')} />}
        columns={[
          { header: t('Client ID'), cell: ({ clientId }) => clientId, className: 'mono' },
          { header: t('Address'), cell: ({ clientAddr }) => clientAddr, className: 'mono' },
          { header: t('Language'), cell: ({ language }) => language },
          {
            header: t('Queues'),
            cell: ({ queues, problem }) => formatNumber(problem ? undefined : queues.length),
            className: 'number',
          },
          {
            header: t('Subscriptions'),
            cell: ({ subscriptions, problem }) =>
              problem ? `${t('Not reported')}: ${problem}` : formatList(subscriptions),
            className: 'wide',
          },
        ]}
      />
    </Card>
  );
}
