import { Pencil, Plus } from 'lucide-react';
import { act, useApi, useSession } from '../../api';
import { Action, DeleteAction } from '../../components/action';
import { SearchBox } from '../../components/list';
import { Badge, Card, Page } from '../../components/page';
import { Empty, Loaded } from '../../components/states';
import { Table } from '../../components/table';
import { formatList } from '../../format';
import { t } from '../../i18n';
import { useUrlState } from '../../links';
import { PolicyForm, UserForm, type Accounts } from './access-forms';
import { useActionColumn } from '../../components/action-column';
import { Enforcement } from './enforcement';
import { DEFAULT_USER, Quotas } from './quotas';

export function AccessPage() {
  const [{ search = '' }, setState] = useUrlState();
  const matches = ({ username }: { username: string }): boolean =>
    username.toLowerCase().includes(search.trim().toLowerCase());
  return (
    <Page
      title={t('Access control')}
      actions={<SearchBox label={t('Search users')} value={search} onChange={(value) => setState({ search: value })} />}
    >
      <Enforcement />
      <Loaded query={useApi('access', {})}>
        {({ accounts }) =>
          accounts === undefined ? (
            <div className="card">
              <Empty title={t('These brokers do not manage users')} />
            </div>
          ) : (
            <>
              <Users users={accounts.users.filter(matches)} />
              <Policies users={accounts.users.filter(matches)} policies={accounts.policies.filter(matches)} />
              {accounts.quotas && (
                <Quotas
                  users={[{ username: DEFAULT_USER }, ...accounts.users].filter(matches)}
                  quotas={accounts.quotas.filter(matches)}
                />
              )}
            </>
          )
        }
      </Loaded>
    </Page>
  );
}

function Users({ users }: Pick<Accounts, 'users'>) {
  const signer = useSession().data?.signer;
  const actions = useActionColumn<Accounts['users'][number]>((user) =>
    user.username === signer ? (
      <small className="muted">{t('You: use mqadmin updateUser')}</small>
    ) : (
      <>
        <Action label={t('Edit {name}', { name: user.username })} icon={Pencil} look="icon">
          <UserForm user={user} />
        </Action>
        <DeleteAction
          look="icon"
          name={user.username}
          consequence={t('The user is deleted with its policies and its quota. Clients that use it are rejected.')}
          run={() => act('deleteUser', { username: user.username })}
        />
      </>
    ),
  );
  const create = (
    <Action label={t('Create user')} icon={Plus}>
      <UserForm />
    </Action>
  );
  return (
    <Card title={t('Users')} actions={create}>
      <Table
        label={t('Users')}
        isStacked
        rows={users}
        rowKey={({ username }) => username}
        empty={<Empty title={t('No users')} />}
        columns={[
          { header: t('User'), sort: 'username', cell: ({ username }) => username },
          {
            header: t('Type'),
            cell: ({ userType }) => <Badge tone={userType === 'Super' ? 'accent' : 'neutral'}>{userType}</Badge>,
          },
          {
            header: t('State'),
            cell: ({ userStatus }) =>
              userStatus === 'disable' ? (
                <Badge tone="bad">{t('Disabled')}</Badge>
              ) : (
                <Badge tone="good">{t('Enabled')}</Badge>
              ),
          },
          ...actions,
        ]}
      />
    </Card>
  );
}

function Policies({ users, policies }: Pick<Accounts, 'users' | 'policies'>) {
  const actions = useActionColumn<Accounts['policies'][number]>((policy) => {
    const { username, resource, policyType } = policy;
    // Policies that were migrated from ACL 1.0 as defaults are changed with other requests.
    if (policyType !== 'Custom') return <Badge>{policyType}</Badge>;
    return (
      <>
        <Action label={t('Edit {name}', { name: resource })} icon={Pencil} look="icon">
          <PolicyForm usernames={[username]} policy={policy} />
        </Action>
        <DeleteAction
          look="icon"
          name={resource}
          consequence={t('The policy of {name} for this resource is deleted.', { name: username })}
          run={() => act('deletePolicy', { username, resource })}
        />
      </>
    );
  });
  const create = users.length > 0 && (
    <Action label={t('Add policy')} icon={Plus}>
      <PolicyForm usernames={users.map(({ username }) => username)} />
    </Action>
  );
  return (
    <Card title={t('Policies')} actions={create}>
      <Table
        label={t('Policies')}
        isStacked
        rows={policies}
        rowKey={({ username, policyType, resource }) => `${username} ${policyType} ${resource}`}
        empty={<Empty title={t('No policies')} hint={t('Without a policy, a Normal user may do nothing.')} />}
        columns={[
          { header: t('User'), sort: 'username', cell: ({ username }) => username },
          { header: t('Resource'), sort: 'resource', cell: ({ resource }) => resource, className: 'mono' },
          { header: t('Actions'), cell: (policy) => formatList(policy.actions) },
          {
            header: t('Source addresses'),
            cell: ({ sourceIps }) => (sourceIps?.length ? formatList(sourceIps) : t('All')),
          },
          {
            header: t('Decision'),
            cell: ({ decision }) =>
              decision === 'Deny' ? <Badge tone="bad">{t('Deny')}</Badge> : <Badge tone="good">{t('Allow')}</Badge>,
          },
          ...actions,
        ]}
      />
    </Card>
  );
}
