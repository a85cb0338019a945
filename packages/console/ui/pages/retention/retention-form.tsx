import type { ExpiryPreview } from '@batonmq/admin';
import { useState } from 'react';
import { act, useApi } from '../../api';
import { ActionForm } from '../../components/action';
import { Field } from '../../components/fields';
import { Loaded, Notice } from '../../components/states';
import { Table } from '../../components/table';
import { formatNumber } from '../../format';
import { t } from '../../i18n';

/** Previews what a retention deletes. If it deletes anything, the user must type the topic's name. */
export function RetentionForm({ name, presentHours }: { name: string; presentHours: number | undefined }) {
  const [text, setText] = useState(String(presentHours ?? ''));
  const [typed, setTyped] = useState('');
  const isValid = /^([1-9]\d{0,8})?$/.test(text);
  const change = { name, ...(text !== '' && { hours: Number(text) }) };
  const preview = useApi('retentionPreview', change, { enabled: isValid, everyMs: false });
  const isDangerous = isValid && (preview.data?.deletions.length ?? 0) > 0;
  const isPreviewed = isValid && preview.isSuccess && !preview.isFetching;
  const run = (): Promise<string> => act('setRetention', change).then(() => t('Saved {name}', { name }));
  return (
    <ActionForm
      submit={t('Save')}
      isDangerous={isDangerous}
      isDisabled={!isPreviewed || (isDangerous && typed !== name)}
      run={run}
    >
      {/* A number field would report a mistyped value as empty, which removes the retention. */}
      <Field
        label={t('Retention in hours')}
        hint={t('A whole number. Older messages are deleted, read or not. Leave it empty for the broker’s retention.')}
        inputMode="numeric"
        aria-invalid={!isValid}
        value={text}
        onChange={(event) => setText(event.target.value.trim())}
      />
      {isValid && <Loaded query={preview}>{({ deletions }) => <Preview deletions={deletions} />}</Loaded>}
      {isDangerous && (
        <Field
          label={t('Type {name} to confirm', { name })}
          value={typed}
          onChange={(event) => setTyped(event.target.value)}
        />
      )}
    </ActionForm>
  );
}

function Preview({ deletions }: { deletions: readonly ExpiryPreview[] }) {
  if (deletions.length === 0) return <p>{t('This deletes no message now.')}</p>;
  const countText = (count: number | undefined): string => (count === undefined ? t('Unknown') : formatNumber(count));
  return (
    <>
      <Table
        label={t('Preview')}
        isStacked
        rows={deletions}
        rowKey={({ brokerName }) => brokerName}
        empty={null}
        columns={[
          { header: t('Replica group'), cell: ({ brokerName }) => brokerName },
          { header: t('Messages to delete'), cell: ({ messages }) => countText(messages), className: 'number' },
          { header: t('Unread, at most'), cell: ({ unread }) => countText(unread), className: 'number' },
        ]}
      />
      <Notice tone="warning" title={t('These messages are deleted. This cannot be undone.')} />
    </>
  );
}
