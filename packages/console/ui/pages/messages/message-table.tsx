import type { ReactNode } from 'react';
import { Link } from 'wouter';
import type { OutputOf } from '../../api';
import { Badge } from '../../components/page';
import { Table, type Column } from '../../components/table';
import { formatBytes, formatList, formatTime } from '../../format';
import { t } from '../../i18n';
import { links } from '../../links';

export type MessageRow = OutputOf<'messages'>['items'][number];

export const positionOf = ({ brokerName, queueId, queueOffset }: MessageRow): string =>
  `${brokerName} / ${queueId} @ ${queueOffset}`;

export function MessageTable({
  rows,
  empty,
  extra = [],
  actions = [],
  rowKey = (row) => (row.isHeld ? row.messageId : positionOf(row)),
}: {
  rows: readonly MessageRow[];
  empty: ReactNode;
  extra?: Column<MessageRow>[];
  actions?: Column<MessageRow>[];
  rowKey?: (row: MessageRow) => string;
}) {
  return (
    <Table
      label={t('Messages')}
      rows={rows}
      rowKey={rowKey}
      empty={empty}
      isStacked
      columns={[
        {
          header: t('Position'),
          cell: (row) =>
            row.isHeld ? (
              <Link href={links.messageById(row.topic, row.messageId)}>{t('Not in the topic')}</Link>
            ) : (
              <Link href={links.message(row, row.queueOffset, row.messageId)}>{positionOf(row)}</Link>
            ),
        },
        { header: t('Stored'), sort: 'storeTimestamp', cell: ({ storeTimestamp }) => formatTime(storeTimestamp) },
        { header: t('Tag'), cell: ({ tags }) => (tags ? <Badge>{tags}</Badge> : '–') },
        { header: t('Keys'), cell: ({ keys }) => <span className="clipped">{formatList(keys)}</span> },
        ...extra,
        {
          header: t('Body'),
          cell: ({ body, encoding }) => (encoding === 'utf8' ? body : <Badge>{t('Binary')}</Badge>),
          className: 'wide mono',
        },
        {
          header: t('Size'),
          sort: 'bytes',
          cell: ({ bytes }) => (bytes === undefined ? '–' : formatBytes(bytes)),
          className: 'number',
        },
        ...actions,
      ]}
    />
  );
}
