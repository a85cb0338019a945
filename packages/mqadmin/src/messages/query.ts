import { ClientError, type Delivery, type KeySearch } from '@batonmq/admin';
import { hasKeyedQueue, isHeldFor, messageJson } from '@batonmq/admin/internals';
import { flag, requiredText, requiredInteger, text, time, integer, trueOrFalse, type Flag } from '../cli/flags';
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
  const keyRefusal = messages.some(hasKeyedQueue) ? await admin.messages.keyRefusal(name) : undefined;
  if (keyRefusal !== undefined) throw keyRefusal;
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

/** @throws ClientError BAD_OPTION unless the options name one way to deliver a message again, or none */
function checkRedelivery(group: string | undefined, clientId: string | undefined, sends = false): void {
  if ((group === undefined) !== (clientId === undefined)) {
    throw new ClientError('BAD_OPTION', 'expected both -g and -d to redeliver a message, found only one of them');
  }
  if (sends && group !== undefined) throw new ClientError('BAD_OPTION', 'expected either -s true, or -g and -d');
}

const DEFAULT_MAX = 64;
const maxFlag = (definition: string, what: string): Flag<number | undefined> =>
  integer(definition, `maximum number of ${what} (default: ${DEFAULT_MAX}, and it fails if there are more)`);

/** Runs a search that has a limit. An incomplete result fails, unless it has all that the user asked for. */
async function limited(
  { printNote }: Context,
  max: number | undefined,
  search: (limits: KeySearch) => Promise<View & { readonly count: number }>,
): Promise<View> {
  let isTruncated = false;
  const onTruncated = (): void => {
    isTruncated = true;
  };
  const { count, ...view } = await search({ max: max ?? DEFAULT_MAX, onTruncated });
  if (!isTruncated) return view;
  const isFull = count >= (max ?? DEFAULT_MAX);
  printNote(
    isFull
      ? `mqadmin: only the newest ${count} are shown (raise --maxNum, or narrow the period)`
      : 'mqadmin: some may be missing, because one second has more of them than the key index returns, and the queues could not be read (that needs the permissions of exportMessages)',
  );
  return { ...view, failed: max === undefined || !isFull };
}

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
    checkRedelivery(group, clientId, sends);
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
    checkRedelivery(group, clientId);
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
    max: maxFlag('-m, --maxNum <count>', 'messages'),
    kind: text('-p, --keyType <K|T>', 'search by key (K) or by tags (T)'),
    cluster,
  },
  topicOf: (options) => options.topic,
  run: (context, { topic: name, key, begin, end, max, kind = 'K' }) =>
    limited(context, max, async (limits) => {
      if (kind !== 'K' && kind !== 'T') {
        throw new ClientError('BAD_OPTION', `--keyType: expected K or T, found ${JSON.stringify(kind)}`);
      }
      const find = kind === 'T' ? 'byTags' : 'byKey';
      const found = await context.admin.messages[find](name, key, {
        ...limits,
        withHeld: kind !== 'T',
        ...between(begin, end),
      });
      if (found.length === 0) throw new ClientError('NOT_FOUND', `${name} has no message with ${key}`);
      const { lines } = table(found, {
        '#Message ID': ({ messageId }) => messageId,
        '#Broker Name': ({ brokerName }) => brokerName,
        '#QID': (one) => (isHeldFor(one, name) ? undefined : one.queueId),
        '#Offset': (one) => (isHeldFor(one, name) ? undefined : one.queueOffset),
        '#Stored': ({ storeTimestamp }) => timeText(storeTimestamp),
      });
      return { json: found.map((message) => messageJson(message)), lines, count: found.length };
    }),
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
    max: maxFlag('-c, --maxNum <count>', 'traces'),
  },
  topicOf: ({ traceTopic }) => traceTopic ?? 'RMQ_SYS_TRACE_TOPIC',
  run: (context, { id, traceTopic, begin, end, max }) =>
    limited(context, max, async (limits) => {
      const traces = await context.admin.messages.traces(id, { traceTopic, ...limits, ...between(begin, end) });
      if (traces.length === 0) {
        throw new ClientError('NOT_FOUND', `there is no trace of ${id}`, {
          hint: 'tracing must be enabled in the clients',
        });
      }
      const view = table(traces, {
        '#Type': ({ type }) => type,
        '#Group': ({ group }) => group,
        '#ClientHost': ({ clientHost }) => clientHost,
        '#Time': ({ atMs }) => timeText(atMs),
        '#CostTimes': ({ costMs }) => `${costMs}ms`,
        '#Status': ({ isOk }) => (isOk ? 'success' : 'failed'),
      });
      return { ...view, count: traces.length };
    }),
});
