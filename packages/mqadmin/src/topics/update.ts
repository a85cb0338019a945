import { ClientError, type Admin, type BrokerLocation, type TopicConfig } from '@batonmq/admin';
import {
  mayHave,
  TOPIC_KEYS,
  allocateAveragely,
  attributeChangesOf,
  changeEach,
  mapLimited,
  queueCountsOf,
  type QueueChange,
} from '@batonmq/admin/internals';
import {
  brokerOrCluster,
  requiredText,
  requiredInteger,
  text,
  integer,
  brokerSelectorOf,
  trueOrFalse,
} from '../cli/flags';
import { absent, lacks, withAbsence } from '../cli/absence';
import { clusterChange } from '../cli/cluster-change';
import { readList } from '../cli/read-file';
import { subcommand } from '../cli/subcommand';
import { counted } from '../output/counted';
import { done } from '../output/view';
import { topicLine } from '../output/settings-lines';
import { confirmRetention } from '../retention/confirm-expiry';
import { addToOrderList, allowUnread, checkQueueCounts, printDraining, printRemainingSteps } from './queue-changes';

const UNIT = 1;
const UNIT_SUBSCRIPTION = 2;
/** The queues of a new topic, as in RocketMQ's tool. */
const USUAL_QUEUES = 8;
const USUAL_LISTED_QUEUES = 16;

export const updateTopic = clusterChange({
  mayBeDestructive: true,
  flags: {
    topic: requiredText('-t, --topic <name>', 'topic'),
    ...brokerOrCluster,
    readQueues: integer('-r, --readQueueNums <count>', 'queues to read from (default: unchanged, or 8; at least -w)'),
    writeQueues: integer('-w, --writeQueueNums <count>', 'queues to write to (default: unchanged, or 8)'),
    perm: integer('-p, --perm <bits>', '2 write, 4 read, 6 both (default: unchanged, or 6)'),
    order: trueOrFalse('-o, --order <true|false>', 'whether its queues stay in the route when a broker is down'),
    unit: trueOrFalse('-u, --unit <true|false>', 'whether it is a unit topic'),
    unitSub: trueOrFalse('-s, --hasUnitSub <true|false>', 'whether units subscribe to it'),
    attributes: text('-a, --attributes <list>', '+a=b,+c=d,-e: sets and removes; +reserve.time=HOURS is the retention'),
    allowUnread,
  },
  async run(context, options, missed) {
    const { admin } = context;
    const { topic, readQueues, writeQueues, perm, order, unit, unitSub, attributes, ...where } = options;
    const masters = await admin.brokers.masters(brokerSelectorOf(where), topic);
    const resized = new Map<string, Omit<TopicConfig, 'attributes'>>();
    const expansion = admin.topicExpansion();

    const given = { readQueueNums: readQueues, writeQueueNums: writeQueues };
    const steps = masters.map((master) => ({
      ...master,
      plan: admin.topics.findConfig(master.address, topic).then((before) => {
        const after = { topicName: topic, ...queueCountsOf(given, before, USUAL_QUEUES) };
        return { master, before, after };
      }),
    }));
    const plans = steps.map(({ plan }) => plan);
    const allowsUnread = options.allowUnread;
    await checkQueueCounts(context, plans, allowsUnread, () =>
      confirmRetention(context, `create or update the topic ${topic}`, plans, () => attributeChangesOf(attributes)),
    );

    // The order list follows the masters that have changed, even if others fail.
    const saved = await changeEach(steps, async ({ address, brokerName, plan }) => {
      const { master, before: now, after } = await plan;
      const type = now === undefined ? await expansion.messageTypeOf(master, topic) : undefined;
      const flags = now?.topicSysFlag ?? 0;

      const config = {
        ...after,
        perm: perm ?? now?.perm ?? 6,
        order: order ?? now?.order ?? false,
        topicSysFlag: bit(bit(flags, UNIT, unit), UNIT_SUBSCRIPTION, unitSub),
        attributes: withMessageType(attributes, type),
      };

      await expansion.apply(master, [config], ([settings = config]) =>
        admin.topics.save(address, settings, { allowsUnread }),
      );
      if (writeQueues !== undefined) resized.set(brokerName, config);
      await printDraining(context, await plan);
      return { brokerName, config };
    }).finally(() => {
      printRemainingSteps(context, expansion);
      return admin.nameServers.resizeOrder(topic, resized);
    });

    if (order === true) {
      const counts = new Map(saved.map(({ brokerName, config }) => [brokerName, config.writeQueueNums]));
      await addToOrderList(admin, topic, counts, where.brokerAddr === undefined ? missed : undefined);
    }

    const settingsLines = saved.map(({ config }) => topicLine(config, attributes));
    const view = done(masters.map(({ address }) => `create topic to ${address} success.`));
    return { ...view, lines: [...view.lines, ...new Set(settingsLines)], failed: expansion.remaining.length > 0 };
  },
});

