import { ClientError, type GroupLag, type LiteBacklog } from '@batonmq/admin';
import { isDenied, mergeCoverages } from '@batonmq/admin/internals';
import { emptyWithoutBrokers } from '../cli/absence';
import { text, trueOrFalse } from '../cli/flags';
import { silentControllers } from '../cli/silent-controllers';
import { subcommand, type Context } from '../cli/subcommand';
import { alignedLines, table, timeText, type View } from '../output/view';
import { versionText } from '../output/version';

export const consumerProgress = subcommand({
  flags: {
    group: text('-g, --groupName <name>', 'one consumer group, queue by queue (default: all, one line each)'),
    topic: text('-t, --topicName <name>', 'only this topic'),
    withClients: trueOrFalse('-s, --showClientIP <true|false>', 'show the consumer assigned to each queue'),
    cluster: text('-c, --cluster <name>', 'only the brokers of this cluster'),
  },
  run: (context, { group, topic, withClients, cluster }) =>
    group === undefined ? allGroups(context, cluster) : oneGroup(context, group, topic, withClients === true, cluster),
});

async function oneGroup(
  { admin, printNote }: Context,
  group: string,
  topic: string | undefined,
  withClients: boolean,
  cluster: string | undefined,
): Promise<View> {
  const { queues, connection, lite, ...total } = await admin.lag.of(group, { topic, cluster, withOwners: withClients });
  if (lite !== undefined) return liteGroup({ admin, printNote }, total, lite, cluster);
  const { missed, failed } = await missedGroups({ admin, printNote }, queues, cluster);
  if (queues.length === 0) {
    // A monitor must not read a missing topic, or a replica group that is down, as a lag of 0.
    if (topic !== undefined) await admin.topics.route(topic);
    if (missed !== '') {
      throw new ClientError('REQUEST_FAILED', `the lag is unknown, because there is no master of ${missed}`);
    }
    const reason =
      connection?.messageModel === 'BROADCASTING'
        ? 'broadcasts, and its members keep their own offsets'
        : 'has no offsets yet';
    printNote(`mqadmin: the group ${group} ${reason}, so its lag is unknown`);
  } else if (missed !== '') {
    printNote(`warning: the lag may be higher, because there is no master of ${missed}`);
  }
  const rows = withClients ? queues.map((queue) => ({ ...queue, client: queue.client ?? 'N/A' })) : queues;
  type Row = (typeof rows)[number];
  const { lines } = table(rows, {
    '#Topic': (row: Row) => row.topic,
    '#Broker Name': (row: Row) => row.brokerName,
    '#QID': (row: Row) => row.queueId,
    '#Broker Offset': (row: Row) => row.brokerOffset,
    '#Consumer Offset': (row: Row) => row.consumerOffset,
    ...(withClients ? { '#Client IP': (row: Row) => row.client } : {}),
    '#Diff': (row: Row) => row.lag,
    '#Inflight': (row: Row) => row.inflight,
    '#LastTime': (row: Row) => timeText(row.lastTimestamp),
  });
  return {
    failed,
    json: { ...total, queues: rows },
    lines: [
      ...lines,
      '',
      `Consume TPS: ${total.consumeTps.toFixed(2)}`,
      `Consume Diff Total: ${total.lag}`,
      `Consume Inflight Total: ${total.inflight}`,
    ],
  };
}

/** Its messages in flight are not measured, so they are left out. */
async function liteGroup(
  context: Pick<Context, 'admin' | 'printNote'>,
  { group, online, lag, consumeTps }: Pick<GroupLag, 'group' | 'online' | 'lag' | 'consumeTps'>,
  { parent, largest }: LiteBacklog,
  cluster: string | undefined,
): Promise<View> {
  const { queues } = await context.admin.topics.route(parent);
  const { missed, failed } = await missedGroups(context, queues, cluster);
  if (missed !== '') context.printNote(`warning: the lag may be higher, because there is no master of ${missed}`);
  const { lines } = table(largest, {
    '#Topic': () => parent,
    '#Broker Name': (row) => row.brokerName,
    '#Lite Topic': (row) => row.liteTopic,
    '#Consumer Offset': (row) => row.offset,
    '#Diff': (row) => row.lag,
    '#Waiting': ({ lagMs }) => (lagMs === undefined ? undefined : `${Math.round(lagMs / 1000)} s`),
  });
  const unlisted = lag - largest.reduce((sum, row) => sum + row.lag, 0);
  return {
    failed,
    json: { group, online, lag, consumeTps, queues: [], parent, liteTopics: largest },
    lines: [
      ...lines,
      ...(unlisted > 0 ? [`and ${unlisted} in other lite topics`] : []),
      '',
      `Consumers: ${online}`,
      `Consume TPS: ${consumeTps.toFixed(2)}`,
      `Consume Diff Total: ${lag}`,
    ],
  };
}

/**
 * Names the replica groups that were not asked, in the clusters of these queues, or in all if there is no queue.
 * A user who has rights only on a group and its topics cannot know them.
 * @returns `failed`: whether the controllers should have named the groups, and have not
 */
async function missedGroups(
  { admin, printNote }: Pick<Context, 'admin' | 'printNote'>,
  queues: readonly { readonly brokerName: string }[],
  cluster: string | undefined,
): Promise<{ missed: string; failed: boolean }> {
  const registered = await admin.registeredClusters().catch((error: unknown) => {
    if (!isDenied(error)) throw error;
    return new Map<string, Set<string>>();
  });
  const concerned = [...registered]
    .filter(([name]) => cluster === undefined || name === cluster)
    .filter(([, brokerNames]) => queues.length === 0 || queues.some(({ brokerName }) => brokerNames.has(brokerName)));
  const coverages = await Promise.all(concerned.map(([name]) => admin.coverageOf(name)));
  const { missed: stopped, inventory } = mergeCoverages(coverages);
  // A failover can begin and end while the command runs.
  const skipped = [...admin.takeSkippedGroups()].filter((name) => concerned.some(([, names]) => names.has(name)));
  const missed = [...new Set([...stopped, ...skipped])];
  if (inventory.kind === 'failed') printNote(silentControllers(inventory.problem));
  return { missed: missed.join(', '), failed: inventory.kind === 'failed' };
}

/** Lite consumers do not tell theirs. */
const newestVersionOf = (connection: GroupLag['connection']): string | undefined =>
  connection && versionText(connection.connectionSet.reduce((newest, { version }) => Math.max(newest, version), 0));

async function allGroups(context: Context, cluster: string | undefined): Promise<View> {
  const used = await emptyWithoutBrokers(context, cluster, context.admin.lag.all(cluster));
  const { missed, failed } = await missedGroups(context, [], cluster);
  if (missed !== '') context.printNote(`warning: the lags may be higher, because there is no master of ${missed}`);
  const lines = alignedLines(
    ['#Group', '#Count', '#Version', '#Type', '#Model', '#TPS', '#Diff Total'],
    used.map(({ group, online, connection, consumeTps, lag, lite }) => [
      group,
      online,
      online > 0 ? newestVersionOf(connection) : 'OFFLINE',
      lite === undefined ? connection?.consumeType : 'LITE',
      connection?.messageModel,
      Math.round(consumeTps),
      lag,
    ]),
  );
  const json = used.map(({ group, online, consumeTps, lag }) => ({ group, online, lag, consumeTps }));
  return { json, lines, failed };
}
