import type { Admin, DeadLetter, DeadLetterSelection, HandlingOptions } from '@batonmq/admin';
import { identityOf, unreadGroups, formatMessageLine, hasCondition } from '@batonmq/admin/internals';
import { codeOf, textOf } from '@batonmq/host';
import { DLQ_PREFIX } from '@batonmq/message';
import * as v from 'valibot';
import { refusal } from '../refusals';
import type { Workspace } from '../workspace/workspace';
import { checkPeriod, routeOf, count, endpoint, name, pasted, text } from './endpoint';
import { rowOf, type MessageRow } from './message-view';
import { pageInput, pageNames, pageOf } from './paging';

const MAX_LISTED = 100;
const selected = {
  group: name,
  id: v.optional(pasted),
  key: v.optional(pasted),
  reason: v.optional(text),
  beginMs: v.optional(count),
  endMs: v.optional(count),
};
const ofSelected = v.strictObject(selected);
/** An action names the letters that the user has seen, so that it can touch no other, even if it is repeated. */
const handled = {
  group: name,
  letters: v.pipe(
    v.array(v.strictObject({ messageId: v.pipe(v.string(), v.maxLength(32_767)), deadSinceMs: count })),
    v.minLength(1),
    v.maxLength(MAX_LISTED),
  ),
};
type Handled = v.InferOutput<v.StrictObjectSchema<typeof handled, undefined>>;
/** The groups that are being worked on, for all users. A second request would wait for longer than its browser. */
const busyGroups = new Set<string>();

const selectionOf = ({ id, key, reason, beginMs, endMs }: v.InferOutput<typeof ofSelected>): DeadLetterSelection => ({
  ids: id === undefined ? undefined : [id],
  key,
  reason,
  beginMs,
  endMs,
});

async function exclusively(admin: Admin, group: string, work: () => Promise<number>): Promise<number> {
  const key = `${admin.nameServers.addresses.join()} ${group}`;
  if (busyGroups.has(key)) {
    throw refusal('letters-busy', { name: group });
  }
  busyGroups.add(key);
  return work().finally(() => busyGroups.delete(key));
}

/** Includes the groups that have only slaves, because the progress of redrives is read from masters. */
async function unavailable({ views }: Admin): Promise<string[]> {
  const { brokers, unreachable } = await views.sources();
  return [...unreachable, ...brokers.filter(({ brokerId }) => brokerId !== 0).map(({ brokerName }) => brokerName)];
}

/** A mistyped name must not look like a group without dead letters. Its letters can outlive a group. */
async function checkIsKnown({ admin }: Workspace, group: string): Promise<void> {
  const isKnown =
    (await admin.groups.exists(group)) || (await admin.topics.configsOf(DLQ_PREFIX + group, {})).length > 0;
  if (!isKnown) throw refusal('no-group', { name: group });
}

export const deadLetterQueries = {
  /** The consumer groups that have a dead-letter topic. */
  deadLetterGroups: endpoint(v.strictObject(pageInput), async ({ topics }, wanted) => {
    const { items, unreachable } = await topics.get();
    const groups = items.flatMap(({ name, kind }) =>
      kind === 'deadLetter' ? { name: name.slice(DLQ_PREFIX.length) } : [],
    );
    return pageOf({ items: groups, unreachable }, { ...wanted, sort: 'name' });
  }),

  deadLetterCounts: endpoint(pageNames, async ({ admin }, { names }) => {
    const except = await unavailable(admin);
    const counted = names.map(async (name) => ({ name, count: await admin.deadLetters.count(name, { except }) }));
    return { items: await Promise.all(counted), unreachable: except };
  }),

  /** The first selected ones, in the order in which they would be redriven, each with the time at which it failed. */
  deadLetters: endpoint(ofSelected, async (workspace, input, signal) => {
    const { admin } = workspace;
    const { group } = input;
    checkPeriod(input);
    const selection = selectionOf(input);
    const isSelective = hasCondition(selection);
    const except = await unavailable(admin);
    const items: MessageRow[] = [];
    let found = 0;
    for await (const letter of admin.previews.deadLetters.read(group, { ...selection, except })) {
      if (found < MAX_LISTED) items.push({ ...rowOf(DLQ_PREFIX + group, letter), storeTimestamp: letter.deadSinceMs });
      found++;
      if (isSelective ? signal?.aborted === true : found === MAX_LISTED) break;
    }
    if (found === 0 && except.length === 0) await checkIsKnown(workspace, group);
    const total = isSelective ? found : await admin.deadLetters.count(group, { except });
    return { items, total, unreachable: except };
  }),
};

function explainNoReceiver(error: unknown): never {
  const isRefused = codeOf(error) === 'BAD_OPTION' && /^no (push|gRPC) consumer/.test(textOf(error));
  throw isRefused ? refusal('no-receiver', { problem: textOf(error) }, error) : error;
}

/** @throws ConsoleError NOT_FOUND, after the others are handled, if a letter is no longer waiting */
async function handle(
  admin: Admin,
  { group, letters }: Handled,
  work: (options: HandlingOptions) => Promise<number>,
): Promise<number> {
  const left = new Map(letters.map((letter) => [identityOf(letter), letter.messageId]));
  const onProgress = (_: number, step: readonly DeadLetter[]): void => {
    for (const letter of step) left.delete(identityOf(letter));
  };
  const done = await exclusively(admin, group, () => work({ letters, max: letters.length, onProgress }));
  if (left.size > 0) throw refusal('letters-gone', { count: done, ids: [...left.values()].join(', ') });
  return done;
}

export const deadLetterActions = {
  redrive: endpoint(v.strictObject({ ...handled, topic: v.optional(name) }), async (workspace, input) => {
    const { admin } = workspace;
    const { group, topic } = input;
    if (topic !== undefined) await routeOf(workspace, topic);
    const redriving = handle(admin, input, (options) => admin.deadLetters.redrive(group, { ...options, topic }));
    return { redriven: await redriving.catch(explainNoReceiver) };
  }),

  discardDeadLetters: endpoint(v.strictObject(handled), async ({ admin }, input) => ({
    discarded: await handle(admin, input, (options) => admin.deadLetters.discard(input.group, options)),
  })),
};

/** One line of JSON for each selected dead letter, with its whole body. `mqadmin importMessages` reads them. */
export const exportDeadLetters = endpoint(ofSelected, async ({ admin }, input) => {
  // A download cannot say that it is incomplete.
  const { missed, problem } = await unreadGroups(admin, DLQ_PREFIX + input.group);
  if (missed.length > 0) throw refusal('no-response', { names: missed.join(', ') });
  if (problem !== undefined) throw refusal('unknown-groups', { problem });

  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  return {
    fileName: `dead-letters-${input.group.replace(/[^\w-]/g, '_')}-${time}.ndjson`,
    lines: linesOf(admin, input.group, selectionOf(input)),
  };
});

async function* linesOf({ deadLetters }: Admin, group: string, selection: DeadLetterSelection): AsyncGenerator<string> {
  for await (const letter of deadLetters.read(group, selection)) yield `${formatMessageLine(letter)}\n`;
}