/** Adds the type to a list of attribute changes, unless that has its own. */
function withMessageType(changes: string | undefined, type: string | undefined): string | undefined {
  if (type === undefined || changes?.includes('message.type')) return changes;
  return changes ? `${changes},+message.type=${type}` : `+message.type=${type}`;
}

const bit = (flags: number, one: number, isSet: boolean | undefined): number =>
  isSet === undefined ? flags : isSet ? flags | one : flags & ~one;

/** Pairs the listed topics with their settings at one master, and completes their queue counts. */
async function planList(
  admin: Admin,
  master: BrokerLocation,
  topics: readonly TopicConfig[],
): Promise<(QueueChange & { readonly after: TopicConfig })[]> {
  const { address } = master;
  // A user may be allowed to change these topics, but not to list all.
  const existing = await admin.topics
    .configs(address)
    .catch(() => mapLimited(topics, ({ topicName }) => admin.topics.findConfig(address, topicName)));
  const byName = new Map(existing.map((one) => [one?.topicName, one]));
  return topics.map((topic) => {
    const before = byName.get(topic.topicName);
    return { master, before, after: { ...topic, ...queueCountsOf(topic, before, USUAL_LISTED_QUEUES) } };
  });
}

export const updateTopicList = clusterChange({
  mayBeDestructive: true,
  flags: {
    file: requiredText(
      '-f, --filename <file>',
      'JSON: a list of topics as topicStatus --json and exportMetadata print them',
    ),
    ...brokerOrCluster,
    allowUnread,
  },
  async run(context, { file, ...where }) {
    const { admin } = context;
    const topics = readList<TopicConfig>(context, file, TOPIC_KEYS);
    const masters = await admin.brokers.masters(brokerSelectorOf(where));
    const changed: string[] = [];
    const expansion = admin.topicExpansion();
    const steps = masters.map((master) => ({ ...master, plan: planList(admin, master, topics) }));
    const plans = steps.map(({ plan }) => plan);
    const allowsUnread = where.allowUnread;
    const what = `create or update ${counted(topics.length, 'topic')}`;
    await checkQueueCounts(context, plans, allowsUnread, () =>
      confirmRetention(context, what, plans, ({ after }) => after.attributes),
    );

    await changeEach(steps, async ({ plan, ...master }) => {
      const wanted = (await plan).map(({ after }) => after);
      await expansion.apply(master, wanted, (settings) =>
        admin.topics.saveAll(master.address, settings, { allowsUnread }),
      );
      changed.push(master.brokerName);
      await mapLimited(await plan, (change) => printDraining(context, change));
    }).finally(async () => {
      printRemainingSteps(context, expansion);
      for (const topic of topics.filter(({ writeQueueNums }) => writeQueueNums >= 0)) {
        await admin.nameServers.resizeOrder(topic.topicName, new Map(changed.map((name) => [name, topic])));
      }
    });
    const view = done(masters.map(({ address }) => `created ${topics.length} topics at ${address}`));
    return { ...view, failed: expansion.remaining.length > 0 };
  },
});

