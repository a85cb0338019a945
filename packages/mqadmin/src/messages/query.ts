import { ClientError, type Delivery, type KeySearch } from '@batonmq/admin';
import { isHeldFor, messageJson } from '@batonmq/admin/internals';
import { flag, requiredText, requiredInteger, text, time, integerOr, trueOrFalse } from '../cli/flags';
import { subcommand, type Context } from '../cli/subcommand';
import { messagesView } from '../output/message';
import { jsonLines, table, timeText, type View } from '../output/view';
import { trackedView } from './track';
import { topicReading } from './unread-groups';

const topic = requiredText('-t, --topic <name>', 'topic');
const format = text('-f, --bodyFormat <charset>', 'body encoding: UTF-8, GBK, hex, base64');
const cluster = text('-c, --cluster <name>', 'ignored (RocketMQ compatibility): the topic route is used');
const again = {
  group: text('-g, --consumerGroup <name>', 'with -d: redeliver the message to this group'),
  clientId: text('-d, --clientId <id>', 'with -g: to this member'),
};

/** Delivers each message to one consumer, and shows the results. */
async function redeliver(
  { admin }: Context,
  messages: readonly Delivery[],
  group: string,
  clientId: string,
): Promise<View> {
  const results: unknown[] = [];
  for (const message of messages) results.push(await admin.redeliver(message, group, clientId));
  return {
    json: results.length === 1 ? results[0] : results,
    lines: results.flatMap(jsonLines),
  };
}

async function resend({ admin }: Context, messages: readonly Delivery[], name: string): Promise<View> {
  // An offset id can name any message, and a retry or dead letter names its original topic.
  const foreign = messages.find((message) => message.topic !== name);
  if (foreign !== undefined) {
    throw new ClientError('BAD_OPTION', `${foreign.messageId} was sent to ${foreign.topic}, not to ${name}`, {
      hint: 'name that topic; for dead letters, use redriveDeadLetters',
    });
  }
  const copies = [];
  for (const message of messages) {
    copies.push({ ...(await admin.messages.resend(message, name)), messageId: message.messageId });
  }
  return table(copies, {
    '#Broker Name': ({ brokerName }) => brokerName,
    '#QID': ({ queueId }) => queueId,
    '#Send Result': () => 'SEND_OK',
    '#MsgId': ({ messageId }) => messageId,
  });
}

const between = (begin: number | undefined, end: number | undefined): KeySearch => ({
  ...(begin === undefined ? {} : { beginMs: begin }),
  ...(end === undefined ? {} : { endMs: end }),
});

export const queryMsgById = topicReading({
  flags: {
    topic,
    id: requiredText('-i, --msgId <id>', 'unique id or offset id; comma-separated'),
    ...again,
    sends: trueOrFalse('-s, --sendMessage <true|false>', 'send a copy to its topic, for all consumer groups'),
    format,
    cluster,
  },
  topicOf: (options) => options.topic,
  isLookup: true,
  async run(context, { topic: name, id, group, clientId, sends, format: charset }) {
    const withHeld = clientId === undefined && sends !== true;
    const found: Delivery[][] = [];
    for (const one of id.split(',')) found.push(await context.admin.messages.byId(name, one.trim(), { withHeld }));
    const newest = found.flatMap((copies) => copies.slice(0, 1));
    if (group !== undefined && clientId !== undefined) return redeliver(context, newest, group, clientId);
    return sends === true ? resend(context, newest, name) : trackedView(context.admin, name, found.flat(), charset);
  },
});

export const queryMsgByUniqueKey = topicReading({
  flags: {
    topic,
    id: requiredText('-i, --msgId <id>', 'unique id'),
    ...again,
    all: flag('-a, --showAll', 'every copy, not only the newest'),
    begin: time('-s, --startTime <time>', 'stored since'),
    end: time('-e, --endTime <time>', 'stored until'),
    cluster,
  },
  topicOf: (options) => options.topic,
  isLookup: true,
  async run(context, { topic: name, id, all, begin, end, group, clientId }) {
    const found = await context.admin.messages.byMessageId(name, id, {
      ...between(begin, end),
      withHeld: clientId === undefined,
    });
    if (found.length === 0) throw new ClientError('NOT_FOUND', `there is no message ${id} in ${name}`);
    const newest = found.slice(0, 1);
    if (group !== undefined && clientId !== undefined) return redeliver(context, newest, group, clientId);
    return trackedView(context.admin, name, all ? found : newest);
  },
});

