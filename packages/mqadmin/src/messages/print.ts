import { ClientError, type Delivery } from '@batonmq/admin';
import type { RoutedQueue } from '@batonmq/admin/internals';
import { requiredText, requiredInteger, text, time, integer, integerOr, trueOrFalse } from '../cli/flags';
import { subcommand, type Context } from '../cli/subcommand';
import { bodyText, messageJson } from '../output/message';
import { table, type View } from '../output/view';

const shared = {
  topic: requiredText('-t, --topic <name>', 'topic'),
  charset: text('-c, --charsetName <name>', 'body encoding: UTF-8, GBK, hex, base64'),
  tags: text('-s, --subExpression <tags>', 'only these: TagA || TagB'),
  begin: time('-b, --beginTimestamp <time>', 'stored since'),
  end: time('-e, --endTimestamp <time>', 'stored until'),
};
/** Protects the terminal and memory from accidentally large output. */
const MAX_MESSAGES = 10_000;

async function collect(
  { admin }: Context,
  queue: RoutedQueue,
  { begin, end, tags }: { begin: number | undefined; end: number | undefined; tags?: string | undefined },
  into: Delivery[],
): Promise<void> {
  const { minOffset, maxOffset } = await admin.messages.range(queue);
  const from = begin === undefined ? minOffset : await admin.messages.offsetAt(queue, begin);
  const to = end === undefined ? maxOffset : Math.min(maxOffset, await admin.messages.offsetAt(queue, end + 1));
  for await (const message of admin.messages.read(queue, from, to, tags)) {
    if (into.length >= MAX_MESSAGES) {
      throw new ClientError('BAD_OPTION', `more than ${MAX_MESSAGES} messages`, {
        hint: 'narrow it with -b, -e or -s',
      });
    }
    into.push(message);
  }
}

function print(messages: readonly Delivery[], charset: string | undefined, withBody: boolean): View {
  const lines = messages.map(({ messageId, brokerName, queueId, queueOffset, tags, keys, body }) => ({
    prefix: `MSGID: ${messageId} ${brokerName}/${queueId}/${queueOffset} TAGS: ${tags ?? ''} KEYS: ${keys.join(' ')} BODY: `,
    body: withBody ? bodyText(body, charset) : 'NOT PRINT BODY',
  }));
  return { json: messages.map((message) => messageJson(message, withBody)), lines };
}

export const printMsg = subcommand({
  flags: {
    ...shared,
    withBody: trueOrFalse('-d, --printBody <true|false>', 'with their bodies (default: true)'),
    parent: text('-l, --lmqParentTopic <name>', 'for an LMQ: the parent topic that provides its route'),
  },
  async run(context, { topic, charset, withBody = true, parent, ...range }) {
    const messages: Delivery[] = [];
    await context.admin.messages.requireReadable(parent ?? topic);
    const queues = await context.admin.messages.queues(parent ?? topic);
    // An LMQ has one queue on each broker.
    for (const queue of queues.filter(({ queueId }) => parent === undefined || queueId === 0)) {
      await collect(context, { ...queue, topic, routeTopic: parent }, range, messages);
    }
    return print(messages, charset, withBody);
  },
});

export const printMsgByQueue = subcommand({
  flags: {
    ...shared,
    brokerName: requiredText('-a, --brokerName <name>', 'broker name'),
    queueId: requiredInteger('-i, --queueId <id>', 'queue'),
    withMessages: trueOrFalse('-p, --printMsg <true|false>', 'print the messages (default: true, unless -f is)'),
    withBody: trueOrFalse('-d, --printBody <true|false>', 'with their bodies (default: true)'),
    byTag: trueOrFalse('-f, --calculate <true|false>', 'count them by tag'),
  },
  async run(context, { topic, charset, brokerName, queueId, withMessages, withBody = true, byTag = false, ...range }) {
    const messages: Delivery[] = [];
    await collect(context, { topic, brokerName, queueId }, range, messages);
    const printed = print(messages, charset, withBody);
    if (!byTag) return printed;
    const counts = new Map<string, number>();
    for (const { tags = '' } of messages) counts.set(tags, (counts.get(tags) ?? 0) + 1);
    const tags = [...counts].map(([tag, count]) => ({ tag, count })).sort((a, b) => b.count - a.count);
    const lines = tags.map(({ tag, count }) => `Tag: ${tag.padEnd(30)} Count: ${count}`);
    return { json: { tags }, lines: withMessages === true ? [...lines, ...printed.lines] : lines };
  },
});

