import { Link } from 'wouter';
import { useApi, type OutputOf } from '../../api';
import { SearchBox } from '../../components/list';
import { Card, Page, Values } from '../../components/page';
import { Count } from '../../components/partial';
import { Empty, Loaded } from '../../components/states';
import { Table } from '../../components/table';
import { formatDuration, formatList, formatNumber, formatTime } from '../../format';
import { t } from '../../i18n';
import { links, useUrlState } from '../../links';

type Parent = OutputOf<'liteParents'>['items'][number];

/** The parent topics and, for the selected one, a lookup of its lite topics and the lag of its groups. */
export function LiteTopicsPage() {
  const [{ parent, name = '' }, setState] = useUrlState();
  const parents = useApi('liteParents', {});
  const selected = parents.data?.items.find((one) => one.name === parent) ?? parents.data?.items[0];
  return (
    <Page
      title={t('Lite topics')}
      subtitle={t('Ordered channels that are created by their first message and expire by themselves')}
    >
      <Card title={t('Parent topics')}>
        <Loaded query={parents}>
          {({ items }) => (
            <Table<Parent>
              label={t('Parent topics')}
              rows={items}
              rowKey={(row) => row.name}
              empty={<Empty title={t('No parent topics')} hint={t('Create a topic of the message type LITE.')} />}
              columns={[
                {
                  header: t('Topic'),
                  sort: 'name',
                  cell: (row) => <Link href={links.liteTopics(row.name)}>{row.name}</Link>,
                },
                {
                  header: t('Lite topics'),
                  sort: 'count',
                  cell: (row) => <Count value={row.count} />,
                  className: 'number',
                },
                {
                  header: t('Expiration'),
                  cell: ({ expirationMinutes }) =>
                    formatDuration(expirationMinutes > 0 ? expirationMinutes * 60_000 : null),
                  className: 'number',
                },
                { header: t('Consumer groups'), cell: (row) => formatList(row.groups) },
              ]}
            />
          )}
        </Loaded>
      </Card>
      {selected && (
        <Card
          title={t('Lite topics of {topic}', { topic: selected.name })}
          actions={<SearchBox label={t('Name of a lite topic')} value={name} onChange={(name) => setState({ name })} />}
        >
          {name === '' ? (
            <Empty title={t('Enter a name to see its offsets and subscribers')} />
          ) : (
            <LiteTopic parent={selected.name} liteTopic={name} />
          )}
        </Card>
      )}
      {selected?.groups.map((group) => (
        <LiteGroup key={group} parent={selected.name} group={group} />
      ))}
    </Page>
  );
}

function LiteTopic(input: { parent: string; liteTopic: string }) {
  return (
    <Loaded query={useApi('liteTopic', input, { keep: true })}>
      {({ items }) => (
        <Table
          label={t('Lite topic')}
          rows={items}
          rowKey={(row) => row.brokerName}
          empty={<Empty title={t('Nothing matches the search.')} />}
          columns={[
            { header: t('Broker'), cell: (row) => row.brokerName },
            { header: t('First offset'), cell: (row) => formatNumber(row.topicOffset?.minOffset), className: 'number' },
            { header: t('End offset'), cell: (row) => formatNumber(row.topicOffset?.maxOffset), className: 'number' },
            { header: t('Last message'), cell: (row) => formatTime(row.topicOffset?.lastUpdateTimestamp) },
            {
              header: t('Subscribers'),
              cell: (row) => formatList(row.subscriber.map((one) => `${one.group}/${one.clientId}`)),
              className: 'wide mono',
            },
          ]}
        />
      )}
    </Loaded>
  );
}

export function LiteGroup({
  parent,
  group,
  withTotals = true,
}: {
  parent: string;
  group: string;
  withTotals?: boolean;
}) {
  const title = t('Lag of {group}', { group });
  return (
    <Card title={title}>
      <Loaded query={useApi('liteGroup', { group })}>
        {({ lag, consumers, largest }) => (
          <>
            {withTotals && (
              <Values
                kind="stats"
                values={[
                  [t('Lag'), <Count value={lag} />],
                  [t('Consumers'), <Count value={consumers} />],
                ]}
              />
            )}
            <Table
              label={title}
              rows={largest}
              rowKey={(row) => `${row.brokerName} ${row.liteTopic}`}
              columns={[
                {
                  header: t('Lite topic'),
                  className: 'name',
                  cell: ({ liteTopic }) => <Link href={links.liteTopics(parent, liteTopic)}>{liteTopic}</Link>,
                },
                { header: t('Broker'), isSecondary: true, cell: (row) => row.brokerName },
                { header: t('Lag'), cell: (row) => formatNumber(row.lagCount), className: 'number' },
                { header: t('Oldest unacknowledged'), cell: (row) => formatTime(row.earliestUnconsumedTimestamp) },
              ]}
            />
          </>
        )}
      </Loaded>
    </Card>
  );
}
