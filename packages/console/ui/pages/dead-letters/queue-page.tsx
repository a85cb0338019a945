import { Download, RotateCcw } from 'lucide-react';
import { act, urlOf, useApi } from '../../api';
import { Action, ActionForm } from '../../components/action';
import { Field, type FormValues } from '../../components/fields';
import { Card, Page } from '../../components/page';
import { Empty, Loaded } from '../../components/states';
import { formatNumber } from '../../format';
import { t } from '../../i18n';
import { MessageTable } from '../messages/message-table';

export function DeadLettersPage({ group }: { group: string }) {
  const query = useApi('deadLetters', { group }, { everyMs: 5000 });
  const { items = [], total = 0, maxRedriven = 0 } = query.data ?? {};
  const actions = total > 0 && (
    <>
      <a className="button" href={urlOf('exportDeadLetters', { group })} download>
        <Download />
        {t('Export')}
      </a>
      <Action
        label={t('Redrive')}
        title={t('Redrive the dead letters of {name}', { name: group })}
        icon={RotateCcw}
        look="primary"
      >
        <RedriveForm group={group} max={Math.min(total, maxRedriven)} />
      </Action>
    </>
  );
  const note = total > 0 && t('{from}–{to} of {total}', { from: 1, to: items.length, total: formatNumber(total) });
  return (
    <Page title={group} parent={{ label: t('Dead letters'), href: '/dead-letters' }} actions={actions}>
      <Card title={t('Not redriven')} note={note}>
        <Loaded query={query}>
          {() => (
            <MessageTable
              rows={items}
              empty={<Empty title={t('No dead letters')} />}
              extra={[
                {
                  header: t('Last error'),
                  cell: ({ failureReason }) => <span className="clipped">{failureReason ?? '–'}</span>,
                },
              ]}
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}

function RedriveForm({ group, max }: { group: string; max: number }) {
  const run = async (values: FormValues): Promise<string> => {
    const { redriven } = await act('redrive', { group, max: values.number('max'), topic: values.optional('topic') });
    return t('Messages redriven: {count}', { count: formatNumber(redriven) });
  };
  return (
    <ActionForm submit={t('Redrive')} run={run}>
      <p>{t('Delivers the messages again, in the order of the list.')}</p>
      <Field label={t('Number of messages')} name="max" type="number" min={1} max={max} required defaultValue={max} />
      <Field
        label={t('Publish to topic')}
        hint={t('If empty, only this group gets them. Ordered gRPC consumers need a topic, whose groups all get them.')}
        name="topic"
      />
    </ActionForm>
  );
}
