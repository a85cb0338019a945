import type { Admin } from '@batonmq/admin';
import { DLQ_PREFIX } from '@batonmq/message';
import * as v from 'valibot';
import { ConsoleError } from '../errors';
import { count, endpoint, name } from './endpoint';
import { rowOf, viewOf, type MessageRow } from './message-view';
import { pageInput, pageNames, pageOf } from './paging';

const MAX_LISTED = 100;
/** Keeps a request shorter than the timeouts of browsers and proxies. */
const MAX_REDRIVEN = 10_000;
const ofGroup = v.strictObject({ group: name });
/**
 * The redrives in progress, of all users. A second one would start at the same offset and deliver each message twice.
 */
const redrives = new Set<string>();

/** Includes the groups that have only slaves, because the progress of redrives is read from masters. */
async function unavailable({ views }: Admin): Promise<string[]> {
  const { brokers, unreachable } = await views.sources();
  return [...unreachable, ...brokers.filter(({ brokerId }) => brokerId !== 0).map(({ brokerName }) => brokerName)];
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

  /** The first ones that were not redriven, in the order in which they would be. */
  deadLetters: endpoint(ofGroup, async ({ admin }, { group }) => {
    const except = await unavailable(admin);
    const items: MessageRow[] = [];
    for await (const message of admin.previews.deadLetters.read(group, { except })) {
      if (items.push(rowOf(DLQ_PREFIX + group, message)) === MAX_LISTED) break;
    }
    const total = await admin.deadLetters.count(group, { except });
    return { items, total, unreachable: except, maxRedriven: MAX_REDRIVEN };
  }),
};

export const deadLetterActions = {
  redrive: endpoint(
    v.strictObject({
      group: name,
      max: v.pipe(count, v.minValue(1), v.maxValue(MAX_REDRIVEN)),
      topic: v.optional(name),
    }),
    async ({ admin }, { group, ...options }) => {
      const key = `${admin.nameServers.addresses.join()} ${group}`;
      if (redrives.has(key)) throw new ConsoleError('CONFLICT', `the dead letters of ${group} are being redriven`);
      redrives.add(key);
      return { redriven: await admin.deadLetters.redrive(group, options).finally(() => redrives.delete(key)) };
    },
  ),
};

/** One line of JSON for each dead letter that was not redriven, with its whole body. */
export const exportDeadLetters = endpoint(ofGroup, async ({ admin }, { group }) => linesOf(admin, group));

async function* linesOf({ deadLetters }: Admin, group: string): AsyncGenerator<string> {
  for await (const message of deadLetters.read(group)) {
    yield `${JSON.stringify(viewOf(DLQ_PREFIX + group, message, Infinity))}\n`;
  }
}
