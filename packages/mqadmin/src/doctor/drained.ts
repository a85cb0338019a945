import { ClientError } from '@batonmq/admin';
import { isUnsupported, type Owed } from '@batonmq/admin/internals';
import { shellQuoted } from '@batonmq/host/internals';
import { requiredText } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { counted } from '../output/counted';

/** Exits with 0 only if the master has answered, and its replica group owes nothing to a consumer. */
export const isDrained = subcommand({
  flags: { address: requiredText('-b, --brokerAddr <address>', 'the master of the replica group, host:port') },
  async run({ admin }, { address }) {
    const owed = await admin.owedMessagesOf(address).catch((cause: unknown) => {
      if (!isUnsupported(cause)) throw cause;
      throw new ClientError('REQUEST_FAILED', `${address} is not a BatonMQ broker, and cannot tell what it owes`, {
        hint: 'make a BatonMQ replica master, or use brokerConsumeStats, which omits delayed and lite messages',
        cause,
      });
    });
    const waits = waitsOf(owed);
    const isEmpty = waits.length === 0;
    const verdict = `the replica group of ${address} is ${isEmpty ? 'drained' : 'not drained'}`;
    return {
      json: { address, isDrained: isEmpty, ...owed },
      lines: [...waits, ...remarksOf(owed), verdict],
      failed: !isEmpty,
    };
  },
});

const waitsOf = ({ backlogs, pending }: Owed): string[] => [
  ...backlogs.map(
    ({ group, topic, count }) => `waiting for: ${counted(count, 'message')} of the group ${group} in ${topic}`,
  ),
  ...pending.map((what) => `waiting for: ${what}`),
];

/** What the replica group takes with it even when it is drained, and what this check cannot see. */
function remarksOf(owed: Owed): string[] {
  const { deadLetters, unsubscribedBacklogs, compactedTopics, topicsWithoutReaders, broadcastingGroups, omitted } =
    owed;
  const online = broadcastingGroups.length === 0 ? '' : ` (online: ${broadcastingGroups.join(', ')})`;
  const problems = owed.inventoryProblem === undefined ? [] : [owed.inventoryProblem];
  const discarded = owed.discardedTransactions === 0 ? [] : [owed.discardedTransactions];
  return [
    ...deadLetters.map(
      ({ group, count }) =>
        `will be lost: ${counted(count, 'dead letter')} of the group ${group}; deliver them with mqadmin redriveDeadLetters -g ${shellQuoted(group)}, or save them with mqadmin exportDeadLetters -g ${shellQuoted(group)}`,
    ),
    ...discarded.map(
      (count) =>
        `will be lost: ${counted(count, 'discarded transaction')}; save them with mqadmin exportMessages -t TRANS_CHECK_MAX_TIME_TOPIC`,
    ),
    ...unsubscribedBacklogs.map(
      ({ group, topic, count }) =>
        `will be lost: ${counted(count, 'message')} of the group ${group} in ${topic}, to which its online members do not subscribe; start one that does`,
    ),
    ...compactedTopics.map(
      (topic) =>
        `will be lost: this replica group's values of the compacted topic ${topic}; send the current value of each key again, so that other replica groups store it`,
    ),
    ...topicsWithoutReaders.map(
      (topic) =>
        `will be lost: the messages of ${topic}, in which no consumer group has an offset; if it has consumers, start them`,
    ),
    ...problems.map((problem) => `not checked: the consumers of replica groups that are entirely down (${problem})`),
    `not checked: broadcasting consumers, which keep their own offsets${online}`,
    ...(omitted > 0 ? [`${omitted} more are not shown`] : []),
  ];
}
