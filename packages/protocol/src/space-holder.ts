/**
 * The arguments of the `mqadmin` command that gives up the messages of each kind of holder. `{cluster}` is that of
 * the broker.
 */
export const RELEASE_COMMANDS = {
  group: 'resetOffsetByTime -g {group} -t {topic} -s now',
  'lite-group': 'deleteSubGroup -c {cluster} -g {group}',
  topic: 'deleteTopic -c {cluster} -t {topic}',
  'dead-letters': 'deleteTopic -c {cluster} -t %DLQ%{group}',
  // Each replica keeps pending work by itself, so all of them need the key.
  pending: 'updateBrokerConfig -c {cluster} -k cleanFileForciblyEnable -v true',
} as const;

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
