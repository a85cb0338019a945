import { Plus } from 'lucide-react';
import { Link } from 'wouter';
import { useApi } from '../../api';
import { Action } from '../../components/action';
import { Select } from '../../components/fields';
import { SearchBox, byName, useList } from '../../components/list';
import { Badge, Page } from '../../components/page';
import { Count } from '../../components/partial';
import { Empty, Loaded } from '../../components/states';
import { Table } from '../../components/table';
import { formatList, formatRate } from '../../format';
import { t } from '../../i18n';
import { links, oneOf } from '../../links';
import { CreateTopicForm, permissionOf } from './topic-forms';

const KINDS = {
  application: 'Application',
  retry: 'Retry',
  deadLetter: 'Dead letters',
  system: 'System',
  all: 'All',
} as const;

export function TopicsPage() {
  const { input, sort, state, filter, pagingOf } = useList(['name', 'queues', 'messages', 'putTps', 'lag']);
  const kind = oneOf(['application', 'retry', 'deadLetter', 'system', 'all'], state['kind']);
  const topics = useApi('topics', { ...input, sort, kind }, { keep: true });
  const names = topics.data?.items.map(({ name }) => name) ?? [];
  const loads = useApi('topicLoads', { names }, { enabled: names.length > 0, keep: true }).data;
  const create = (
    <Action label={t('Create topic')} icon={Plus} look="primary">
      <CreateTopicForm />
    </Action>
  );
  return (
    <Page title={t('Topics')} actions={create}>
      <div className="card">
        <div className="toolbar">
          <SearchBox label={t('Search topics')} value={input.search} onChange={(search) => filter({ search })} />
          <Select
            label={t('Kind')}
            value={kind}
            onChange={({ target }) => filter({ kind: target.value })}
            options={Object.entries(KINDS).map(([value, label]) => [value, t(label)])}
          />
        </div>
        <Loaded query={topics}>
          {(page) => (
            <Table
              label={t('Topics')}
              rows={page.items}
              rowKey={({ name }) => name}
              paging={pagingOf(page)}
              empty={
                <Empty title={t('No topics')} hint={input.search ? t('Nothing matches the search.') : undefined} />
              }
              columns={[
                {
                  header: t('Name'),
                  className: 'name',
                  sort: 'name',
                  cell: ({ name }) => <Link href={links.topic(name)}>{name}</Link>,
                },
                {
                  header: t('Message type'),
                  isSecondary: true,
                  cell: ({ messageType }) => <Badge>{messageType}</Badge>,
                },
                {
                  header: t('Queues'),
                  isSecondary: true,
                  sort: 'queues',
                  cell: ({ queues }) => <Count value={queues} />,
                  className: 'number',
                },
                {
                  header: t('Messages'),
                  sort: 'messages',
                  cell: ({ name, messages }) => <Count value={messages ?? byName(loads, name)?.messages} />,
                  className: 'number',
                },
                {
                  header: t('Produced per second'),
                  sort: 'putTps',
                  cell: ({ name, putTps }) => formatRate(putTps ?? byName(loads, name)?.putTps),
                  className: 'number',
                },
                {
                  header: t('Lag'),
                  sort: 'lag',
                  cell: ({ name, lag }) => <Count value={lag ?? byName(loads, name)?.lag} />,
                  className: 'number',
                },
                { header: t('Permission'), isSecondary: true, cell: ({ perm }) => permissionOf(perm) },
                { header: t('Replica groups'), isSecondary: true, cell: ({ brokerNames }) => formatList(brokerNames) },
              ]}
            />
          )}
        </Loaded>
      </div>
    </Page>
  );
}
