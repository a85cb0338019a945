import { ClientError, type BrokerSelector, type MessageQueue } from '@batonmq/admin';
import { clusterChange } from '../cli/cluster-change';
import { flag, requiredText, requiredTime, text, integer, trueOrFalse } from '../cli/flags';
import type { Context } from '../cli/subcommand';
import { counted } from '../output/counted';
import { done, table, timeText, type View } from '../output/view';

const groupAndTopic = {
  group: requiredText('-g, --group <name>', 'consumer group'),
  topic: requiredText('-t, --topic <name>', 'topic'),
};
const force = trueOrFalse(
  '-f, --force <true|false>',
  'ignored (RocketMQ compatibility): offsets move forward and back',
);
const cluster = text('-c, --cluster <name>', 'only the brokers of this cluster');

const clustersOfTopic = ({ admin }: Context, { topic }: { topic: string }) => admin.topics.clustersOf(topic);

const offsetTable = (moved: readonly (MessageQueue & { offset: number })[]): View =>
  table(moved, {
    '#brokerName': ({ brokerName }) => brokerName,
    '#queueId': ({ queueId }) => queueId,
    '#offset': ({ offset }) => offset,
  });

function targetText(to: number | 'end'): string {
  if (to === 'end') return 'the end';
  return to === 0 ? 'the beginning' : timeText(to);
}

async function resetAll(
  { admin, confirmAction }: Context,
  selector: BrokerSelector,
  group: string,
  topic: string,
  to: number | 'end',
): Promise<View> {
  const plan = await admin.offsets.planReset(group, topic, to, selector);
  await confirmAction(
    `reset the offsets of the group ${group} in ${topic} to ${targetText(to)}; it is ${counted(plan.lag, 'message')} behind now`,
  );
  return offsetTable(await plan.apply());
}

export const resetOffsetByTime = clusterChange({
  destructive: true,
  flags: {
    ...groupAndTopic,
    timestamp: requiredTime('-s, --timestamp <time>', 'now, ms since 1970, or yyyy-MM-dd#HH:mm:ss:SSS; -1: the end'),
    force,
    cplus: flag('--cplus', 'ignored (RocketMQ compatibility): works for all client languages'),
    broker: text('-b, --broker <address>', 'with -q: one broker'),
    queueId: integer('-q, --queue <id>', 'with -b: one queue'),
    offset: integer('-o, --offset <offset>', 'with -q: target offset, instead of a time'),
    cluster: text('-c, --cluster <name>', 'only the brokers of this cluster'),
  },
  defaultClusters: clustersOfTopic,
  async run(context, { group, topic, timestamp, broker, queueId, offset, cluster: name }) {
    if (queueId === undefined) {
      return resetAll(context, { cluster: name, address: broker }, group, topic, timestamp < 0 ? 'end' : timestamp);
    }
    if (broker === undefined) throw new ClientError('BAD_OPTION', '-q, --queue needs -b, --broker');
    const [location] = await context.admin.topics.masters(topic, { address: broker });
    const queue = { topic, brokerName: location?.brokerName ?? '', queueId };
    const target = offset ?? (await context.admin.messages.offsetAt(queue, timestamp));
    await context.confirmAction(
      `reset the group ${group} in queue ${queueId} of ${topic} at ${broker} to offset ${target}`,
    );
    const moved = await context.admin.groups.reset(broker, group, topic, { queueId, offset: target });
    return { ...offsetTable(moved), lines: [`reset consumer offset to ${target}`] };
  },
});

export const skipAccumulatedMessage = clusterChange({
  destructive: true,
  flags: { ...groupAndTopic, force, cluster },
  defaultClusters: clustersOfTopic,
  async run(context, { group, topic, cluster: name }) {
    return resetAll(context, { cluster: name }, group, topic, 'end');
  },
});

/** Computes offsets locally, for brokers without server-side reset. Online consumers would overwrite them. */
export const resetOffsetByTimeOld = clusterChange({
  destructive: true,
  flags: {
    ...groupAndTopic,
    timestamp: requiredTime('-s, --timestamp <time>', 'ms since 1970, or yyyy-MM-dd#HH:mm:ss:SSS'),
    force,
    cluster,
  },
  defaultClusters: clustersOfTopic,
  async run({ admin, confirmAction }, { group, topic, timestamp, cluster: name }) {
    const plan = await admin.offsets.planOfflineReset(group, topic, timestamp, { cluster: name });
    await confirmAction(
      `reset the offsets of the group ${group} in ${counted(plan.queueCount, 'queue')} of ${topic} to ${timeText(timestamp)}`,
    );
    return table(await plan.apply(), {
      '#brokerName': ({ brokerName }) => brokerName,
      '#queueId': ({ queueId }) => queueId,
      '#brokerOffset': ({ brokerOffset }) => brokerOffset,
      '#consumerOffset': ({ consumerOffset }) => consumerOffset,
      '#resetOffset': ({ resetOffset }) => resetOffset,
    });
  },
});

export const cloneGroupOffset = clusterChange({
  destructive: true,
  flags: {
    from: requiredText('-s, --srcGroup <name>', 'group to copy from'),
    to: requiredText('-d, --destGroup <name>', 'group whose offsets are overwritten'),
    topic: requiredText('-t, --topic <name>', 'topic'),
    offline: trueOrFalse('-o, --offline <true|false>', 'ignored (RocketMQ compatibility)'),
  },
  defaultClusters: clustersOfTopic,
  async run({ admin, confirmAction }, { from, to, topic }) {
    const plan = await admin.offsets.planClone(from, to, topic);
    await confirmAction(`overwrite the offsets of the group ${to} in ${topic} with those of ${from}`);
    await plan.apply();
    return done([`clone group offset success. srcGroup[${from}], destGroup=[${to}], topic[${topic}]`]);
  },
});
