import type { QueueReset } from '@batonmq/admin/internals';
import { useState } from 'react';
import { act, useApi } from '../../api';
import { ActionForm } from '../../components/action';
import { Field, Select } from '../../components/fields';
import { Empty, Loaded, Notice } from '../../components/states';
import { Table } from '../../components/table';
import { formatNumber, localTime } from '../../format';
import { t } from '../../i18n';

/** Previews the new offset of each queue; the reset can be confirmed only while that preview is shown. */
export function ResetForm({ group, topics, isLite }: { group: string; topics: readonly string[]; isLite: boolean }) {
  const [liteTopic, setLiteTopic] = useState('');
  const [topic, setTopic] = useState(topics[0] ?? '');
  const [target, setTarget] = useState('');
  const [time, setTime] = useState(() => localTime(Date.now() - 3_600_000));
  const to = target === 'end' ? ('end' as const) : target === 'start' ? 0 : Date.parse(time);
  const isValid = target !== '' && (to === 'end' || to >= 0);
  const input = { group, topic, to, ...(liteTopic === '' ? {} : { liteTopic }) };
  const preview = useApi('resetPreview', input, { enabled: isValid });
  const run = (): Promise<string> =>
    act('resetOffsets', input).then(() => t('The offsets of {name} were reset', { name: group }));
  return (
    <ActionForm submit={t('Reset offsets')} isDangerous isDisabled={!isValid || !preview.isSuccess} run={run}>
      <div className="fields">
        <Select label={t('Topic')} value={topic} onChange={(event) => setTopic(event.target.value)} options={topics} />
        <Select
          label={t('Reset to')}
          mustBeChosen
          value={target}
          onChange={(event) => setTarget(event.target.value)}
          options={[
            ['time', t('A point in time')],
            ['start', t('The oldest message')],
            ['end', t('The end (skip the backlog)')],
          ]}
        />
      </div>
      {isLite && (
        <Field
          label={t('Lite topic (empty: all)')}
          value={liteTopic}
          onChange={(event) => setLiteTopic(event.target.value.trim())}
        />
      )}
      {target === 'time' && (
        <Field
          label={t('Time')}
          type="datetime-local"
          step={1}
          required
          value={time}
          onChange={(event) => setTime(event.target.value)}
        />
      )}
      {isValid && <Loaded query={preview}>{({ queues }) => <Preview queues={queues} />}</Loaded>}
    </ActionForm>
  );
}

function Preview({ queues }: { queues: readonly QueueReset[] }) {
  // The group's filter may reject any of them.
  const upTo = (countOf: (queue: QueueReset) => number): string => {
    const count = queues.reduce((sum, queue) => sum + countOf(queue), 0);
    return count === 0 ? formatNumber(0) : t('up to {count}', { count: formatNumber(count) });
  };
  return (
    <>
      <Table
        label={t('Preview')}
        isStacked
        rows={queues}
        rowKey={({ brokerName, queueId }) => `${brokerName}/${queueId}`}
        empty={<Empty title={t('No offsets')} />}
        columns={[
          {
            header: t('Queue'),
            cell: ({ brokerName, queueId, liteTopicCount }) =>
              liteTopicCount === undefined ? `${brokerName} / ${queueId}` : brokerName,
          },
          {
            header: t('Consumer offset'),
            cell: ({ consumerOffset }) => formatNumber(consumerOffset),
            className: 'number',
          },
          { header: t('New offset'), cell: ({ resetOffset }) => formatNumber(resetOffset), className: 'number' },
          {
            header: t('New lag'),
            cell: (one) => formatNumber(one.brokerOffset - one.resetOffset),
            className: 'number',
          },
        ]}
      />
      <Notice
        tone="warning"
        title={t('Messages delivered again: {again}. Messages skipped: {skipped}.', {
          again: upTo(({ replayed, refetched }) => replayed + refetched),
          skipped: upTo(({ skipped }) => skipped),
        })}
      />
    </>
  );
}
