import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { clusterQuery } from '../cli/cluster-query';
import { brokerSelectorOf, flag, requiredText, text, type ValuesOf } from '../cli/flags';
import { jsonLines, type View } from '../output/view';
import { overwriteFlag, writeOutputFile } from './output-file';

const outputFlags = {
  folder: text('-f, --filePath <folder>', 'output directory (default: standard output)'),
  overwrite: overwriteFlag,
};

/** Prints by default, unlike RocketMQ's tool, which writes to /tmp/rocketmq/export. */
function exported(json: unknown, { folder: path, overwrite }: ValuesOf<typeof outputFlags>, name: string): View {
  const lines = jsonLines(json);
  if (path === undefined) return { json, lines };
  mkdirSync(path, { recursive: true });
  const file = join(path, name);
  writeOutputFile(file, `${lines.join('\n')}\n`, overwrite);
  return { json: { file }, lines: [`export ${file} success`] };
}

export const exportMetadata = clusterQuery({
  mustBeComplete: true,
  flags: {
    cluster: text('-c, --clusterName <name>', 'a cluster'),
    broker: text('-b, --brokerAddr <address>', 'or one broker'),
    ...outputFlags,
    onlyTopics: flag('-t, --topic', 'only topics'),
    onlyGroups: flag('-g, --subscriptionGroup', 'only consumer groups'),
    special: flag('-s, --specialTopic', 'with retry and dead letter topics'),
  },
  async run({ admin }, { cluster, broker, onlyTopics, onlyGroups, special, ...output }) {
    const selector = brokerSelectorOf({ brokerAddr: broker, clusterName: cluster });
    const options = { withTopics: !onlyGroups, withGroups: !onlyTopics, withSpecialTopics: special };
    const json = await admin.exportMetadata(selector, options);
    return exported(json, output, 'metadata.json');
  },
});

export const exportConfigs = clusterQuery({
  mustBeComplete: true,
  flags: { cluster: requiredText('-c, --clusterName <name>', 'a cluster'), ...outputFlags },
  async run({ admin }, { cluster, ...output }) {
    const locations = await admin.brokers.find({ cluster });
    const brokers = await Promise.all(
      locations.map(async ({ brokerName, brokerId, address }) => {
        const config = await admin.brokers.config(address);
        return [`${brokerName}:${brokerId}`, Object.fromEntries(config)] as const;
      }),
    );
    const nameServers = await admin.nameServers.config();
    const json = {
      clusterScale: { namesrvSize: nameServers.size, brokerSize: locations.length },
      brokerConfigs: Object.fromEntries(brokers),
      nameServerConfigs: Object.fromEntries(
        [...nameServers].map(([address, values]) => [address, Object.fromEntries(values)]),
      ),
    };
    return exported(json, output, 'configs.json');
  },
});

export const exportMetrics = clusterQuery({
  mustBeComplete: true,
  flags: { cluster: requiredText('-c, --clusterName <name>', 'a cluster'), ...outputFlags },
  async run({ admin }, { cluster, ...output }) {
    const masters = await admin.brokers.masters({ cluster });
    const brokers = await Promise.all(
      masters.map(async ({ brokerName, address }) => {
        const [status, topics, groups] = await Promise.all([
          admin.brokers.status(address),
          admin.topics.configs(address),
          admin.groups.configs(address),
        ]);
        const counts = { topicSize: topics.length, groupSize: groups.length };
        return [brokerName, { ...counts, runtime: Object.fromEntries(status) }] as const;
      }),
    );
    return exported({ evaluateReport: Object.fromEntries(brokers) }, output, 'metrics.json');
  },
});
