import type { MessageQueue } from '@batonmq/admin';
import type { StuckReason } from '@batonmq/admin/internals';
import { Link } from 'wouter';
import { Notice } from '../../components/states';
import { formatDuration } from '../../format';
import { t, type Text } from '../../i18n';
import { links } from '../../links';

const TEXTS: Record<StuckReason['kind'], readonly [title: Text, advice: Text]> = {
  disabled: ['Consuming is disabled', 'The brokers reject this group’s requests. Edit the group to allow consuming.'],
  offline: ['No consumer is online', 'Messages wait until one starts, or until retention deletes them.'],
  subscriptionsDiffer: [
    'The members have different subscriptions',
    'Messages may be skipped or left unread. Give all members the same topics and filters.',
  ],
  notSubscribed: [
    'The group no longer subscribes to a topic with lag',
    'Subscribe to it again, or skip its backlog with an offset reset.',
  ],
  unowned: [
    'No member reads some queues',
    'Check that client IDs are unique, and that all members assign queues in the same way.',
  ],
  blocked: [
    'The consumer offset does not advance',
    'A handler hangs or keeps failing. These are the first unconsumed messages:',
  ],
};
const MAX_LISTED = 5;

const nameOf = ({ topic, brokerName, queueId }: MessageQueue): string => `${topic} / ${brokerName} / ${queueId}`;

/** Explains why a group is stuck. */
export function StuckNotice({ reason, atMs }: { reason: StuckReason; atMs: number }) {
  const [title, advice] = TEXTS[reason.kind];
  const items = itemsOf(reason, atMs);
  return (
    <Notice tone="warning" title={t(title)}>
      <p>{t(advice)}</p>
      {items.length > 0 && (
        <ul>
          {items.slice(0, MAX_LISTED).map((item, at) => (
            <li key={at}>{item}</li>
          ))}
          {items.length > MAX_LISTED && <li>{t('and {count} more', { count: items.length - MAX_LISTED })}</li>}
        </ul>
      )}
    </Notice>
  );
}

function itemsOf(reason: StuckReason, atMs: number) {
  if (reason.kind === 'notSubscribed') return reason.topics;
  if (reason.kind === 'unowned') return reason.queues.map(nameOf);
  if (reason.kind !== 'blocked') return [];
  return reason.queues.map((queue) => (
    <>
      <Link href={links.message(queue, queue.consumerOffset)}>{`${nameOf(queue)} @ ${queue.consumerOffset}`}</Link>{' '}
      {t('for at least {duration}', { duration: formatDuration(atMs - (queue.waitingSinceMs ?? atMs)) })}
    </>
  ));
}
