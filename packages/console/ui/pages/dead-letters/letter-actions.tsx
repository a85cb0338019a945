import { RotateCcw, Trash2 } from 'lucide-react';
import { useState } from 'react';
import { act } from '../../api';
import { Action, ActionForm } from '../../components/action';
import { Field, type FormValues } from '../../components/fields';
import { formatNumber } from '../../format';
import { t } from '../../i18n';
import type { MessageRow } from '../messages/message-table';

interface Letters {
  readonly group: string;
  /** As the list of dead letters has them, with the time at which each has failed. */
  readonly rows: readonly MessageRow[];
}

/** The buttons for all letters of a list. */
export function ListActions({ group, rows }: Letters) {
  return (
    <>
      <Action
        label={t('Discard')}
        title={t('Discard the dead letters of {name}', { name: group })}
        icon={Trash2}
        look="danger"
      >
        <DiscardForm group={group} rows={rows} />
      </Action>
      <Action
        label={t('Redrive')}
        title={t('Redrive the dead letters of {name}', { name: group })}
        icon={RotateCcw}
        look="primary"
      >
        <RedriveForm group={group} rows={rows} />
      </Action>
    </>
  );
}

/** The buttons for one letter. */
export function LetterActions({ group, row, look }: { group: string; row: MessageRow; look?: 'icon' }) {
  const id = row.messageId;
  return (
    <>
      <Action label={t('Redrive')} title={t('Redrive the letter {id}', { id })} icon={RotateCcw} look={look}>
        <RedriveForm group={group} rows={[row]} />
      </Action>
      <Action label={t('Discard')} title={t('Discard the letter {id}', { id })} icon={Trash2} look={look}>
        <DiscardForm group={group} rows={[row]} />
      </Action>
    </>
  );
}

/** The letters that were listed when the dialog opened. The list behind it goes on changing. */
function useSeen(rows: readonly MessageRow[]): { messageId: string; deadSinceMs: number }[] {
  const [seen] = useState(rows);
  return seen.map(({ messageId, storeTimestamp }) => ({ messageId, deadSinceMs: storeTimestamp }));
}

function RedriveForm({ group, rows }: Letters) {
  const letters = useSeen(rows);
  const run = async (values: FormValues): Promise<string> => {
    const { redriven } = await act('redrive', { group, letters, topic: values.optional('topic') });
    return t('Messages redriven: {count}', { count: formatNumber(redriven) });
  };
  return (
    <ActionForm submit={t('Redrive')} run={run}>
      <p>{t('Delivers the listed messages again: {count}.', { count: letters.length })}</p>
      <Field
        label={t('Publish to topic')}
        hint={t('If empty, only this group gets them. Ordered gRPC consumers need a topic, whose groups all get them.')}
        name="topic"
      />
    </ActionForm>
  );
}

function DiscardForm({ group, rows }: Letters) {
  const letters = useSeen(rows);
  const run = async (): Promise<string> => {
    const { discarded } = await act('discardDeadLetters', { group, letters });
    return t('Messages discarded: {count}', { count: formatNumber(discarded) });
  };
  return (
    <ActionForm submit={t('Discard')} isDangerous run={run}>
      <p>{t('Gives the listed messages up: {count}. The group never gets them.', { count: letters.length })}</p>
    </ActionForm>
  );
}
