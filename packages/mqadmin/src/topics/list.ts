import { mapLimited } from '@batonmq/admin/internals';
import { clusterQuery } from '../cli/cluster-query';
import { flag, requiredText, text } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { alignedLines, jsonLines, table, timeText } from '../output/view';

export const topicList = clusterQuery({
  flags: { withClusters: flag('-c, --clusterModel', 'with the clusters and consumer groups of each topic') },
  async run({ admin }, { withClusters }) {
    const topics = await admin.topics.list();
    if (!withClusters) return { json: topics, lines: topics };
    const listed = topics.filter((topic) => !/^%(RETRY|DLQ)%/.test(topic));
    const rows = await mapLimited(listed, async (topic) => {
      const [clusters, groups] = await Promise.all([admin.topics.clustersOf(topic), admin.topics.groupsOf(topic)]);
      return { topic, clusters, groups };
    });
    return table(rows, {
      '#Cluster Name': ({ clusters }) => clusters.join(','),
      '#Topic': ({ topic }) => topic,
      '#Consumer Group': ({ groups }) => groups.join(','),
    });
  },
});

export const topicRoute = subcommand({
  flags: {
    topic: requiredText('-t, --topic <name>', 'topic'),
    asList: flag('-l, --list', 'one line per broker instead of JSON'),
  },
  async run({ admin }, { topic, asList }) {
    const [route, { clusters }] = await Promise.all([admin.topics.route(topic), admin.clusterInfo()]);
    const clusterOf = (name: string): string => [...clusters].find(([, names]) => names.includes(name))?.[0] ?? '';
    const brokerDatas = [...route.brokers.values()].map(({ brokerName, addresses }) => ({
      brokerAddrs: Object.fromEntries(addresses),
      brokerName,
      cluster: clusterOf(brokerName),
    }));
    const json = { brokerDatas, queueDatas: route.queues };
    if (!asList) return { json, lines: jsonLines(json) };
    const rows = route.queues.map((queue) => [
      clusterOf(queue.brokerName),
      queue.brokerName,
      [...(route.brokers.get(queue.brokerName)?.addresses ?? [])].map(([id, address]) => `${id}=${address}`).join(','),
      queue.readQueueNums,
      queue.writeQueueNums,
      queue.perm,
    ]);
    const sum = (key: 'readQueueNums' | 'writeQueueNums'): number =>
      route.queues.reduce((all, one) => all + one[key], 0);
    const header = ['#ClusterName', '#BrokerName', '#BrokerAddrs', '#ReadQueue', '#WriteQueue', '#Perm'];
    const total = ['Total:', route.queues.length, '', sum('readQueueNums'), sum('writeQueueNums'), ''];
    return { json, lines: alignedLines(header, [...rows, total]) };
  },
});

export const topicStatus = clusterQuery({
  flags: {
    topic: requiredText('-t, --topic <name>', 'topic'),
    cluster: text('-c, --cluster <name>', 'ignored (RocketMQ compatibility): the topic route is used'),
  },
  async run({ admin }, { topic }) {
    const { queues, putTps } = await admin.topics.status(topic);
    const { lines } = table(queues, {
      '#Broker Name': ({ brokerName }) => brokerName,
      '#QID': ({ queueId }) => queueId,
      '#Min Offset': ({ minOffset }) => minOffset,
      '#Max Offset': ({ maxOffset }) => maxOffset,
      '#Last Updated': ({ lastUpdateTimestamp }) => timeText(lastUpdateTimestamp),
    });
    const delayed = await admin.topics.delayed(topic);
    const totals = [`Topic Put TPS: ${putTps.toFixed(2)}`];
    // Otherwise the output is RocketMQ's, which scripts may parse.
    if (delayed.count > 0) totals.push(`Delayed Messages: ${delayed.isComplete ? '' : 'at least '}${delayed.count}`);
    return { json: { queues, putTps, delayed }, lines: [...lines, '', ...totals] };
  },
});

export const topicClusterList = subcommand({
  flags: { topic: requiredText('-t, --topic <name>', 'topic') },
  async run({ admin }, { topic }) {
    const clusters = await admin.topics.clustersOf(topic);
    return { json: clusters, lines: clusters };
  },
});
