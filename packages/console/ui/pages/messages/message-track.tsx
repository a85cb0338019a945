import type { MessageState, Whereabouts } from '@batonmq/admin';
import { RefreshCw } from 'lucide-react';
import { Link } from 'wouter';
import { useApi, type InputOf } from '../../api';
import { Badge, Card, type Tone } from '../../components/page';
import { Empty, Loaded } from '../../components/states';
import { Table } from '../../components/table';
import { formatNumber, formatTime } from '../../format';
import { t, type Text } from '../../i18n';
import { chineseReasons } from '../../i18n/chinese-reasons';
import { links } from '../../links';
import { language } from '../../preferences';

const STATES: Record<MessageState, readonly [Text, Tone]> = {
  'not-due': ['Not yet due', 'accent'],
  waiting: ['Waiting', 'accent'],
  consumed: ['Consumed', 'good'],
  passed: ['Offset passed', 'neutral'],
  filtered: ['Filtered out', 'neutral'],
  retried: ['Retried', 'warning'],
  'dead-lettered': ['Dead-lettered', 'bad'],
  cancelled: ['Cancelled', 'neutral'],
  unknown: ['Unknown', 'neutral'],
};

function reasonOf({ reason, explanation, attempt, dueMs }: Whereabouts): string {
  const parts = [
    language.value === 'en' ? explanation : chineseReasons[reason],
    attempt && t('Attempt {attempt}.', { attempt }),
    dueMs && t('Due at {time}.', { time: formatTime(dueMs) }),
  ];
  return parts.filter(Boolean).join(' ');
}

/** It does not poll, because each reading asks every online consumer of the topic. */
export function MessageTrack({ reference }: { reference: InputOf<'messageTrack'> }) {
  const query = useApi('messageTrack', reference, { everyMs: false });
  const { groups = [], groupCount = 0 } = query.data ?? {};
  const shown = { from: 1, to: groups.length, total: formatNumber(groupCount) };
  const refresh = (
    <button type="button" onClick={() => void query.refetch({ cancelRefetch: false })}>
      <RefreshCw />
      {t('Refresh')}
    </button>
  );
  return (
    <Card
      title={t('Where is it?')}
      note={groupCount > groups.length && t('{from}–{to} of {total}', shown)}
      actions={refresh}
    >
      <Loaded query={query}>
        {({ held }) => (
          <Table
            label={t('Where is it?')}
            rows={groups}
            rowKey={({ group }) => group}
            empty={<Empty title={t('No group consumes this topic')} hint={held && reasonOf(held)} />}
            columns={[
              {
                header: t('Consumer group'),
                cell: ({ group }) => <Link href={links.group(group)}>{group}</Link>,
                className: 'name',
              },
              { header: t('State'), cell: ({ state }) => <Badge tone={STATES[state][1]}>{t(STATES[state][0])}</Badge> },
              {
                header: t('Reason'),
                cell: (row) => (
                  <>
                    {reasonOf(row)} <span className="mono">{row.detail}</span>
                  </>
                ),
                className: 'prose',
              },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
