import { ClientError, type Admin, type DeadLetter, type DeadLetterSelection } from '@batonmq/admin';
import { clustersThatMayHave, UnmatchedIds, messageJson } from '@batonmq/admin/internals';
import { integer, list, requiredText, text, time, type Flag, type ValuesOf } from '../cli/flags';
import { bodyText } from '../output/message';
import { streamed, timeText, type StreamedView } from '../output/view';

const idList = list('-i, --msgId <ids>', 'only those with these message ids');
/** An empty list must not mean all letters. */
const ids: Flag<string[] | undefined> = {
  ...idList,
  read: (value) => (value === undefined ? value : idList.read(value)),
};

/** The options of all commands for dead letters. A letter must meet every condition that is given. */
export const selectionFlags = {
  group: requiredText('-g, --groupName <name>', 'consumer group'),
  ids,
  key: text('-k, --key <key>', 'only those with this key or order key'),
  reason: text('-r, --reason <text>', 'only those whose reason contains this text'),
  beginMs: time('-b, --beginTimestamp <time>', 'only those that failed since'),
  endMs: time('-e, --endTimestamp <time>', 'only those that failed until'),
  max: integer('-m, --max <count>', 'only the first so many of them (default: all)'),
};

export type Selected = ValuesOf<typeof selectionFlags>;

export const selectionOf = ({ ids: wanted, key, reason, beginMs, endMs }: Selected): DeadLetterSelection => ({
  ids: wanted,
  key,
  reason,
  beginMs,
  endMs,
});

/** The selected letters. @throws ClientError NOT_FOUND if there is none, and no such group either */
export async function* readMatching(admin: Admin, options: Selected): AsyncGenerator<DeadLetter> {
  const { group, max = Infinity } = options;
  if (max < 1) throw new ClientError('BAD_OPTION', `--max: expected 1 or more, found ${max}`);
  let count = 0;
  for await (const letter of admin.deadLetters.read(group, selectionOf(options))) {
    yield letter;
    count++;
    if (count === max) return;
  }
  if (count === 0) await requireGroup(admin, group);
}

/** Like {@link readMatching}, but fails at the end for an id that no letter has. */
export async function* readSelected(admin: Admin, options: Selected): AsyncGenerator<DeadLetter> {
  const unmatched = new UnmatchedIds(options.ids);
  let count = 0;
  for await (const letter of readMatching(admin, options)) {
    unmatched.found(letter);
    count++;
    yield letter;
  }
  if (count !== options.max) requireMatched(options.group, unmatched);
}

/** A script would take the letter for handled, and it would expire. @throws ClientError NOT_FOUND */
export function requireMatched(group: string, { left }: UnmatchedIds): void {
  if (left.length === 0) return;
  throw new ClientError('NOT_FOUND', `no selected dead letter of ${group} has the id ${left.join(', ')}`, {
    hint: 'use the ids that listDeadLetters shows',
  });
}

/** The letters of a deleted group can outlive it. @throws ClientError NOT_FOUND */
export async function requireGroup(admin: Admin, group: string): Promise<void> {
  if ((await admin.deadLetters.count(group)) > 0 || (await admin.groups.exists(group))) return;
  throw new ClientError('NOT_FOUND', `no master has the group ${group}`);
}

/** The clusters that may have dead letters of a group. */
export const clustersOfGroup = (admin: Admin, group: string): Promise<string[]> =>
  clustersThatMayHave(admin, `%DLQ%${group}`);

/** A line for each letter. @param prefix precedes each line of the text */
export const lettersView = (letters: AsyncIterable<DeadLetter>, withBody: boolean, prefix = ''): StreamedView =>
  streamed(
    letters,
    (letter) => messageJson(letter, withBody),
    ({ messageId, deadSinceMs, topic, keys, failureReason, body }) => {
      const line = `${prefix}MSGID: ${messageId} FAILED: ${timeText(deadSinceMs)} TOPIC: ${topic} KEYS: ${keys.join(' ')} REASON: ${failureReason ?? '-'}`;
      return withBody ? { prefix: `${line} BODY: `, body: bodyText(body) } : line;
    },
  );
