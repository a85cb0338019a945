import { Download, RotateCcw, Trash2 } from 'lucide-react';
import { useState } from 'react';
import { act, urlOf, useApi } from '../../api';
import { Action, ActionForm } from '../../components/action';
import { useActionColumn } from '../../components/action-column';
import { Field, type FormValues } from '../../components/fields';
import { Card, Page } from '../../components/page';
import { Empty, Loaded } from '../../components/states';
import { formatNumber } from '../../format';
import { t } from '../../i18n';
import { MessageTable, type MessageRow } from '../messages/message-table';
import { SelectionForm, useSelection, type Selection } from './selection-form';

interface Letters {
  readonly group: string;
  readonly selection: Selection;
  readonly max: number;
}

export function DeadLettersPage({ group }: { group: string }) {
  const selection = useSelection();
  const isSelective = Object.values(selection).some((value) => value !== undefined);
  // A selection reads the whole queue.
  const query = useApi('deadLetters', { group, ...selection }, { everyMs: isSelective ? false : 5000 });
  const { items = [], total = 0, maxHandled = 0 } = query.data ?? {};
  const letters = { group, selection, max: Math.min(total, maxHandled) };
  const rowActions = useActionColumn<MessageRow>(
    ({ messageId, storeTimestamp }) =>
      messageId !== '' && <LetterActions group={group} id={messageId} sinceMs={storeTimestamp} />,
  );
  const actions = total > 0 && (
    <>
      <a className="button" href={urlOf('exportDeadLetters', { group, ...selection })} download>
        <Download />
        {t('Export')}
      </a>
      <Action
        label={t('Discard')}
        title={t('Discard the dead letters of {name}', { name: group })}
        icon={Trash2}
        look="danger"
      >
        <DiscardForm {...letters} />
      </Action>
      <Action
        label={t('Redrive')}
        title={t('Redrive the dead letters of {name}', { name: group })}
        icon={RotateCcw}
        look="primary"
      >
        <RedriveForm {...letters} />
      </Action>
    </>
  );
  const note = total > 0 && t('{from}–{to} of {total}', { from: 1, to: items.length, total: formatNumber(total) });
  return (
    <Page title={group} parent={{ label: t('Dead letters'), href: '/dead-letters' }} actions={actions}>
      <SelectionForm key={JSON.stringify(selection)} />
      <Card title={t('Waiting')} note={note}>
        <Loaded query={query}>
          {() => (
            <MessageTable
              rows={items}
              empty={
                <Empty title={t('No dead letters')} hint={isSelective ? t('Nothing matches the search.') : undefined} />
              }
              extra={[
                {
                  header: t('Last error'),
                  cell: ({ failureReason }) => (
                    <span className="clipped" title={failureReason}>
                      {failureReason ?? '–'}
                    </span>
                  ),
                },
              ]}
              actions={rowActions}
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}

/** The time tells a letter from another one of the same message. */
function LetterActions({ group, id, sinceMs }: { group: string; id: string; sinceMs: number }) {
  const letter = { group, selection: { id, beginMs: sinceMs, endMs: sinceMs }, max: 1 };
  return (
    <>
      <Action label={t('Redrive')} title={t('Redrive the letter {id}', { id })} icon={RotateCcw} look="icon">
        <RedriveForm {...letter} />
      </Action>
      <Action label={t('Discard')} title={t('Discard the letter {id}', { id })} icon={Trash2} look="icon">
        <DiscardForm {...letter} />
      </Action>
    </>
  );
}

/** Letters that arrive while the dialog is open do not raise the number. */
function CountField({ max }: { max: number }) {
  const [shown] = useState(max);
  return (
    <Field label={t('Number of messages')} name="max" type="number" min={1} max={shown} required defaultValue={shown} />
  );
}

function RedriveForm({ group, selection, max }: Letters) {
  const run = async (values: FormValues): Promise<string> => {
    const input = { group, ...selection, max: values.number('max'), topic: values.optional('topic') };
    const { redriven } = await act('redrive', input);
    return t('Messages redriven: {count}', { count: formatNumber(redriven) });
  };
  return (
    <ActionForm submit={t('Redrive')} run={run}>
      <p>{t('Delivers the selected messages again, in the order of the list.')}</p>
      <CountField max={max} />
      <Field
        label={t('Publish to topic')}
        hint={t('If empty, only this group gets them. Ordered gRPC consumers need a topic, whose groups all get them.')}
        name="topic"
      />
    </ActionForm>
  );
}

function DiscardForm({ group, selection, max }: Letters) {
  const run = async (values: FormValues): Promise<string> => {
    const { discarded } = await act('discardDeadLetters', { group, ...selection, max: values.number('max') });
    return t('Messages discarded: {count}', { count: formatNumber(discarded) });
  };
  return (
    <ActionForm submit={t('Discard')} isDangerous run={run}>
      <p>{t('Gives the selected messages up, in the order of the list. The group never gets them.')}</p>
      <CountField max={max} />
    </ActionForm>
  );
}
