import type { BrokerLocation } from '@batonmq/admin';
import { forEachBroker } from '../brokers/for-each-broker';
import { brokerWait } from '../cli/broker-wait';
import { clusterQuery } from '../cli/cluster-query';
import { brokerOrCluster, brokerSelectorOf, flag, integerOr, requiredText, text } from '../cli/flags';
import { table, timeText } from '../output/view';

const parent = requiredText('-p, --parentTopic <name>', 'parent topic');
const group = requiredText('-g, --group <name>', 'lite group');

const atEach = async <T>(masters: Promise<BrokerLocation[]>, read: (address: string) => Promise<T>) =>
  Promise.all((await masters).map(async ({ brokerName, address }) => ({ brokerName, ...(await read(address)) })));

const expirationText = (minutes: number): string => (minutes > 0 ? `${minutes} min` : 'never');

export const getBrokerLiteInfo = clusterQuery({
  flags: {
    ...brokerOrCluster,
    clusterName: text('-c, --cluster <name>', 'the brokers of a cluster'),
    showDetail: flag('-d, --showDetail', 'also list the parent topics and their groups'),
  },
  async run({ admin }, { showDetail, ...where }) {
    const brokers = await atEach(admin.brokers.masters(brokerSelectorOf(where)), (address) =>
      admin.liteTopics.broker(address),
    );
    const { lines } = table(brokers, {
      '#Broker': (row) => row.brokerName,
      '#Lite Topics': (row) => row.currentLmqNum,
      '#Subscriptions': (row) => row.liteSubscriptionCount,
      '#Consumers': (row) => row.eventMapSize,
      '#In Flight': (row) => row.orderInfoCount,
    });
    const parents = brokers.flatMap(({ brokerName, topicMeta, groupMeta }) =>
      Object.entries(topicMeta).map(([topic, minutes]) => ({
        brokerName,
        topic,
        minutes,
        groups: groupMeta[topic] ?? [],
      })),
    );
    const details = table(parents, {
      '#Broker': (row) => row.brokerName,
      '#Parent Topic': (row) => row.topic,
      '#Expiration': (row) => expirationText(row.minutes),
      '#Groups': (row) => row.groups.join(','),
    });
    return { json: brokers, lines: showDetail ? [...lines, '', ...details.lines] : lines };
  },
});

export const getParentTopicInfo = clusterQuery({
  flags: { parent },
  async run({ admin }, { parent }) {
    return table(await atEach(admin.topics.masters(parent), (address) => admin.liteTopics.parent(address, parent)), {
      '#Broker': (row) => row.brokerName,
      '#Lite Topics': (row) => row.liteTopicCount,
      '#Expiration': (row) => expirationText(row.ttl),
      '#Groups': (row) => row.groups.join(','),
    });
  },
});

export const getLiteTopicInfo = clusterQuery({
  flags: {
    parent,
    liteTopic: requiredText('-l, --liteTopic <name>', 'lite topic'),
    showClientId: flag('-s, --showClientId', 'list the subscribers instead of counting them'),
  },
  async run({ admin }, { parent, liteTopic, showClientId }) {
    return table(
      await atEach(admin.topics.masters(parent), (address) => admin.liteTopics.topic(address, parent, liteTopic)),
      {
        '#Broker': (row) => row.brokerName,
        '#Min Offset': (row) => row.topicOffset?.minOffset,
        '#Max Offset': (row) => row.topicOffset?.maxOffset,
        '#Last Updated': (row) => timeText(row.topicOffset?.lastUpdateTimestamp ?? 0),
        '#Gets New Messages': (row) => String(row.shardingToBroker),
        '#Subscribers': ({ subscriber }) =>
          showClientId ? subscriber.map((one) => `${one.group}/${one.clientId}`).join(',') : subscriber.length,
      },
    );
  },
});

export const getLiteClientInfo = clusterQuery({
  flags: {
    parent,
    group,
    clientId: requiredText('-c, --clientId <id>', 'consumer, as getLiteGroupInfo lists it'),
    showDetail: flag('-s, --showDetail', 'list its lite topics instead of counting them'),
  },
  async run({ admin }, { parent, group, clientId, showDetail }) {
    return table(
      await atEach(admin.topics.masters(parent), (address) =>
        admin.liteTopics.client(address, parent, group, clientId),
      ),
      {
        '#Broker': (row) => row.brokerName,
        '#Last Seen': (row) => timeText(row.lastAccessTime),
        '#Lite Topics': ({ liteTopicCount, liteTopicSet }) => {
          if (liteTopicCount < 0) return 'unknown consumer';
          return showDetail ? liteTopicSet.map((name) => name.split('$').at(-1)).join(',') : liteTopicCount;
        },
      },
    );
  },
});

export const getLiteGroupInfo = clusterQuery({
  flags: {
    parent,
    group,
    liteTopic: text('-l, --liteTopic <name>', 'one lite topic'),
    topK: integerOr(20, '-k, --topK <count>', 'lite topics with the largest lag to list per broker'),
  },
  async run({ admin }, { parent, group, ...options }) {
    const brokers = await atEach(admin.topics.masters(parent), (address) =>
      admin.liteTopics.group(address, group, options),
    );
    const totals = table(brokers, {
      '#Broker': (row) => row.brokerName,
      '#Lag': (row) => (row.batonMeasuredAt === 0 ? 'measuring; ask again' : row.totalLagCount),
      '#Oldest Unacked': (row) => timeText(row.earliestUnconsumedTimestamp),
      '#Measured': (row) => timeText(row.batonMeasuredAt ?? 0),
      '#Consumers': (row) => row.batonClients.join(','),
    });
    const largest = brokers.flatMap(({ brokerName, lagCountTopK }) =>
      lagCountTopK.map((lag) => ({ brokerName, ...lag })),
    );
    const details = table(largest, {
      '#Broker': (row) => row.brokerName,
      '#Lite Topic': (row) => row.liteTopic,
      '#Lag': (row) => row.lagCount,
      '#Oldest Unacked': (row) => timeText(row.earliestUnconsumedTimestamp),
    });
    return largest.length === 0 ? totals : { json: brokers, lines: [...totals.lines, '', ...details.lines] };
  },
});

export const triggerLiteDispatch = clusterQuery({
  mustBeComplete: true,
  flags: {
    parent,
    group,
    clientId: text('-c, --clientId <id>', 'one consumer'),
    brokerName: text('-b, --brokerName <name>', 'one replica group'),
  },
  async run(context, { parent, group, clientId, brokerName }) {
    const { admin } = context;
    await brokerWait(context).forRegistration({ brokerName, topic: parent });
    return forEachBroker(
      await admin.topics.masters(parent, { brokerName }),
      ({ address }) => admin.liteTopics.dispatch(address, group, clientId),
      (address) => `dispatched to ${group} at ${address}`,
    );
  },
});
