import type { TopicConfig } from '@batonmq/admin';
import { act } from '../../api';
import { ActionForm } from '../../components/action';
import { Check, Field, NameAndCluster, Select, type FormValues } from '../../components/fields';
import { t } from '../../i18n';

type Settings = Pick<TopicConfig, 'readQueueNums' | 'writeQueueNums' | 'perm'>;

const MESSAGE_TYPES = ['NORMAL', 'FIFO', 'DELAY', 'TRANSACTION', 'LITE', 'UNSPECIFIED'] as const;
const PERMISSIONS = ['No access', 'Write only', 'Read only', 'Read and write'] as const;
/** The lowest bit marks a template for new topics. */
export const permissionOf = (perm: number): string => t(PERMISSIONS[(perm & 6) >> 1] ?? 'No access');

const settingsOf = (values: FormValues) => ({
  readQueueNums: values.number('readQueueNums'),
  writeQueueNums: values.number('writeQueueNums'),
  perm: values.number<0 | 2 | 4 | 6>('perm'),
  allowsUnread: values.flag('allowsUnread'),
});

function SettingFields({ readQueueNums, writeQueueNums, perm }: Settings) {
  const count = { type: 'number', required: true, min: 1, max: 1024, hint: t('In each replica group') };
  return (
    <>
      <div className="fields">
        <Field label={t('Write queues')} name="writeQueueNums" defaultValue={writeQueueNums} {...count} />
        <Field label={t('Read queues')} name="readQueueNums" defaultValue={readQueueNums} {...count} />
      </div>
      <Check label={t('Allow unread messages')} name="allowsUnread" />
      <Select
        label={t('Permission')}
        name="perm"
        defaultValue={perm & 6}
        options={[6, 4, 2, 0].map((one) => [one, permissionOf(one)])}
      />
    </>
  );
}

export function CreateTopicForm() {
  const run = async (values: FormValues): Promise<string> => {
    const name = values.text('name');
    await act('createTopic', {
      name,
      cluster: values.text('cluster'),
      messageType: values.text<(typeof MESSAGE_TYPES)[number]>('messageType'),
      ...settingsOf(values),
    });
    return t('Created {name}', { name });
  };
  return (
    <ActionForm submit={t('Create')} run={run}>
      <NameAndCluster maxLength={127} />
      <Select
        label={t('Message type')}
        hint={t('gRPC clients may send only this type. It cannot be changed here later.')}
        name="messageType"
        options={MESSAGE_TYPES}
      />
      <SettingFields readQueueNums={8} writeQueueNums={8} perm={6} />
    </ActionForm>
  );
}

export function EditTopicForm({ name, config }: { name: string; config: Settings }) {
  const run = (values: FormValues): Promise<string> =>
    act('updateTopic', { name, ...values.changes(settingsOf) }).then(() => t('Saved {name}', { name }));
  return (
    <ActionForm submit={t('Save')} run={run}>
      <p>{t('Another number of queues moves order keys to other queues. To remove queues without hiding messages:')}</p>
      <ol>
        <li>{t('Lower only the write queues.')}</li>
        <li>{t('Wait until the consumer groups have caught up.')}</li>
        <li>{t('Lower the read queues.')}</li>
      </ol>
      <SettingFields {...config} />
    </ActionForm>
  );
}