export const deleteTopic = clusterChange({
  destructive: true,
  flags: {
    topic: requiredText('-t, --topic <name>', 'topic'),
    clusterName: requiredText('-c, --clusterName <name>', 'the cluster to delete it from'),
  },
  async run({ admin, confirmAction }, { topic, clusterName }, missed) {
    const masters = await admin.brokers.masters({ cluster: clusterName }, topic);
    const there = await mayHave(masters, (address) => admin.topics.findConfig(address, topic));
    if (there.length === 0 && !(await admin.topics.isRouted(topic, clusterName))) {
      // `clusterChange` reports the replica groups that may still have it.
      return missed.length > 0 ? done([]) : absent(`no broker of ${clusterName} has the topic ${topic}`);
    }
    const statuses = await Promise.all(
      there.map(({ address }) => admin.topics.statusAt(address, topic).catch(() => undefined)),
    );
    const queues = statuses.flatMap((status) => status?.queues ?? []);
    const count = queues.reduce((sum, { minOffset, maxOffset }) => sum + maxOffset - minOffset, 0);
    await confirmAction(
      `delete the topic ${topic} with ${counted(count, 'message')} from ${there.map(({ address }) => address).join(', ') || 'the name servers'}`,
    );
    await admin.topics.delete(topic, { cluster: clusterName });
    return done([
      `delete topic [${topic}] from cluster [${clusterName}] success.`,
      `delete topic [${topic}] from NameServer success.`,
    ]);
  },
});

export const updateTopicPerm = clusterChange({
  flags: {
    topic: requiredText('-t, --topic <name>', 'topic'),
    perm: requiredInteger('-p, --perm <bits>', '2 write, 4 read, 6 both'),
    ...brokerOrCluster,
  },
  async run({ admin }, { topic, perm, ...where }) {
    const masters = await admin.brokers.masters(brokerSelectorOf(where), topic);
    const there = await mayHave(masters, (address) => admin.topics.findConfig(address, topic));
    if (there.length === 0) throw new ClientError('NOT_FOUND', `none of these brokers has the topic ${topic}`);
    const lines = await changeEach(there, async ({ address }) => {
      const { attributes: _unchanged, ...settings } = await admin.topics.config(address, topic);
      await admin.topics.save(address, { ...settings, perm });
      return `update topic perm from ${settings.perm} to ${perm} in ${address} success.`;
    });
    return done(lines);
  },
});

export const updateOrderConf = subcommand({
  flags: {
    topic: requiredText('-t, --topic <name>', 'topic'),
    method: requiredText('-m, --method <put|get|delete>', 'what to do'),
    queues: text('-v, --orderConf <list>', 'with put: broker-a:4;broker-b:4'),
  },
  async run({ admin }, { topic, method, queues }) {
    switch (method.trim()) {
      case 'get': {
        const orderConf = await admin.nameServers.orderOf(topic);
        return {
          json: { topic, orderConf },
          lines: [`get orderConf success. topic=[${topic}], orderConf=[${orderConf ?? ''}]`],
        };
      }
      case 'put':
        if (queues === undefined) throw new ClientError('BAD_OPTION', 'put needs -v, --orderConf');
        await admin.nameServers.setOrder(topic, queues);
        return done([`update orderConf success. topic=[${topic}], orderConf=[${queues}]`]);
      case 'delete': {
        const wasAbsent = await lacks(admin.nameServers.hasOrder(topic));
        await admin.nameServers.deleteOrder(topic);
        const view = done([`delete orderConf success. topic=[${topic}]`]);
        return withAbsence(view, wasAbsent, `no name server had an order list for ${topic}`);
      }
      default:
        throw new ClientError('BAD_OPTION', `--method is put, get or delete, not ${method}`);
    }
  },
});

export const allocateMQ = subcommand({
  flags: {
    topic: requiredText('-t, --topic <name>', 'topic'),
    members: requiredText('-i, --ipList <list>', 'addresses of consumers, comma-separated'),
  },
  async run({ admin }, { topic, members }) {
    const queues = (await admin.messages.queues(topic)).map((queue) => ({ ...queue }));
    const names = members
      .split(',')
      .map((name) => name.trim())
      .sort();
    const result = Object.fromEntries(names.map((name) => [name, allocateAveragely(name, names, queues)]));
    return { json: { result }, lines: [JSON.stringify({ result })] };
  },
});
