import type { Admin, DeadLetterSelection } from '@batonmq/admin';
import { formatMessageLine, hasCondition } from '@batonmq/admin/internals';
import { codeOf, textOf } from '@batonmq/host';
import { DLQ_PREFIX } from '@batonmq/message';
import * as v from 'valibot';
import { refusal } from '../refusals';
import type { Workspace } from '../workspace/workspace';
import { count, endpoint, name, pasted, text } from './endpoint';
import { rowOf, type MessageRow } from './message-view';
import { pageInput, pageNames, pageOf } from './paging';

const MAX_LISTED = 100;
/** Keeps a request shorter than the timeouts of browsers and proxies. */
const MAX_HANDLED = 10_000;
const selected = {
  group: name,
  id: v.optional(pasted),
  key: v.optional(pasted),
  reason: v.optional(text),
  beginMs: v.optional(count),
  endMs: v.optional(count),
};
const ofSelected = v.strictObject(selected);
const handled = { ...selected, max: v.pipe(count, v.minValue(1), v.maxValue(MAX_HANDLED)) };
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
    return { items, total, unreachable: except, maxHandled: MAX_HANDLED };
  }),
};

function explainNoReceiver(error: unknown): never {
  const isRefused = codeOf(error) === 'BAD_OPTION' && /^no (push|gRPC) consumer/.test(textOf(error));
  throw isRefused ? refusal('no-receiver', { problem: textOf(error) }, error) : error;
}

export const deadLetterActions = {
  redrive: endpoint(v.strictObject({ ...handled, topic: v.optional(name) }), async ({ admin }, input) => {
    const { group, max, topic } = input;
    const redrive = (): Promise<number> => admin.deadLetters.redrive(group, { ...selectionOf(input), max, topic });
    return { redriven: await exclusively(admin, group, redrive).catch(explainNoReceiver) };
  }),

  discardDeadLetters: endpoint(v.strictObject(handled), async ({ admin }, input) => {
    const { group, max } = input;
    const discard = (): Promise<number> => admin.deadLetters.discard(group, { ...selectionOf(input), max, all: true });
    return { discarded: await exclusively(admin, group, discard) };
  }),
};

/** One line of JSON for each selected dead letter, with its whole body. `mqadmin importMessages` reads them. */
export const exportDeadLetters = endpoint(ofSelected, async ({ admin }, input) => {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  return {
    fileName: `dead-letters-${input.group.replace(/[^\w-]/g, '_')}-${time}.ndjson`,
    lines: linesOf(admin, input.group, selectionOf(input)),
  };
});

async function* linesOf({ deadLetters }: Admin, group: string, selection: DeadLetterSelection): AsyncGenerator<string> {
  for await (const letter of deadLetters.read(group, selection)) yield `${formatMessageLine(letter)}\n`;
}
