import type { Retention } from '@batonmq/admin';
import { useApi } from '../../api';
import { Card, Values } from '../../components/page';
import { Empty, Loaded } from '../../components/states';
import { Table } from '../../components/table';
import { formatBytes, formatNumber, formatTime } from '../../format';
import { t } from '../../i18n';
import { brokerRetentionText, keepingText, topicRetentionText } from './retention-text';

/** A broker examines all its queues for it. */
const EVERY_MS = 60_000;
const LARGEST_TOPICS = 10;

export function DiskUsage({ address }: { address: string }) {
  const query = useApi('brokerRetention', { address }, { everyMs: EVERY_MS });
  const { topics = [], omitted = 0 } = query.data?.retention ?? {};
  const shown = { from: 1, to: LARGEST_TOPICS, total: formatNumber(topics.length + omitted) };
  return (
    <Card title={t('What fills the disk')} note={topics.length > LARGEST_TOPICS && t('{from}–{to} of {total}', shown)}>
      <Loaded query={query}>
        {({ retention, usualHours }) =>
          retention === undefined ? (
            <Empty title={t('RocketMQ and earlier releases do not report this')} />
          ) : (
            <Usage retention={retention} usualHours={usualHours} />
          )
        }
      </Loaded>
    </Card>
  );
}

function Usage({ retention, usualHours }: { retention: Retention; usualHours: number }) {
  return (
    <>
      <Values
        kind="facts"
        values={[
          [t('Commit log'), formatBytes(retention.logBytes)],
          [t('Kept files'), `${formatBytes(retention.keptBytes)} · ${keepingText(retention)}`],
          [t('Broker’s retention'), brokerRetentionText(retention, usualHours)],
        ]}
      />
      <Table
        label={t('Largest topics')}
        rows={retention.topics.slice(0, LARGEST_TOPICS)}
        rowKey={({ topic }) => topic}
        empty={<Empty title={t('No topic has messages')} />}
        columns={[
          { header: t('Topic'), className: 'name', cell: ({ topic }) => topic },
          { header: t('Retention'), cell: ({ reserveHours }) => topicRetentionText(retention, reserveHours) },
          { header: t('Oldest message'), isSecondary: true, cell: ({ oldestMs }) => formatTime(oldestMs) },
          { header: t('In the log, estimated'), cell: ({ logBytes }) => formatBytes(logBytes), className: 'number' },
          { header: t('In kept files'), cell: ({ keptBytes }) => formatBytes(keptBytes), className: 'number' },
        ]}
      />
    </>
  );
}
