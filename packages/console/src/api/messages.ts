import type { Admin, Delivery } from '@batonmq/admin';
import type { PartialList } from '@batonmq/admin/internals';
import { codeOf } from '@batonmq/host';
import * as v from 'valibot';
import { refusal } from '../refusals';
import { checkPeriod, routeOf, count, endpoint, name, pasted, text } from './endpoint';
import { rowOf, viewOf } from './message-view';

const WRITE = 2;
const MAX_MESSAGES = 50;
const MAX_SHOWN_BYTES = 256 * 1024;

const position = { topic: name, brokerName: text, queueId: count, offset: count };
const searchInput = v.variant('by', [
  v.strictObject({ by: v.literal('newest'), topic: name }),
  v.strictObject({ by: v.picklist(['id', 'key', 'tag']), topic: name, value: pasted }),
  v.strictObject({ by: v.literal('time'), topic: name, beginMs: count, endMs: count }),
  v.strictObject({ by: v.literal('offset'), ...position }),
]);

async function find(
  { search }: Admin['previews'],
  input: v.InferOutput<typeof searchInput>,
): Promise<PartialList<Delivery>> {
  const { topic } = input;
  switch (input.by) {
    case 'newest':
      return search.newest(topic, MAX_MESSAGES);
    case 'id':
      return search.byId(topic, input.value);
    case 'key':
      return search.byKey(topic, input.value, MAX_MESSAGES);
    case 'tag':
      return search.byTag(topic, input.value, MAX_MESSAGES);
    case 'time':
      checkPeriod(input);
      return search.byTime(topic, input.beginMs, input.endMs, MAX_MESSAGES);
    case 'offset': {
      const queue = { topic, brokerName: input.brokerName, queueId: input.queueId };
      return { items: await search.byOffset(queue, input.offset, MAX_MESSAGES), unreachable: [] };
    }
  }
}

/** A message that has not entered its topic has no position there. */
const reference = v.union([
  v.strictObject({ ...position, id: v.optional(text) }),
  v.strictObject({ topic: name, id: text }),
]);

type Search = Admin['search'];

async function messageAt({ search }: { search: Search }, input: v.InferOutput<typeof reference>): Promise<Delivery> {
  if (!('offset' in input)) return withId(search, input.topic, input.id, () => true);
  const { offset, id, ...queue } = input;
  try {
    const [message] = await search.byOffset(queue, offset, 1);
    if (message?.queueOffset === offset) return message;
    throw refusal('no-offset', { ...queue, offset });
  } catch (error) {
    if (id === undefined) throw error;
    // The index needs no Sub, and also has the messages of queues that were removed.
    const isThere = ({ brokerName, queueId, queueOffset }: Delivery): boolean =>
      brokerName === queue.brokerName && queueId === queue.queueId && queueOffset === offset;
    return withId(search, queue.topic, id, isThere).catch(() => Promise.reject(error));
  }
}

async function withId(search: Search, topic: string, id: string, isIt: (one: Delivery) => boolean): Promise<Delivery> {
  const { items, unreachable } = await search.byId(topic, id);
  const message = items.find(isIt);
  if (message !== undefined) return message;
  throw unreachable.length > 0
    ? refusal('no-response', { names: unreachable.join(', ') })
    : refusal('no-message', { topic, id });
}

export const messageQueries = {
  messages: endpoint(searchInput, async ({ admin }, input) => {
    const { items, unreachable } = await find(admin.previews, input);
    return { items: items.map((one) => rowOf(input.topic, one)), unreachable, limit: MAX_MESSAGES };
  }),

  /** One step of a scan. Pass `next` as `cursor` to continue; the server keeps nothing in between. */
  scan: endpoint(
    v.strictObject({
      topic: name,
      beginMs: count,
      endMs: count,
      tag: v.optional(pasted),
      key: v.optional(pasted),
      body: v.optional(text),
      max: v.pipe(count, v.minValue(1), v.maxValue(MAX_MESSAGES)),
      cursor: v.optional(v.strictObject({ brokerName: text, queueId: count, offset: v.optional(count) })),
    }),
    async ({ admin }, { topic, max, cursor, ...filter }, signal) => {
      checkPeriod(filter);
      const { search } = filter.body === undefined ? admin.previews : admin;
      const step = await search.scan(topic, filter, { max, cursor, signal });
      return { ...step, items: step.items.map((one) => rowOf(topic, one)) };
    },
  ),

  /** Pass `next` as `since` to get only what is new. */
  tail: endpoint(
    v.strictObject({ topic: name, since: v.optional(v.record(text, count)) }),
    async ({ admin }, { topic, since }) => {
      const found = await admin.previews.search.newest(topic, MAX_MESSAGES, since);
      return { ...found, items: found.items.map((one) => rowOf(topic, one)) };
    },
  ),

  message: endpoint(reference, async ({ admin }, input) =>
    viewOf(input.topic, await messageAt(admin, input), MAX_SHOWN_BYTES),
  ),

  /** Where the message is, for each consumer group. */
  messageTrack: endpoint(reference, async (workspace, input) => {
    const { admin } = workspace;
    const track = await admin.track(input.topic, await messageAt(admin.previews, input));
    const groups = await workspace.ownGroups(track.groups, ({ group }) => group);
    return { ...track, groups, groupCount: workspace.seesCluster ? track.groupCount : groups.length };
  }),

  /** Oldest first. The trace topic does not exist before the first trace. */
  traces: endpoint(v.strictObject({ messageId: text }), async ({ admin }, { messageId }) => {
    const { unreachable } = await admin.views.sources();
    const traces = await admin.messages
      .traces(messageId, { except: unreachable })
      .catch((error: unknown) => (codeOf(error) === 'NO_ROUTE' ? [] : Promise.reject(error)));
    return { items: traces.sort((a, b) => a.atMs - b.atMs), unreachable };
  }),
};

export const messageActions = {
  sendMessage: endpoint(
    v.strictObject({
      topic: name,
      body: v.pipe(v.string(), v.nonEmpty()),
      tags: v.optional(text),
      keys: v.array(text),
      orderKey: v.optional(text),
      properties: v.record(text, text),
      trace: v.boolean(),
    }),
    async (workspace, { trace, ...message }) => {
      // A send would create a mistyped topic.
      const { queues } = await routeOf(workspace, message.topic);
      if (queues.every(({ perm }) => (perm & WRITE) === 0)) throw refusal('not-writable', { name: message.topic });
      const { messageId, brokerName, queueId, queueOffset } = await workspace.send(message, trace);
      return { messageId, brokerName, queueId, queueOffset };
    },
  ),
};
