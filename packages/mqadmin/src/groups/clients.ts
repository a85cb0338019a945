import { ClientError } from '@batonmq/admin';
import type { ClientConnection, ConsumerConnection, ConsumerRunningInfo } from '@batonmq/admin/internals';
import { clusterQuery } from '../cli/cluster-query';
import { flag, integerOr, requiredText, text, trueOrFalse } from '../cli/flags';
import { subcommand, type Context } from '../cli/subcommand';
import { versionText } from '../output/version';
import { alignedLines, table, type View } from '../output/view';
import { refuseLiteGroup } from './lite-group';

const POP_STATE = 'mqadmin: the brokers keep the state of a pop consumer; consumerProgress shows it';

const clientColumns = {
  '#ClientId': ({ clientId }: ClientConnection) => clientId,
  '#ClientAddr': ({ clientAddr }: ClientConnection) => clientAddr,
  '#Language': ({ language }: ClientConnection) => language,
  '#Version': ({ version }: ClientConnection) => versionText(version),
};

/** @returns undefined if the group exists, but has no online member @throws ClientError NOT_FOUND */
async function online(
  { admin, printNote }: Context,
  group: string,
  address?: string,
): Promise<ConsumerConnection | undefined> {
  const connection = await admin.groups.connection(group, { address });
  if (connection !== undefined) return connection;
  const offline = `no member of the consumer group ${group} is online`;
  if (!(await admin.groups.exists(group, { address }))) {
    throw new ClientError('NOT_FOUND', `${offline}, and the group does not exist`);
  }
  await refuseLiteGroup(admin, group);
  printNote(`mqadmin: ${offline}`);
  return undefined;
}

export const consumerConnection = subcommand({
  flags: {
    group: requiredText('-g, --consumerGroup <name>', 'consumer group'),
    broker: text('-b, --brokerAddr <address>', 'query this broker'),
  },
  async run(context, { group, broker }) {
    const connection = await online(context, group, broker);
    if (connection === undefined) return { ...table([], clientColumns), json: { connectionSet: [] } };
    const subscriptions = Object.entries(connection.subscriptionTable).map(([topic, one]) => [topic, one.subString]);
    return {
      json: connection,
      lines: [
        ...table(connection.connectionSet, clientColumns).lines,
        '',
        'Below is subscription:',
        ...alignedLines(['#Topic', '#SubExpression'], subscriptions),
        '',
        `ConsumeType: ${connection.consumeType}`,
        `MessageModel: ${connection.messageModel}`,
        `ConsumeFromWhere: ${connection.consumeFromWhere}`,
      ],
    };
  },
});

export const producerConnection = subcommand({
  flags: {
    group: requiredText('-g, --producerGroup <name>', 'producer group'),
    topic: text('-t, --topic <name>', 'ignored (RocketMQ compatibility): all brokers are queried'),
  },
  async run({ admin }, { group }) {
    const producers = await admin.groups.producers(group);
    if (producers.length === 0) {
      const skipped = admin.takeSkippedGroups().join(', ');
      const where = skipped === '' ? '' : `, unless at ${skipped}: no master is registered`;
      throw new ClientError('NOT_FOUND', `no member of the producer group ${group} is online${where}`);
    }
    return table(producers, clientColumns);
  },
});

const statusFlags = {
  group: requiredText('-g, --consumerGroup <name>', 'consumer group'),
  clientId: text('-i, --clientId <id>', 'one member (default: all)'),
  broker: text('-b, --brokerAddr <address>', 'query this broker'),
  jstack: flag('-s, --jstack', 'with the threads of Java clients'),
};

/** Shows each consumer's running info, or the error if it does not respond. */
async function status(
  context: Context,
  {
    group,
    clientId,
    broker,
    jstack,
  }: { group: string; clientId?: string | undefined; broker?: string | undefined; jstack: boolean },
): Promise<View> {
  const { admin } = context;
  const { connectionSet = [], consumeType } = (await online(context, group, broker)) ?? {};
  const members = connectionSet.filter((one) => clientId === undefined || one.clientId === clientId);
  if (clientId !== undefined && members.length === 0) {
    throw new ClientError('NOT_FOUND', `${clientId} is not an online member of ${group}`);
  }
  const states = await admin.groups.states(group, members, { address: broker, jstack });
  const lines = states.flatMap((state) => [
    `${state.clientId}  ${versionText(state.version)}  ${state.clientAddr}`,
    ...('problem' in state ? [`  unavailable: ${state.problem}`] : describe(state.info)),
    '',
  ]);
  const failed = states.some((state) => 'problem' in state);
  if (failed && consumeType === 'CONSUME_POP') context.printNote(POP_STATE);
  return { json: states, lines, failed };
}