export const queryMsgByKey = topicReading({
  flags: {
    topic,
    key: requiredText('-k, --msgKey <key>', 'message key'),
    begin: time('-b, --beginTimestamp <time>', 'stored since'),
    end: time('-e, --endTimestamp <time>', 'stored until'),
    max: integerOr(64, '-m, --maxNum <count>', 'maximum number of messages'),
    kind: text('-p, --keyType <K|T>', 'search by key (K) or by tags (T)'),
    cluster,
  },
  topicOf: (options) => options.topic,
  async run({ admin }, { topic: name, key, begin, end, max, kind }) {
    const find = kind === 'T' ? 'byTags' : 'byKey';
    const found = await admin.messages[find](name, key, { max, withHeld: kind !== 'T', ...between(begin, end) });
    if (found.length === 0) throw new ClientError('NOT_FOUND', `${name} has no message with ${key}`);
    const { lines } = table(found, {
      '#Message ID': ({ messageId }) => messageId,
      '#Broker Name': ({ brokerName }) => brokerName,
      '#QID': (one) => (isHeldFor(one, name) ? undefined : one.queueId),
      '#Offset': (one) => (isHeldFor(one, name) ? undefined : one.queueOffset),
      '#Stored': ({ storeTimestamp }) => timeText(storeTimestamp),
    });
    return { json: found.map((message) => messageJson(message)), lines };
  },
});

export const queryMsgByOffset = subcommand({
  flags: {
    topic,
    brokerName: requiredText('-b, --brokerName <name>', 'broker name'),
    queueId: requiredInteger('-i, --queueId <id>', 'queue'),
    offset: requiredInteger('-o, --offset <offset>', 'offset in the queue'),
    routeTopic: text('-r, --routeTopic <name>', 'for an LMQ: the parent topic that provides its route'),
    format,
  },
  async run({ admin }, { topic: name, brokerName, queueId, offset, routeTopic, format: charset }) {
    const queue = { topic: name, brokerName, queueId, routeTopic };
    for await (const message of admin.messages.read(queue, offset, offset + 1)) return messagesView([message], charset);
    const { minOffset, maxOffset } = await admin.messages.range(queue);
    throw new ClientError(
      'NOT_FOUND',
      `queue ${queueId} has no message ${offset}; it has ${minOffset} to ${maxOffset - 1}`,
    );
  },
});

export const queryMsgTraceById = topicReading({
  flags: {
    id: requiredText('-i, --msgId <id>', 'unique id'),
    traceTopic: text('-t, --traceTopic <name>', 'trace topic (default: RMQ_SYS_TRACE_TOPIC)'),
    begin: time('-b, --beginTimestamp <time>', 'since'),
    end: time('-e, --endTimestamp <time>', 'until'),
    max: integerOr(64, '-c, --maxNum <count>', 'maximum number of traces'),
  },
  topicOf: ({ traceTopic }) => traceTopic ?? 'RMQ_SYS_TRACE_TOPIC',
  async run({ admin }, { id, traceTopic, begin, end, max }) {
    const traces = await admin.messages.traces(id, { traceTopic, max, ...between(begin, end) });
    if (traces.length === 0) {
      throw new ClientError('NOT_FOUND', `there is no trace of ${id}`, {
        hint: 'tracing must be enabled in the clients',
      });
    }
    return table(traces, {
      '#Type': ({ type }) => type,
      '#Group': ({ group }) => group,
      '#ClientHost': ({ clientHost }) => clientHost,
      '#Time': ({ atMs }) => timeText(atMs),
      '#CostTimes': ({ costMs }) => `${costMs}ms`,
      '#Status': ({ isOk }) => (isOk ? 'success' : 'failed'),
    });
  },
});
