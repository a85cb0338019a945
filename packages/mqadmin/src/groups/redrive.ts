import { ClientError } from '@batonmq/admin';
import { codeOf } from '@batonmq/host';
import { mayHave } from '../brokers/may-have';
import { clusterChange } from '../cli/cluster-change';
import { integer, requiredText, text } from '../cli/flags';
import { counted } from '../output/counted';
import { done } from '../output/view';

export const redriveDeadLetters = clusterChange({
  flags: {
    group: requiredText('-g, --groupName <name>', 'consumer group'),
    max: integer('-m, --max <count>', 'maximum number of messages (default: all)'),
    topic: text(
      '-t, --topic <name>',
      "publish to this topic, for all its groups (default: only this group's consumers)",
    ),
  },
  async defaultClusters({ admin }, { group }) {
    try {
      return await admin.topics.clustersOf(`%DLQ%${group}`);
    } catch (error) {
      if (codeOf(error) !== 'NO_ROUTE') throw error;
      // The only dead letters may be on a replica group that is down.
      const masters = await admin.brokers.masters({});
      const holders = await mayHave(masters, (address) => admin.groups.findConfig(address, group));
      return [...new Set(holders.map(({ cluster }) => cluster))];
    }
  },
  async run({ admin }, { group, max, topic }, missed) {
    const redriven = await admin.deadLetters.redrive(group, { max, topic });
    if (redriven === 0 && !(await admin.groups.exists(group))) {
      throw new ClientError('NOT_FOUND', `no master has the group ${group}`);
    }
    const remaining = await admin.deadLetters.count(group);
    const where = missed.length > 0 ? ' on the running brokers' : '';
    const line = `redrove ${counted(redriven, 'dead letter')} of the group ${group}; ${remaining} remain${where}`;
    return { ...done([line]), isAboutAllGroups: true };
  },
});
