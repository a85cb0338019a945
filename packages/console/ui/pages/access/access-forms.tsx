import { act, type OutputOf } from '../../api';
import { ActionForm } from '../../components/action';
import { Check, Field, Select, type FormValues } from '../../components/fields';
import { t } from '../../i18n';

export type Accounts = NonNullable<OutputOf<'access'>['accounts']>;

const ACTIONS = ['Pub', 'Sub', 'Get', 'List', 'Create', 'Update', 'Delete', 'All'] as const;

const settingsOf = (values: FormValues) => ({
  password: values.optional('password'),
  userType: values.text<'Normal' | 'Super'>('userType'),
  userStatus: values.flag('enabled') ? ('enable' as const) : ('disable' as const),
});

const ruleOf = (values: FormValues) => ({
  decision: values.text<'Allow' | 'Deny'>('decision'),
  actions: values.all<(typeof ACTIONS)[number]>('actions'),
  sourceIps: values.split('sourceIps', /[\s,]+/),
});

/** Edits `user`, or creates one. */
export function UserForm({ user }: { user?: Accounts['users'][number] }) {
  const run = async (values: FormValues): Promise<string> => {
    const username = values.text('username');
    if (user === undefined) {
      await act('createUser', { username, password: values.text('password'), userType: settingsOf(values).userType });
    } else {
      await act('updateUser', { username, ...values.changes(settingsOf) });
    }
    return t(user ? 'Saved {name}' : 'Created {name}', { name: username });
  };
  return (
    <ActionForm submit={t(user ? 'Save' : 'Create')} run={run}>
      <Field
        label={t('User name')}
        name="username"
        required
        readOnly={user !== undefined}
        defaultValue={user?.username}
      />
      <Field
        label={t('Password')}
        hint={user && t('Leave empty to keep it')}
        name="password"
        type="password"
        autoComplete="new-password"
        required={user === undefined}
      />
      <Select
        label={t('Type')}
        hint={t('A Super user has all permissions.')}
        name="userType"
        defaultValue={user?.userType}
        options={['Normal', 'Super']}
      />
      {user && <Check label={t('Enabled')} name="enabled" defaultChecked={user.userStatus !== 'disable'} />}
    </ActionForm>
  );
}

/** Edits `policy`, or creates one. */
export function PolicyForm({
  usernames,
  policy,
}: {
  usernames: readonly string[];
  policy?: Accounts['policies'][number];
}) {
  const run = async (values: FormValues): Promise<string> => {
    const resource = values.text('resource');
    const username = values.text('username');
    if (policy === undefined) await act('savePolicy', { username, resource, ...ruleOf(values) });
    else await act('updatePolicy', { username, resource, ...values.changes(ruleOf) });
    return t('Saved {name}', { name: resource });
  };
  return (
    <ActionForm submit={t('Save')} run={run}>
      <div className="fields">
        <Select label={t('User')} name="username" mustBeChosen={usernames.length > 1} options={usernames} />
        <Select
          label={t('Decision')}
          name="decision"
          defaultValue={policy?.decision}
          options={[
            ['Allow', t('Allow')],
            ['Deny', t('Deny')],
          ]}
        />
      </div>
      <Field
        label={t('Resource')}
        hint={t('Such as Topic:orders, Group:shop* or Cluster:*. Replaces the user’s policy for the same resource.')}
        name="resource"
        required
        readOnly={policy !== undefined}
        defaultValue={policy?.resource}
      />
      <fieldset>
        <legend>{t('Actions')}</legend>
        {ACTIONS.map((action) => (
          <Check
            key={action}
            label={action}
            name="actions"
            value={action}
            defaultChecked={policy?.actions.includes(action)}
          />
        ))}
      </fieldset>
      <Field
        label={t('Source addresses')}
        hint={t('IP addresses and networks, separated by commas. Empty for any.')}
        name="sourceIps"
        defaultValue={policy?.sourceIps?.join(', ')}
      />
    </ActionForm>
  );
}
