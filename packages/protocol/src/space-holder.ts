import { LMQ_PREFIX } from '@batonmq/message';

const GIVE_UP_GROUP = 'giveUpMessages -b {brokerName} -t {topic} -g {group}';
const GIVE_UP_TOPIC = 'giveUpMessages -b {brokerName} -t {topic}';

/** The arguments of the `mqadmin` command that gives up the messages of each kind of holder. */
export const RELEASE_COMMANDS = {
  group: GIVE_UP_GROUP,
  'lite-group': GIVE_UP_GROUP,
  topic: GIVE_UP_TOPIC,
  'dead-letters': GIVE_UP_TOPIC,
  // It shows the retention, and the command that shortens it.
  retention: 'retention -t {topic}',
  pending: 'giveUpMessages -b {brokerName} --pending {workWord}',
} as const;

/** The values for a holder's command, except `brokerName`. LMQs are given up together. */
export function releaseValuesOf({ group, topic, work }: SpaceHolder): Record<'group' | 'topic' | 'workWord', string> {
  return { group, topic: topic.startsWith(LMQ_PREFIX) ? LMQ_PREFIX : topic, workWord: work.replaceAll(' ', '-') };
}

/** What keeps a broker from deleting its oldest log files, although its disk is filling. */
export interface SpaceHolder {
  /** `topic`: no group has read it yet. `pending`: messages that the broker has yet to deliver, or to deliver again. */
  readonly kind: keyof typeof RELEASE_COMMANDS;
  /** Each is empty unless the kind has it. */
  readonly group: string;
  readonly topic: string;
  /** For `pending`, such as `timer messages`. */
  readonly work: string;
}

/** The key of the broker's runtime info that has its encoded holder, while there is one. */
export const SPACE_HOLDER_KEY = 'diskSpaceHolder';

/**
 * A key of the runtime info for each holder whose owed messages were deleted for space: this, and the encoded holder.
 * Its value is the number of messages, a space, and the milliseconds since the last deletion.
 */
export const DELETED_OWED_PREFIX = 'deletedOwed_';

export const encodeSpaceHolder = ({ kind, group, topic, work }: SpaceHolder): string =>
  new URLSearchParams({ kind, group, topic, work }).toString();

/** Undefined if there is no text, or if a later release has added the kind. */
export function decodeSpaceHolder(text: string | undefined): SpaceHolder | undefined {
  const fields = new URLSearchParams(text);
  const field = (name: string): string => fields.get(name) ?? '';
  const kind = field('kind');
  if (!Object.hasOwn(RELEASE_COMMANDS, kind)) return undefined;
  return { kind: kind as SpaceHolder['kind'], group: field('group'), topic: field('topic'), work: field('work') };
}
