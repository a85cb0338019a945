import { ClientError, type Delivery } from '@batonmq/admin';
import { messageJson } from '@batonmq/admin/internals';
import { requiredText, requiredInteger, text, time, integer, integerOr, trueOrFalse } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { bodyText } from '../output/message';
import { streamed, table, type Line, type StreamedView } from '../output/view';
import { readSpans, spanOf, spansOf } from './queue-spans';
import { topicReading } from './unread-groups';

const shared = {
  topic: requiredText('-t, --topic <name>', 'topic'),
  charset: text('-c, --charsetName <name>', 'body encoding: UTF-8, GBK, hex, base64'),
  tags: text('-s, --subExpression <tags>', 'only these: TagA || TagB'),
  begin: time('-b, --beginTimestamp <time>', 'stored since'),
  end: time('-e, --endTimestamp <time>', 'stored until'),
};

const print = (messages: AsyncIterable<Delivery>, charset: string | undefined, withBody: boolean): StreamedView =>
  streamed(
    messages,
    (message) => messageJson(message, withBody),
    ({ messageId, brokerName, queueId, queueOffset, tags, keys, body }) => ({
      prefix: `MSGID: ${messageId} ${brokerName}/${queueId}/${queueOffset} TAGS: ${tags ?? ''} KEYS: ${keys.join(' ')} BODY: `,
      body: withBody ? bodyText(body, charset) : 'NOT PRINT BODY',
    }),
  );

export const printMsg = topicReading({
  flags: {
    ...shared,
    withBody: trueOrFalse('-d, --printBody <true|false>', 'with their bodies (default: true)'),
    parent: text('-l, --lmqParentTopic <name>', 'for an LMQ: the parent topic that provides its route'),
  },
  topicOf: ({ topic, parent }) => parent ?? topic,
  async run({ admin }, { topic, charset, withBody = true, parent, tags, ...period }) {
    const spans = await spansOf(admin, topic, period, parent);
    return print(readSpans(admin, spans, tags), charset, withBody);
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
  async run({ admin }, { topic, brokerName, queueId, charset, withMessages, withBody = true, byTag, ...selection }) {
    const span = await spanOf(admin, { topic, brokerName, queueId }, selection);
    const read = (): AsyncIterable<Delivery> => readSpans(admin, [span], selection.tags);
    const printed = print(read(), charset, withBody);
    if (byTag !== true) return printed;

    // The counts come first, so the messages are read a second time instead of being kept.
    const counts = new Map<string, number>();
    for await (const { tags = '' } of read()) counts.set(tags, (counts.get(tags) ?? 0) + 1);
    const tags = [...counts].map(([tag, count]) => ({ tag, count })).sort((a, b) => b.count - a.count);
    async function* lines(): AsyncGenerator<Line> {
      for (const { tag, count } of tags) yield `Tag: ${tag.padEnd(30)} Count: ${count}`;
      if (withMessages === true) yield* printed.lines;
    }
    return { json: { tags }, lines: lines() };
  },
});

export const consumeMessage = topicReading({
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
  topicOf: ({ topic, brokerName }) => (brokerName === undefined ? topic : undefined),
  async run({ admin }, { topic, brokerName, queueId, offset, begin, end, count }) {
    await admin.messages.requireReadable(topic, brokerName);
    const queues = (await admin.messages.ranges(topic)).filter(
      (queue) =>
        (brokerName === undefined || queue.brokerName === brokerName) &&
        (queueId === undefined || queue.queueId === queueId),
    );
    if (queues.length === 0) {
      throw new ClientError('NOT_FOUND', `${topic} has no queue ${brokerName ?? ''}/${queueId ?? '*'}`);
    }
    const spans = [];
    for (const queue of queues) {
      const from = offset ?? (begin === undefined ? queue.minOffset : await admin.messages.offsetAt(queue, begin));
      const to = end === undefined ? queue.maxOffset : await admin.messages.offsetAt(queue, end + 1);
      spans.push({ queue, from: Math.max(from, queue.minOffset), to: Math.min(to, from + count) });
    }
    return print(readSpans(admin, spans), undefined, true);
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
    const queues = await admin.messages.queues(topic);
    const { brokers } = await admin.clusterInfo();
    const isMeant = (name: string): boolean =>
      broker === undefined || broker === name || [...(brokers.get(name)?.values() ?? [])].includes(broker);
    const queue = queues.find((one) => one.queueId === queueId && isMeant(one.brokerName));
    if (queue === undefined) {
      await admin.messages.requireReadable(topic);
      throw new ClientError('NOT_FOUND', `${topic} has no queue ${queueId}`);
    }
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
