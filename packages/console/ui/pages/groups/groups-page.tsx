import type { GroupEntry } from '@batonmq/admin/internals';
import { Plus } from 'lucide-react';
import { Link } from 'wouter';
import { useApi } from '../../api';
import { Action } from '../../components/action';
import { Check } from '../../components/fields';
import { SearchBox, byName, useList } from '../../components/list';
import { Badge, Page } from '../../components/page';
import { Count } from '../../components/partial';
import { Empty, Loaded } from '../../components/states';
import { Table } from '../../components/table';
import { formatList } from '../../format';
import { t } from '../../i18n';
import { links } from '../../links';
import { CreateGroupForm } from './group-forms';

export function GroupsPage() {
  const { input, sort, state, filter, pagingOf } = useList(['lag', 'name'], true);
  const builtIn = state['builtIn'] === 'true';
  const groups = useApi('groups', { ...input, sort, builtIn }, { keep: true });
  const names = groups.data?.items.map(({ name }) => name).sort() ?? [];
  const sizes = useApi('groupSizes', { names }, { enabled: names.length > 0, keep: true }).data;
  const create = (
    <Action label={t('Create group')} icon={Plus} look="primary">
      <CreateGroupForm />
    </Action>
  );
  return (
    <Page title={t('Consumer groups')} actions={create}>
      <div className="card">
        <div className="toolbar">
          <SearchBox label={t('Search groups')} value={input.search} onChange={(search) => filter({ search })} />
          <Check
            label={t('Show built-in groups')}
            checked={builtIn}
            onChange={({ target }) => filter({ builtIn: target.checked ? 'true' : undefined })}
          />
        </div>
        <Loaded query={groups}>
          {(page) => (
            <Table
              label={t('Consumer groups')}
              rows={page.items}
              rowKey={({ name }) => name}
              paging={pagingOf(page)}
              empty={
                <Empty
                  title={t('No consumer groups')}
                  hint={input.search ? t('Nothing matches the search.') : undefined}
                />
              }
              columns={[
                {
                  header: t('Name'),
                  className: 'name',
                  sort: 'name',
                  cell: ({ name }) => <Link href={links.group(name)}>{name}</Link>,
                },
                {
                  header: t('State'),
                  cell: (group) => <State {...group} online={byName(sizes, group.name)?.online} />,
                },
                {
                  header: t('Members'),
                  isSecondary: true,
                  cell: ({ name }) => <Count value={byName(sizes, name)?.online} of={sizes} />,
                  className: 'number',
                },
                { header: t('Lag'), sort: 'lag', cell: ({ lag }) => <Count value={lag} />, className: 'number' },
                { header: t('Topics'), isSecondary: true, cell: ({ topics }) => formatList(topics), className: 'wide' },
              ]}
            />
          )}
        </Loaded>
      </div>
    </Page>
  );
}

function State({ config, lag = 0, online }: GroupEntry & { online: number | undefined }) {
  if (config.consumeEnable === false) return <Badge tone="bad">{t('Disabled')}</Badge>;
  if (online === undefined) return '–';
  return online > 0 ? (
    <Badge tone="good">{t('Online')}</Badge>
  ) : (
    <Badge tone={lag > 0 ? 'warning' : 'neutral'}>{t('Offline')}</Badge>
  );
}
