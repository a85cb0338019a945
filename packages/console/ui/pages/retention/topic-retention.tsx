import type { GroupRetention, Retention } from '@batonmq/admin';
import { useApi } from '../../api';
import { Card } from '../../components/page';
import { Empty, Loaded } from '../../components/states';
import { Table } from '../../components/table';
import { formatBytes, formatTime } from '../../format';
import { t } from '../../i18n';
import { brokerRetentionText, keepingText, topicRetentionText } from './retention-text';

/** A broker examines every queue of the topic for it. */
const EVERY_MS = 30_000;

const cellOf =
  (textOf: (retention: Retention, topic: Retention['topics'][number] | undefined) => string) =>
  ({ retention }: GroupRetention): string =>
    retention === undefined ? t('Unknown') : textOf(retention, retention.topics[0]);

/** Needs the permission Get on the cluster. */
export function TopicRetention({ name }: { name: string }) {
  return (
    <Card title={t('Retention')}>
      <Loaded query={useApi('topicRetention', { name }, { everyMs: EVERY_MS })}>
        {({ groups, usualHours }) => (
          <Table
            label={t('Retention')}
            rows={groups}
            rowKey={({ brokerName }) => brokerName}
            empty={<Empty title={t('No broker responds')} />}
            columns={[
              { header: t('Replica group'), cell: ({ brokerName }) => brokerName },
              { header: t('Retention'), cell: cellOf((all, topic) => topicRetentionText(all, topic?.reserveHours)) },
              { header: t('Broker’s retention'), cell: cellOf((all) => brokerRetentionText(all, usualHours)) },
              { header: t('Kept files'), isSecondary: true, cell: cellOf(keepingText) },
              { header: t('Oldest message'), cell: cellOf((_, topic) => formatTime(topic?.oldestMs)) },
              {
                header: t('Size, estimated'),
                cell: cellOf((_, topic) => formatBytes(topic && topic.logBytes + topic.keptBytes)),
                className: 'number',
              },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
