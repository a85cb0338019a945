import type { Admin, Delivery } from '@batonmq/admin';
import type { PartialList } from '@batonmq/admin/internals';
import { codeOf } from '@batonmq/host';
import * as v from 'valibot';
import { ConsoleError } from '../errors';
import { count, endpoint, name, text } from './endpoint';
import { rowOf, viewOf } from './message-view';

const MAX_MESSAGES = 50;
const MAX_SHOWN_BYTES = 256 * 1024;

const position = { topic: name, brokerName: text, queueId: count, offset: count };
const searchInput = v.variant('by', [
  v.strictObject({ by: v.literal('newest'), topic: name }),
  v.strictObject({ by: v.picklist(['id', 'key', 'tag']), topic: name, value: text }),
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
      return search.byTime(topic, input.beginMs, input.endMs, MAX_MESSAGES);
    case 'offset': {
      const queue = { topic, brokerName: input.brokerName, queueId: input.queueId };
      return { items: await search.byOffset(queue, input.offset, MAX_MESSAGES), unreachable: [] };
    }
  }
}

/** A message that has not entered its topic has no position there. */
const reference = v.union([v.strictObject(position), v.strictObject({ topic: name, id: text })]);

async function messageAt({ search }: Pick<Admin, 'search'>, input: v.InferOutput<typeof reference>): Promise<Delivery> {
  if ('id' in input) {
    const { items, unreachable } = await search.byId(input.topic, input.id);
    if (items[0] !== undefined) return items[0];
    if (unreachable.length > 0) throw new ConsoleError('CLUSTER_ERROR', `no response from ${unreachable.join(', ')}`);
    throw new ConsoleError('NOT_FOUND', `${input.topic} has no message ${input.id}`);
  }
  const { offset, ...queue } = input;
  const [message] = await search.byOffset(queue, offset, 1);
  if (message?.queueOffset === offset) return message;
  throw new ConsoleError('NOT_FOUND', `queue ${queue.queueId} of ${queue.topic} has no message at offset ${offset}`);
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
      tag: v.optional(text),
      key: v.optional(text),
      body: v.optional(text),
      max: v.pipe(count, v.minValue(1), v.maxValue(MAX_MESSAGES)),
      cursor: v.optional(v.strictObject({ brokerName: text, queueId: count, offset: v.optional(count) })),
    }),
    async ({ admin }, { topic, max, cursor, ...filter }, signal) => {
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
  messageTrack: endpoint(reference, async ({ admin }, input) =>
    admin.track(input.topic, await messageAt(admin.previews, input)),
  ),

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
      await workspace.admin.topics.route(message.topic);
      const { messageId, brokerName, queueId, queueOffset } = await workspace.send(message, trace);
      return { messageId, brokerName, queueId, queueOffset };
    },
  ),
};
