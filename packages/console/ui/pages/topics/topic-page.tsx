import { Hourglass, MailSearch, Pencil } from 'lucide-react';
import { Link } from 'wouter';
import { act, useApi, useSession, type OutputOf } from '../../api';
import { Action, DeleteAction } from '../../components/action';
import { Chart } from '../../components/chart';
import { Badge, Card, Page, Values } from '../../components/page';
import { Count, formatCount } from '../../components/partial';
import { Empty, Loaded } from '../../components/states';
import { Table } from '../../components/table';
import { formatNumber, formatRate, formatTime } from '../../format';
import { t } from '../../i18n';
import { links } from '../../links';
import { RelatedFindings } from '../overview/findings';
import { SendAction } from '../messages/send-action';
import { RetentionForm } from '../retention/retention-form';
import { TopicRetention } from '../retention/topic-retention';
import { EditTopicForm, permissionOf } from './topic-forms';

type Topic = OutputOf<'topic'>;

const delayedText = ({ delayed, configs, unreachable }: Topic): string =>
  formatCount(configs[0] && delayed.count, !delayed.isComplete || unreachable.length > 0);

function reserveHoursIn({ attributes }: Topic['configs'][number]): number | undefined {
  const hours = Number(attributes?.['reserve.time']);
  return hours > 0 ? hours : undefined;
}

export function TopicPage({ name }: { name: string }) {
  const query = useApi('topic', { name });
  const seesCluster = useSession().data?.scope === 'cluster';
  return (
    <Page
      title={name}
      parent={{ label: t('Topics'), href: '/topics' }}
      actions={query.data && <Actions name={name} topic={query.data} />}
    >
      <RelatedFindings subject={{ topic: name }} />
      <Loaded query={query}>
        {(topic) => (
          <>
            <Values
              kind="stats"
              values={[
                [t('Messages'), <Count value={topic.messages} />],
                [t('Delayed messages'), delayedText(topic)],
                [t('Produced per second, last minute'), formatRate(topic.putTps)],
                [t('Queues'), <Count value={topic.configs[0] && topic.queues.length} />],
                [t('Message type'), topic.messageType ?? '–'],
              ]}
            />
            <Charts {...topic} />
            <Consumers {...topic} />
            <Queues {...topic} />
            {seesCluster && <TopicRetention name={name} />}
            <Settings {...topic} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Actions({ name, topic }: { name: string; topic: Topic }) {
  const [config] = topic.configs;
  return (
    <>
      <Link className="button" href={links.messages({ topic: name })}>
        <MailSearch />
        {t('Browse messages')}
      </Link>
      {config && topic.kind !== 'system' && (
        <>
          <SendAction topic={name} />
          <Action label={t('Edit')} title={t('Edit {name}', { name })} icon={Pencil}>
            <EditTopicForm name={name} config={config} />
          </Action>
          <Action label={t('Retention')} title={t('Retention of {name}', { name })} icon={Hourglass}>
            <RetentionForm name={name} presentHours={reserveHoursIn(config)} />
          </Action>
          <DeleteAction
            name={name}
            consequence={t(
              'The topic is deleted from all brokers with its messages ({count}), its delayed messages ({delayed}), and any that remain in removed queues. This cannot be undone.',
              { count: formatNumber(topic.messages), delayed: delayedText(topic) },
            )}
            run={() => act('deleteTopic', { name })}
            next="/topics"
          />
        </>
      )}
    </>
  );
}

function Charts({ samples }: Topic) {
  const timesMs = samples.map(({ atMs }) => atMs);
  return (
    <div className="charts">
      <Card title={t('Throughput')} note={t('messages per second, since the topic was first opened')}>
        <Chart
          timesMs={timesMs}
          format={formatRate}
          series={[{ label: t('Produced'), values: samples.map(({ producedTps }) => producedTps) }]}
        />
      </Card>
      <Card title={t('Consumer lag')} note={t('messages, of the group that is furthest behind')}>
        <Chart
          timesMs={timesMs}
          format={formatNumber}
          series={[{ label: t('Lag'), values: samples.map(({ lag }) => lag) }]}
        />
      </Card>
    </div>
  );
}

function GroupState({ lag = 0, online }: Topic['groups'][number]) {
  if (online === undefined) return '–';
  if (online > 0) return <Badge tone="good">{t('Online')}</Badge>;
  return <Badge tone={lag > 0 ? 'warning' : 'neutral'}>{t('Offline')}</Badge>;
}

function Queues({ queues }: Topic) {
  const browse = ({ topic, brokerName, queueId, minOffset }: Topic['queues'][number]): string =>
    links.messages({ topic, by: 'offset', broker: brokerName, queue: queueId, offset: minOffset });
  return (
    <Card title={t('Queues')}>
      <Table
        label={t('Queues')}
        rows={queues}
        rowKey={({ brokerName, queueId }) => `${brokerName}/${queueId}`}
        empty={<Empty title={t('No queues')} />}
        columns={[
          {
            header: t('Queue'),
            cell: (queue) => <Link href={browse(queue)}>{`${queue.brokerName} / ${queue.queueId}`}</Link>,
          },
          { header: t('First offset'), cell: ({ minOffset }) => formatNumber(minOffset), className: 'number' },
          {
            header: t('End offset'),
            sort: 'maxOffset',
            cell: ({ maxOffset }) => formatNumber(maxOffset),
            className: 'number',
          },
          { header: t('Messages'), cell: (one) => formatNumber(one.maxOffset - one.minOffset), className: 'number' },
          {
            header: t('Last message'),
            sort: 'lastUpdateTimestamp',
            cell: (one) => formatTime(one.lastUpdateTimestamp),
            className: 'end',
          },
        ]}
      />
    </Card>
  );
}

function Settings({ configs }: Topic) {
  return (
    <Card title={t('Settings')}>
      <Table
        label={t('Settings')}
        rows={configs}
        rowKey={({ brokerName }) => brokerName}
        empty={<Empty title={t('No broker responds')} />}
        columns={[
          { header: t('Replica group'), cell: ({ brokerName }) => brokerName },
          { header: t('Write queues'), cell: ({ writeQueueNums }) => writeQueueNums, className: 'number' },
          { header: t('Read queues'), cell: ({ readQueueNums }) => readQueueNums, className: 'number' },
          { header: t('Permission'), cell: ({ perm }) => permissionOf(perm) },
          { header: 'reserve.time', cell: (config) => formatNumber(reserveHoursIn(config)), className: 'number' },
        ]}
      />
    </Card>
  );
}

function Consumers({ groups, groupCount }: Topic) {
  const shown = { from: 1, to: groups.length, total: formatNumber(groupCount) };
  return (
    <Card title={t('Consumer groups')} note={groupCount > groups.length && t('{from}–{to} of {total}', shown)}>
      <Table
        label={t('Consumer groups')}
        rows={groups}
        rowKey={({ name }) => name}
        empty={<Empty title={t('No group consumes this topic')} />}
        columns={[
          { header: t('Name'), className: 'name', cell: ({ name }) => <Link href={links.group(name)}>{name}</Link> },
          { header: t('State'), cell: (group) => <GroupState {...group} /> },
          {
            header: t('Online consumers'),
            isSecondary: true,
            cell: ({ online }) => <Count value={online} />,
            className: 'number',
          },
          { header: t('Lag'), cell: ({ lag }) => <Count value={lag} />, className: 'number' },
        ]}
      />
    </Card>
  );
}
