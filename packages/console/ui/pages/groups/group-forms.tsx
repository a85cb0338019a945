import type { GroupConfig } from '@batonmq/admin';
import { act } from '../../api';
import { ActionForm } from '../../components/action';
import { Check, Field, NameAndCluster, type FormValues } from '../../components/fields';
import { t } from '../../i18n';

const settingsOf = (values: FormValues) => ({
  consumeEnable: values.flag('consumeEnable'),
  consumeBroadcastEnable: values.flag('consumeBroadcastEnable'),
  consumeMessageOrderly: values.flag('consumeMessageOrderly'),
  retryMaxTimes: values.number('retryMaxTimes'),
});

/** The defaults are the brokers'. */
function SettingFields(config: Partial<GroupConfig>) {
  const {
    consumeEnable = true,
    consumeBroadcastEnable = true,
    consumeMessageOrderly = false,
    retryMaxTimes = 16,
  } = config;
  return (
    <>
      <Field
        label={t('Retries')}
        hint={t('Then a message becomes a dead letter. Some clients override this.')}
        name="retryMaxTimes"
        type="number"
        min={0}
        required
        defaultValue={retryMaxTimes}
      />
      <Check label={t('Allow consuming')} name="consumeEnable" defaultChecked={consumeEnable} />
      <Check label={t('Allow broadcasting')} name="consumeBroadcastEnable" defaultChecked={consumeBroadcastEnable} />
      <Check
        label={t('Deliver in order (gRPC clients)')}
        name="consumeMessageOrderly"
        defaultChecked={consumeMessageOrderly}
      />
    </>
  );
}

export function CreateGroupForm() {
  const run = async (values: FormValues): Promise<string> => {
    const name = values.text('name');
    await act('createGroup', { name, cluster: values.text('cluster'), ...settingsOf(values) });
    return t('Created {name}', { name });
  };
  return (
    <ActionForm submit={t('Create')} run={run}>
      <NameAndCluster maxLength={120} />
      <SettingFields />
    </ActionForm>
  );
}

export function EditGroupForm({ name, config }: { name: string; config: GroupConfig }) {
  const run = (values: FormValues): Promise<string> =>
    act('updateGroup', { name, ...values.changes(settingsOf) }).then(() => t('Saved {name}', { name }));
  return (
    <ActionForm submit={t('Save')} run={run}>
      <SettingFields {...config} />
    </ActionForm>
  );
}
