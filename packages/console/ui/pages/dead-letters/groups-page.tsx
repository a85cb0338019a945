import { Link } from 'wouter';
import { useApi } from '../../api';
import { SearchBox, byName, useList } from '../../components/list';
import { Page } from '../../components/page';
import { Count } from '../../components/partial';
import { Empty, Loaded } from '../../components/states';
import { Table } from '../../components/table';
import { t } from '../../i18n';
import { links } from '../../links';

export function DeadLetterGroupsPage() {
  const { input, filter, pagingOf } = useList(['name']);
  const groups = useApi('deadLetterGroups', input, { keep: true });
  const names = groups.data?.items.map(({ name }) => name) ?? [];
  const counts = useApi('deadLetterCounts', { names }, { enabled: names.length > 0, keep: true }).data;
  return (
    <Page title={t('Dead letters')} subtitle={t('Messages that failed on every attempt, by consumer group')}>
      <div className="card">
        <div className="toolbar">
          <SearchBox label={t('Search groups')} value={input.search} onChange={(search) => filter({ search })} />
        </div>
        <Loaded query={groups}>
          {(page) => (
            <Table
              label={t('Dead letters')}
              rows={page.items}
              rowKey={({ name }) => name}
              paging={pagingOf(page)}
              empty={
                <Empty
                  title={t('No dead letters')}
                  hint={input.search ? t('Nothing matches the search.') : undefined}
                />
              }
              columns={[
                {
                  header: t('Consumer group'),
                  sort: 'name',
                  cell: ({ name }) => <Link href={links.deadLetters(name)}>{name}</Link>,
                },
                {
                  header: t('Waiting'),
                  cell: ({ name }) => <Count value={byName(counts, name)?.count} of={counts} />,
                  className: 'number',
                },
              ]}
            />
          )}
        </Loaded>
      </div>
    </Page>
  );
}