export const consumeMessage = subcommand({
  flags: {
    topic: shared.topic,
    brokerName: text('-b, --brokerName <name>', 'only this broker name'),
    queueId: integer('-i, --queueId <id>', 'with -b: only this queue'),
    offset: integer('-o, --offset <offset>', 'with -i: begin here'),
    group: text('-g, --consumerGroup <name>', 'ignored (RocketMQ compatibility): no offsets are changed'),
    begin: time('-s, --beginTimestamp <time>', 'stored since'),
    end: time('-e, --endTimestamp <time>', 'stored until'),
    count: integerOr(128, '-c, --MessageNumber <count>', 'maximum messages per queue'),
  },
  async run({ admin }, { topic, brokerName, queueId, offset, begin, end, count }) {
    await admin.messages.requireReadable(topic);
    const queues = (await admin.messages.ranges(topic)).filter(
      (queue) =>
        (brokerName === undefined || queue.brokerName === brokerName) &&
        (queueId === undefined || queue.queueId === queueId),
    );
    if (queues.length === 0) {
      throw new ClientError('NOT_FOUND', `${topic} has no queue ${brokerName ?? ''}/${queueId ?? '*'}`);
    }
    const messages: Delivery[] = [];
    for (const queue of queues) {
      const from = offset ?? (begin === undefined ? queue.minOffset : await admin.messages.offsetAt(queue, begin));
      const to = end === undefined ? queue.maxOffset : await admin.messages.offsetAt(queue, end + 1);
      for await (const message of admin.messages.read(queue, from, Math.min(to, from + count))) messages.push(message);
    }
    return print(messages, undefined, true);
  },
});

export const queryCq = subcommand({
  flags: {
    topic: shared.topic,
    queueId: requiredInteger('-q, --queue <id>', 'queue'),
    index: requiredInteger('-i, --index <offset>', 'first entry'),
    count: integerOr(10, '-c, --count <count>', 'entries'),
    broker: text('-b, --broker <address>', 'address of the broker, or its name (default: the first of the topic)'),
    group: text('-g, --consumer <name>', 'also evaluate the filter of this group'),
  },
  async run({ admin }, { topic, queueId, index, count, broker, group }) {
    await admin.messages.requireReadable(topic);
    const queues = await admin.messages.queues(topic);
    const { brokers } = await admin.clusterInfo();
    const isMeant = (name: string): boolean =>
      broker === undefined || broker === name || [...(brokers.get(name)?.values() ?? [])].includes(broker);
    const queue = queues.find((one) => one.queueId === queueId && isMeant(one.brokerName));
    if (queue === undefined) throw new ClientError('NOT_FOUND', `${topic} has no queue ${queueId}`);
    const entries = (await admin.messages.consumeQueue(queue, index, count, group)) as {
      queueData?: { physicOffset: number; physicSize: number; tagsCode: number }[];
      maxQueueIndex?: number;
      minQueueIndex?: number;
    };
    const { lines } = table(entries.queueData ?? [], {
      '#CommitLog Offset': ({ physicOffset }) => physicOffset,
      '#Size': ({ physicSize }) => physicSize,
      '#Tags Code': ({ tagsCode }) => tagsCode,
    });
    return { json: entries, lines: [`max: ${entries.maxQueueIndex}, min: ${entries.minQueueIndex}`, ...lines] };
  },
});
