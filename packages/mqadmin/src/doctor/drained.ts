import { ClientError } from '@batonmq/admin';
import {
  DLQ_PREFIX,
  LMQ_PREFIX,
  RESERVE_TIME,
  TRANS_CHECK_MAX_TIME_TOPIC,
  isUnsupported,
  suggestedCommand,
  type Owed,
} from '@batonmq/admin/internals';
import { requiredText } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { counted } from '../output/counted';

/** Exits with 0 only if the master has answered, and its replica group would take nothing with it that is owed. */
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
    const obstacles = [...waitsOf(owed), ...lossesOf(owed, address, admin.nameServers.addresses)];
    const isEmpty = obstacles.length === 0;
    const verdict = `the replica group of ${address} is ${isEmpty ? 'drained' : 'not drained'}`;
    return {
      json: { address, isDrained: isEmpty, ...owed },
      lines: [...obstacles, ...remarksOf(owed), verdict],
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

/** What does not go away by waiting. Each line ends with the command that accepts the loss. */
function lossesOf(owed: Owed, address: string, nameServers: readonly string[]): string[] {
  const command = (...words: string[]): string => suggestedCommand(words, nameServers);
  const lost = (what: string, topic: string, group?: string): string => {
    const named = topic.startsWith(LMQ_PREFIX) ? LMQ_PREFIX : topic;
    const whose = group === undefined ? ['-t', named] : ['-t', named, '-g', group];
    return `will be lost: ${what}; to give them up: ${command('giveUpMessages', '-b', address, ...whose)}`;
  };
  const discarded = owed.discardedTransactions === 0 ? [] : [owed.discardedTransactions];
  return [
    ...owed.deadLetters.map(({ group, count }) =>
      lost(
        `${counted(count, 'dead letter')} of the group ${group}; deliver them with ${command('redriveDeadLetters', '-g', group)}, or save them with ${command('exportDeadLetters', '-g', group)}`,
        DLQ_PREFIX + group,
      ),
    ),
    ...discarded.map((count) =>
      lost(
        `${counted(count, 'discarded transaction')}; save them with ${command('exportMessages', '-t', TRANS_CHECK_MAX_TIME_TOPIC)}`,
        TRANS_CHECK_MAX_TIME_TOPIC,
      ),
    ),
    ...owed.unsubscribedBacklogs.map(({ group, topic, count }) =>
      lost(
        `${counted(count, 'message')} of the group ${group} in ${topic}, to which its online members do not subscribe; start one that does`,
        topic,
        group,
      ),
    ),
    ...owed.compactedTopics.map((topic) =>
      lost(
        `this replica group's values of the compacted topic ${topic}; send the current value of each key again, so that other replica groups store it`,
        topic,
      ),
    ),
    ...owed.topicsWithoutReaders.map((topic) =>
      lost(`the messages of ${topic}, which no consumer group has read; if it has consumers, start them`, topic),
    ),
    // Without the attribute, a topic has the broker's retention, for which no drain waits.
    ...owed.retainedTopics.map((topic) => {
      const shorten = command('updateTopic', '-b', address, '-t', topic, '-a', `-${RESERVE_TIME}`);
      return `will be lost: the messages that the ${RESERVE_TIME} of ${topic} still keeps; copy them with ${command('exportMessages', '-t', topic)}; then, or to give them up, shorten that time: ${shorten}`;
    }),
  ];
}

/** What this check does not wait for, or cannot see. */
function remarksOf({ unowedBacklogs, inventoryProblem, omitted }: Owed): string[] {
  const problems = inventoryProblem === undefined ? [] : [inventoryProblem];
  return [
    ...unowedBacklogs.map(
      ({ group, topic, count }) =>
        `not waited for: ${counted(count, 'message')} of the group ${group} in ${topic}, which are traces or for absent broadcasting members`,
    ),
    ...problems.map((problem) => `not checked: the consumers of replica groups that are entirely down (${problem})`),
    ...(omitted > 0 ? [`${omitted} more are not shown`] : []),
  ];
}
