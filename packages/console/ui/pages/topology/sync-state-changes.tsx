import type { SyncStateChange } from '@batonmq/admin/internals';
import { Link } from 'wouter';
import { Badge, type Tone } from '../../components/page';
import { Empty } from '../../components/states';
import { Table } from '../../components/table';
import { formatTime } from '../../format';
import { t, type Text } from '../../i18n';
import { links } from '../../links';
import { replicaIds } from './replica-ids';

const CAUSES: Partial<Record<string, readonly [Tone, Text]>> = {
  'caught-up': ['good', 'Caught up'],
  behind: ['warning', 'Fell behind'],
  stopped: ['accent', 'Graceful stop'],
  disconnected: ['bad', 'Crash'],
  unresponsive: ['bad', 'Not responding'],
  'disk-failed': ['bad', 'Disk failure'],
  'power-loss': ['bad', 'Power loss'],
  lost: ['bad', 'Down'],
  removed: ['neutral', 'Removed by an operator'],
};

function Cause({ cause }: { cause: string }) {
  const [tone = 'neutral', label] = CAUSES[cause] ?? [];
  return <Badge tone={tone}>{label ? t(label) : cause}</Badge>;
}

export function SyncStateChanges({ changes }: { changes: readonly SyncStateChange[] }) {
  return (
    <Table
      label={t('SyncStateSet changes')}
      rows={changes}
      rowKey={({ timeMs, brokerName, brokerId, cause }) => `${timeMs} ${brokerName} ${brokerId} ${cause}`}
      isStacked
      empty={<Empty title={t('No changes yet')} />}
      columns={[
        { header: t('Time'), cell: ({ timeMs }) => formatTime(timeMs) },
        { header: t('Replica group'), cell: ({ brokerName }) => brokerName },
        {
          header: t('Change'),
          cell: ({ brokerId: id, cause }) =>
            t(cause === 'caught-up' ? 'Replica {id} joined' : 'Replica {id} left', { id }),
        },
        { header: t('Cause'), cell: ({ cause }) => <Cause cause={cause} /> },
        {
          header: t('Address'),
          cell: ({ address }) => <Link href={links.broker(address)}>{address}</Link>,
          className: 'mono',
        },
        { header: 'SyncStateSet', cell: ({ syncStateSet }) => replicaIds(syncStateSet) },
      ]}
    />
  );
}
