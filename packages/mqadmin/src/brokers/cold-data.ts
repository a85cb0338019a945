import { clusterChange } from '../cli/cluster-change';
import { brokerOrCluster, requiredText, brokerSelectorOf } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { jsonLines } from '../output/view';
import { forEachBroker } from './for-each-broker';

const group = requiredText('-g, --consumerGroup <name>', 'consumer group');

export const getColdDataFlowCtrInfo = subcommand({
  flags: brokerOrCluster,
  async run({ admin }, where) {
    const locations = await admin.brokers.find(brokerSelectorOf(where));
    const all = await Promise.all(
      locations.map(async ({ address }) => [address, await admin.brokers.coldDataFlow(address)] as const),
    );
    const lines = all.flatMap(([address, info]) => [`============${address}============`, ...jsonLines(info)]);
    return { json: Object.fromEntries(all), lines };
  },
});

export const updateColdDataFlowCtrGroupConfig = clusterChange({
  flags: {
    ...brokerOrCluster,
    group,
    threshold: requiredText('-v, --threshold <bytes>', 'cold bytes that the group may read per period'),
  },
  async run({ admin }, { group: name, threshold, ...where }) {
    return forEachBroker(
      await admin.brokers.find(brokerSelectorOf(where)),
      ({ address }) => admin.brokers.limitColdReads(address, name, threshold),
      (address) => `updateColdDataFlowCtrGroupConfig success, ${address}`,
    );
  },
});

export const removeColdDataFlowCtrGroupConfig = clusterChange({
  flags: { ...brokerOrCluster, group },
  async run({ admin }, { group: name, ...where }) {
    return forEachBroker(
      await admin.brokers.find(brokerSelectorOf(where)),
      ({ address }) => admin.brokers.unlimitColdReads(address, name),
      (address) => `remove broker cold read threshold success, ${address}`,
    );
  },
});