function describe({ mqTable, statusTable, jstack }: ConsumerRunningInfo): string[] {
  const queues = [...mqTable].map(([{ topic, brokerName, queueId }, queue]) => [
    topic,
    brokerName,
    queueId,
    queue.commitOffset,
    queue.cachedMsgCount,
    String(queue.locked ?? false),
  ]);
  const rates = Object.entries(statusTable).map(([topic, one]) => [
    topic,
    ...['pullRT', 'pullTPS', 'consumeRT', 'consumeOKTPS', 'consumeFailedTPS'].map((key) => (one[key] ?? 0).toFixed(2)),
  ]);
  return [
    ...alignedLines(['#Topic', '#Broker Name', '#QID', '#Committed', '#Cached', '#Locked'], queues),
    ...alignedLines(['#Topic', '#Pull RT', '#Pull TPS', '#Consume RT', '#ConsumeOK TPS', '#ConsumeFailed TPS'], rates),
    // The client writes these lines, so they are marked, and cannot pass for those of this command.
    ...(jstack?.split(/\r?\n/) ?? []).map((line) => `| ${line}`),
  ].map((line) => `  ${line}`);
}

export const consumerStatus = subcommand({ flags: statusFlags, run: status });

export const consumer = subcommand({
  flags: { group: statusFlags.group, jstack: statusFlags.jstack },
  run: status,
});

export const getConsumerStatus = clusterQuery({
  flags: {
    group: requiredText('-g, --group <name>', 'consumer group'),
    topic: requiredText('-t, --topic <name>', 'topic'),
    clientId: text('-i, --originClientId <id>', 'one member (default: all)'),
  },
  async run({ admin, printNote }, { group, topic, clientId }) {
    await refuseLiteGroup(admin, group);
    const masters = await admin.brokers.masters();
    const tables = await Promise.all(
      masters.map(({ address }) => admin.groups.clientOffsets(address, group, topic, clientId)),
    );
    const rows = tables.flatMap((clients) =>
      Object.entries(clients).flatMap(([client, queues]) => queues.map((queue) => ({ client, ...queue }))),
    );
    if (rows.length === 0 && (await admin.groups.connection(group))?.consumeType === 'CONSUME_POP') {
      printNote(POP_STATE);
    }
    return table(rows, {
      '#clientId': ({ client }) => client,
      '#brokerName': ({ brokerName }) => brokerName,
      '#queueId': ({ queueId }) => queueId,
      '#offset': ({ offset }) => offset,
    });
  },
});

export const brokerConsumeStats = subcommand({
  flags: {
    broker: requiredText('-b, --brokerAddr <address>', 'broker'),
    isOrder: trueOrFalse('-o, --order <true|false>', 'only groups that consume in order'),
    least: text('-l, --level <count>', 'only queues with at least this lag'),
    timeoutMs: integerOr(50_000, '-t, --timeoutMillis <ms>', 'how long to wait for the broker'),
  },
  async run({ admin }, { broker, isOrder, least, timeoutMs }) {
    const stats = await admin.lag.atBroker(broker, isOrder, timeoutMs);
    const shown = stats.consumeStatsList.filter(({ lag }) => lag >= Number(least ?? 0));
    const { lines } = table(shown, {
      '#Topic': ({ topic }) => topic,
      '#Group': ({ group }) => group,
      '#Broker Name': ({ brokerName }) => brokerName,
      '#QID': ({ queueId }) => queueId,
      '#Broker Offset': ({ brokerOffset }) => brokerOffset,
      '#Consumer Offset': ({ consumerOffset }) => consumerOffset,
      '#Diff': ({ lag }) => lag,
    });
    return {
      json: { ...stats, consumeStatsList: shown },
      lines: [...lines, '', `Diff Total: ${String(stats['totalDiff'] ?? 0)}`],
    };
  },
});
