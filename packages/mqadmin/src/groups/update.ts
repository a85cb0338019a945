import { ClientError, type GroupConfig } from '@batonmq/admin';
import { mayHave, GROUP_KEYS, changeEach } from '@batonmq/admin/internals';
import { absent } from '../cli/absence';
import { clusterQuery } from '../cli/cluster-query';
import { brokerOrCluster, requiredText, text, integer, integerOr, brokerSelectorOf, trueOrFalse } from '../cli/flags';
import { clusterChange } from '../cli/cluster-change';
import { readList } from '../cli/read-file';
import { done, properties, type View } from '../output/view';
import { groupLine } from '../output/settings-lines';

export const updateSubGroup = clusterChange({
  flags: {
    group: requiredText('-g, --groupName <name>', 'consumer group'),
    ...brokerOrCluster,
    consumeEnable: trueOrFalse('-s, --consumeEnable <true|false>', 'whether it may consume'),
    consumeFromMinEnable: trueOrFalse(
      '-m, --consumeFromMinEnable <true|false>',
      'stored for compatibility; brokers ignore it',
    ),
    consumeBroadcastEnable: trueOrFalse(
      '-d, --consumeBroadcastEnable <true|false>',
      'whether its members may broadcast',
    ),
    consumeMessageOrderly: trueOrFalse(
      '-o, --consumeMessageOrderly <true|false>',
      'FIFO consumption, for gRPC clients',
    ),
    retryQueueNums: integer('-q, --retryQueueNums <count>', 'queues of its retry topic'),
    retryMaxTimes: integer('-r, --retryMaxTimes <count>', 'retries before a message is dead-lettered'),
    groupRetryPolicy: text('-p, --groupRetryPolicy <json>', 'retry backoff, for gRPC clients'),
    brokerId: integer('-i, --brokerId <id>', 'which replica to read from'),
    whichBrokerWhenConsumeSlowly: integer(
      '-w, --whichBrokerWhenConsumeSlowly <id>',
      'replica to read from when lagging',
    ),
    notifyConsumerIdsChangedEnable: trueOrFalse(
      '-a, --notifyConsumerIdsChanged <true|false>',
      'notify consumers of membership changes',
    ),
    attributes: text('--attributes <list>', '+a=b,+c=d,-e: sets and removes'),
  },
  async run({ admin }, { group, brokerAddr, clusterName, groupRetryPolicy, attributes, ...settings }) {
    const masters = await admin.brokers.masters(brokerSelectorOf({ brokerAddr, clusterName }));
    const given = Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined));
    const configAt = (address: string) => admin.groups.findConfig(address, group);
    const written = await changeEach(masters, async ({ address }): Promise<GroupConfig> => {
      const { attributes: _kept, ...now } = (await configAt(address)) ?? { groupName: group };
      const config = {
        ...now,
        ...given,
        groupName: group,
        ...(groupRetryPolicy === undefined
          ? {}
          : { groupRetryPolicy: readJsonFlag('--groupRetryPolicy', groupRetryPolicy) }),
        ...(attributes === undefined ? {} : { attributes: attributesOf(attributes) }),
      };
      await admin.groups.save(address, config);
      // Only the broker knows the defaults and the merged attributes.
      return (await configAt(address)) ?? config;
    });
    return done(
      [
        ...masters.map(({ address }) => `create subscription group to ${address} success.`),
        ...new Set(written.map(groupLine)),
      ],
      written,
    );
  },
});

function readJsonFlag(flag: string, value: string): unknown {
  try {
    return JSON.parse(value);
  } catch (cause) {
    throw new ClientError('BAD_OPTION', `${flag} is not JSON: ${(cause as Error).message}`, { cause });
  }
}

/** Converts `+a=b,-c` to the wire format `{"+a":"b","-c":""}`. */
const attributesOf = (list: string): Record<string, string> =>
  Object.fromEntries(
    list.split(',').map((item) => {
      const [name = '', ...value] = item.trim().split('=');
      return [name, value.join('=')];
    }),
  );

/** What `getConsumerConfig --json` and RocketMQ's exports have besides the settings. */
const EXPORTED_KEYS = ['cluster', 'brokerName', 'groupSysFlag', 'consumeTimeoutMinute', 'subscriptionDataSet'];

