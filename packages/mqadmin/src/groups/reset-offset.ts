import { ClientError, type MessageQueue, type MovePlan } from '@batonmq/admin';
import type { ResetSelector, ResetTarget } from '@batonmq/admin/internals';
import { clusterChange, isBrokerName } from '../cli/cluster-change';
import { flag, readResetTime, requiredText, text, integer, trueOrFalse } from '../cli/flags';
import { TIME_FORMS } from '../cli/parse-time';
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
const liteTopic = text('-l, --liteTopic <name>', 'for a lite group: only this lite topic');
const cluster = text('-c, --cluster <name>', 'only the brokers of this cluster');

const clustersOfTopic = ({ admin }: Context, { topic }: { topic: string }) => admin.topics.clustersOf(topic);

const offsetTable = (moved: readonly (MessageQueue & { offset: number })[]): View =>
  table(moved, {
    '#brokerName': ({ brokerName }) => brokerName,
    '#queueId': ({ queueId }) => queueId,
    '#offset': ({ offset }) => offset,
  });

const liteTable = ({ queues }: MovePlan<unknown>): View =>
  table(
    queues.map(({ brokerName, liteTopicCount, replayed, skipped }) => ({
      brokerName,
      liteTopicCount,
      replayed,
      skipped,
    })),
    {
      '#brokerName': ({ brokerName }) => brokerName,
      '#liteTopics': ({ liteTopicCount }) => liteTopicCount,
      '#replayed': ({ replayed }) => replayed,
      '#skipped': ({ skipped }) => skipped,
    },
  );

const TIMESTAMP = '-s, --timestamp <time>';
const TIMESTAMP_FORMS = `${TIME_FORMS}; 0: the beginning; -1: the end`;

function targetText(to: ResetTarget): string {
  if (typeof to === 'object') return `offset ${to.offset}`;
  if (to === 'end' || to === Number.MAX_SAFE_INTEGER) return 'the end';
  return to === 0 ? 'the beginning' : timeText(to);
}

function scopeText({ queues }: MovePlan<unknown>, name: string | undefined): string {
  if (name !== undefined) return `lite topic ${name}`;
  const liteTopics = queues.reduce((sum, { liteTopicCount = 0 }) => sum + liteTopicCount, 0);
  if (liteTopics > 0) return counted(liteTopics, 'lite topic');
  const [first] = queues;
  return first !== undefined && queues.length === 1
    ? `queue ${first.queueId} at ${first.brokerName}`
    : counted(queues.length, 'queue');
}

function planText(group: string, topic: string, to: ResetTarget, plan: MovePlan<unknown>, name?: string): string {
  const queues = scopeText(plan, name);
  const more = plan.refetched > 0 ? `, and may repeat up to ${plan.refetched} that consumers have already fetched` : '';
  // The group's filter may reject any of them.
  const upTo = (count: number): string => (count > 0 ? 'up to ' : '');
  const replays = upTo(plan.replayed) + counted(plan.replayed, 'message');
  const effect = `replays ${replays} and skips ${upTo(plan.skipped)}${plan.skipped}${more}`;
  return `reset the offsets of the group ${group} in ${topic} (${queues}) to ${targetText(to)}, which ${effect}`;
}

async function reset(
  { admin, confirmAction }: Context,
  selector: ResetSelector,
  group: string,
  topic: string,
  to: ResetTarget,
): Promise<View> {
  const plan = await admin.offsets.planReset(group, topic, to, selector);
  await confirmAction(planText(group, topic, to, plan, selector.liteTopic));
  const moved = await plan.apply();
  if (plan.queues.some(({ liteTopicCount }) => liteTopicCount !== undefined)) return liteTable(plan);
  if (selector.queueId === undefined) return offsetTable(moved);
  return {
    ...offsetTable(moved),
    lines: plan.queues.map(({ resetOffset }) => `reset consumer offset to ${resetOffset}`),
  };
}

/** RocketMQ's tool demands -s even with -o, so scripts pass any value there. @throws ClientError BAD_OPTION */
function targetOf(timestamp: string | undefined, offset: number | undefined): ResetTarget {
  if (offset !== undefined) return { offset };
  if (timestamp === undefined) throw new ClientError('BAD_OPTION', 'either -s, --timestamp or -o, --offset is needed');
  return readResetTime(TIMESTAMP, timestamp);
}

export const resetOffsetByTime = clusterChange({
  destructive: true,
  takesBrokerName: true,
  flags: {
    ...groupAndTopic,
    timestamp: text(TIMESTAMP, TIMESTAMP_FORMS),
    force,
    cplus: flag('--cplus', 'ignored (RocketMQ compatibility): works for all client languages'),
    broker: text('-b, --broker <address>', 'only this broker: its address, or its name'),
    queueId: integer('-q, --queue <id>', 'with -b: only this queue'),
    offset: integer('-o, --offset <offset>', 'with -q or -l: the next offset to consume; -s is then ignored'),
    liteTopic,
    cluster,
  },
  defaultClusters: clustersOfTopic,
  checkOptions({ timestamp, broker, queueId, offset, liteTopic }) {
    if (offset !== undefined && (queueId ?? liteTopic) === undefined) {
      throw new ClientError('BAD_OPTION', '-o, --offset needs -q, --queue and -b, --broker, or -l, --liteTopic', {
        hint: 'each queue has its own offsets, which consumerProgress lists',
      });
    }
    if (queueId !== undefined && broker === undefined) {
      throw new ClientError('BAD_OPTION', '-q, --queue needs -b, --broker');
    }
    targetOf(timestamp, offset);
  },
  async run(context, { group, topic, timestamp, broker, queueId, offset, liteTopic, cluster: name }) {
    const where = broker !== undefined && isBrokerName(broker) ? { brokerName: broker } : { address: broker };
    return reset(context, { ...where, cluster: name, queueId, liteTopic }, group, topic, targetOf(timestamp, offset));
  },
});

export const skipAccumulatedMessage = clusterChange({
  destructive: true,
  flags: { ...groupAndTopic, force, liteTopic, cluster },
  defaultClusters: clustersOfTopic,
  async run(context, { group, topic, liteTopic, cluster: name }) {
    return reset(context, { cluster: name, liteTopic }, group, topic, 'end');
  },
});

/** Computes offsets locally, for brokers without server-side reset. Online consumers would overwrite them. */
export const resetOffsetByTimeOld = clusterChange({
  destructive: true,
  flags: { ...groupAndTopic, timestamp: requiredText(TIMESTAMP, TIMESTAMP_FORMS), force, cluster },
  defaultClusters: clustersOfTopic,
  checkOptions: ({ timestamp }) => readResetTime(TIMESTAMP, timestamp),
  async run({ admin, confirmAction }, { group, topic, timestamp, cluster: name }) {
    const to = readResetTime(TIMESTAMP, timestamp);
    const plan = await admin.offsets.planOfflineReset(group, topic, to, { cluster: name });
    await confirmAction(planText(group, topic, to, plan));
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
