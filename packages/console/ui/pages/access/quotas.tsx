import { Pencil, Plus } from 'lucide-react';
import { act } from '../../api';
import { Action, ActionForm, DeleteAction } from '../../components/action';
import { Field, Select, type FormValues } from '../../components/fields';
import { Card } from '../../components/page';
import { Empty } from '../../components/states';
import { Table } from '../../components/table';
import { t } from '../../i18n';
import type { Accounts } from './access-forms';
import { useActionColumn } from '../../components/action-column';

type Quota = NonNullable<Accounts['quotas']>[number];

export const DEFAULT_USER = '*';
const rates = () =>
  [
    ['sentMessages', t('Messages sent per second')],
    ['sentBytes', t('Bytes sent per second')],
    ['readBytes', t('Bytes read per second')],
    ['changes', t('Changes per second')],
  ] as const;
const nameOf = (username: string): string => (username === DEFAULT_USER ? t('Every user') : username);

export function Quotas({ users, quotas }: { users: readonly { username: string }[]; quotas: readonly Quota[] }) {
  const actions = useActionColumn<Quota>((quota) => (
    <>
      <Action label={t('Edit the quota of {name}', { name: nameOf(quota.username) })} icon={Pencil} look="icon">
        <QuotaForm usernames={[quota.username]} quota={quota} />
      </Action>
      <DeleteAction
        look="icon"
        name={quota.username}
        consequence={t('Only the quota is deleted.')}
        run={() => act('deleteQuota', { username: quota.username })}
      />
    </>
  ));
  const create = users.length > 0 && (
    <Action label={t('Add quota')} icon={Plus}>
      <QuotaForm usernames={users.map(({ username }) => username)} />
    </Action>
  );
  return (
    <Card title={t('Quotas')} actions={create}>
      <Table
        label={t('Quotas')}
        isStacked
        rows={quotas}
        rowKey={({ username }) => username}
        empty={<Empty title={t('No quotas')} />}
        columns={[
          { header: t('User'), sort: 'username', cell: ({ username }) => nameOf(username) },
          ...rates().map(([rate, header]) => ({
            header,
            cell: (quota: Quota) => (quota[rate] === 0 ? t('Unlimited') : (quota[rate] ?? '-')),
          })),
          ...actions,
        ]}
      />
    </Card>
  );
}

/** -1 restores the default. */
const ratesOf = (values: FormValues) =>
  Object.fromEntries(rates().map(([rate]) => [rate, Number(values.optional(rate) ?? -1)]));

/** Edits `quota`, or creates one. */
function QuotaForm({ usernames, quota }: { usernames: readonly string[]; quota?: Quota }) {
  const run = async (values: FormValues): Promise<string> => {
    const username = values.text('username');
    await act('saveQuota', { username, ...values.changes(ratesOf) });
    return t('Saved {name}', { name: nameOf(username) });
  };
  return (
    <ActionForm submit={t('Save')} run={run}>
      <Select
        label={t('User')}
        hint={t(
          quota
            ? 'Rates apply at each broker. Leave one empty for the default, or enter 0 for no limit.'
            : 'Rates apply at each broker. An empty one stays as it is, and 0 means no limit.',
        )}
        name="username"
        mustBeChosen={usernames.length > 1}
        options={usernames.map((name) => [name, nameOf(name)] as const)}
      />
      {rates().map(([rate, label]) => (
        <Field key={rate} label={label} name={rate} type="number" min={0} defaultValue={quota?.[rate]} />
      ))}
    </ActionForm>
  );
}
