import { ClientError } from '@batonmq/admin';
import { mapLimited, suggestedCommand } from '@batonmq/admin/internals';
import { clusterChange } from '../cli/cluster-change';
import { requiredText } from '../cli/flags';
import { done } from '../output/view';

export const resumeLiteTopic = clusterChange({
  flags: {
    group: requiredText('-g, --group <name>', 'lite group'),
    topic: requiredText('-t, --topic <name>', 'parent topic'),
    liteTopic: requiredText('-l, --liteTopic <name>', 'lite topic'),
  },
  defaultClusters: ({ admin }, { topic }) => admin.topics.clustersOf(topic),
  async run({ admin }, { group, topic, liteTopic }, missed) {
    const results = await mapLimited(await admin.topics.masters(topic), async ({ address, brokerName }) => ({
      brokerName,
      ...(await admin.liteTopics.reset(address, { group, topic, liteTopic, isPreview: false })),
    }));
    const found = results.filter(({ liteTopicCount }) => liteTopicCount > 0);
    if (found.length === 0 && missed.length === 0) {
      throw new ClientError('NOT_FOUND', `${topic} has no lite topic ${liteTopic}`);
    }

    const blocked = found.find(({ blockedMs }) => blockedMs > 0);
    if (blocked !== undefined) {
      const { brokerName, blockedMs, consumerOffset } = blocked;
      const selection = ['-g', group, '-t', topic, '-l', liteTopic, '-b', brokerName];
      const command = suggestedCommand(
        ['resetOffsetByTime', ...selection, '-o', String(consumerOffset)],
        admin.nameServers.addresses,
      );
      const text = `${liteTopic} is being handled, or waits for a retry, for up to ${Math.ceil(blockedMs / 1000)} s`;
      throw new ClientError('REQUEST_FAILED', text, {
        hint: `to deliver it now, even beside a running handler: ${command}`,
      });
    }
    return done(found.map(({ brokerName }) => `${group} gets ${liteTopic} from ${brokerName} without a wait`));
  },
});