export const updateSubGroupList = clusterChange({
  flags: {
    file: requiredText('-f, --filename <file>', 'JSON: a list of groups as getConsumerConfig --json prints them'),
    ...brokerOrCluster,
  },
  async run(context, { file, ...where }) {
    const { admin } = context;
    const groups = readList<GroupConfig>(context, file, [...GROUP_KEYS, ...EXPORTED_KEYS]);
    const masters = await admin.brokers.masters(brokerSelectorOf(where));
    await changeEach(masters, ({ address }) => admin.groups.saveAll(address, groups));
    return done(masters.map(({ address }) => `created ${groups.length} groups at ${address}`));
  },
});

export const getConsumerConfig = clusterQuery({
  flags: { group: requiredText('-g, --groupName <name>', 'consumer group') },
  async run({ admin }, { group }): Promise<View> {
    const found = await Promise.all(
      (await admin.brokers.masters()).map(async ({ address, cluster, brokerName }) => {
        const config = await admin.groups.findConfig(address, group);
        return config === undefined
          ? []
          : [{ cluster, brokerName, groupRetryPolicy: { type: 'CUSTOMIZED' }, ...config }];
      }),
    );
    const configs = found.flat();
    if (configs.length === 0) throw new ClientError('NOT_FOUND', `no broker has the consumer group ${group}`);
    const lines = configs.flatMap(({ cluster, brokerName, ...config }) => [
      `${'='.repeat(29)}${cluster}:${brokerName}${'='.repeat(29)}`,
      ...properties(new Map(Object.entries(config).map(([key, value]) => [key, textOfValue(value)]))),
    ]);
    return { json: configs, lines };
  },
});

const textOfValue = (value: unknown): string => (typeof value === 'object' ? JSON.stringify(value) : String(value));

export const deleteSubGroup = clusterChange({
  destructive: true,
  flags: {
    group: requiredText('-g, --groupName <name>', 'consumer group'),
    ...brokerOrCluster,
    removeOffset: trueOrFalse('-r, --removeOffset <true|false>', 'also delete its offsets (default: false)'),
  },
  async run({ admin, confirmAction, printNote }, { group, removeOffset = false, ...where }, missed) {
    const which = brokerSelectorOf(where);
    const masters = await admin.brokers.masters(which);
    const holders = await mayHave(masters, (address) => admin.groups.findConfig(address, group));
    const there = holders.map(({ address }) => address);
    const what =
      there.length === 0
        ? `what remains of the consumer group ${group}`
        : `the consumer group ${group} from ${there.join(', ')}`;
    const offsets = removeOffset ? ', with its offsets' : '';
    await confirmAction(`delete ${what}${offsets}, with its retry and dead-letter topics`);

    // An earlier deletion may have left the offsets or the topics behind.
    await changeEach(removeOffset ? masters : holders, ({ address }) =>
      admin.groups.delete(address, group, removeOffset),
    );
    await admin.groups.deleteTopics(group, which, (topic) =>
      printNote(`warning: if the topic ${topic} exists, it remains, because you have no rights on it`),
    );
    if (there.length === 0 && missed.length === 0) {
      const rest = removeOffset ? '; any offsets of it are deleted' : '';
      return absent(`none of these brokers has the group ${group}${rest}`);
    }
    return done(there.map((address) => `delete subscription group [${group}] from broker [${address}] success.`));
  },
});

export const setConsumeMode = clusterChange({
  flags: {
    topic: requiredText('-t, --topicName <name>', 'topic'),
    group: requiredText('-g, --groupName <name>', 'consumer group'),
    mode: requiredText('-m, --mode <PULL|POP>', 'consumption mode of its members'),
    popShareQueueNum: integerOr(0, '-q, --popShareQueueNum <count>', 'with POP: members that share a queue'),
    ...brokerOrCluster,
  },
  async run({ admin }, { topic, group, mode, popShareQueueNum, ...where }) {
    if (mode !== 'PULL' && mode !== 'POP') throw new ClientError('BAD_OPTION', `--mode is PULL or POP, not ${mode}`);
    const masters = await admin.brokers.masters(brokerSelectorOf(where));
    await changeEach(masters, ({ address }) =>
      admin.groups.setConsumeMode(address, { topic, consumerGroup: group, mode, popShareQueueNum }),
    );
    return done([
      ...masters.map(({ address }) => `set consume mode to ${address} success.`),
      `topic[${topic}] group[${group}] consume mode[${mode}] popShareQueueNum[${popShareQueueNum}]`,
    ]);
  },
});
