import { allLack, withAbsence } from '../cli/absence';
import { clusterChange } from '../cli/cluster-change';
import { clusterQuery } from '../cli/cluster-query';
import { brokerOrCluster, requiredText, brokerSelectorOf } from '../cli/flags';
import { jsonLines } from '../output/view';
import { forEachBroker } from './for-each-broker';

const group = requiredText('-g, --consumerGroup <name>', 'consumer group');

export const getColdDataFlowCtrInfo = clusterQuery({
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
  isPerBroker: true,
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
  isPerBroker: true,
  flags: { ...brokerOrCluster, group },
  async run({ admin }, { group: name, ...where }, missed) {
    const locations = await admin.brokers.find(brokerSelectorOf(where));
    const wasAbsent = await allLack(locations, missed, async (address) => {
      const { configTable } = await admin.brokers.coldDataFlow(address);
      return Object.hasOwn(configTable ?? {}, name);
    });
    const view = await forEachBroker(
      locations,
      ({ address }) => admin.brokers.unlimitColdReads(address, name),
      (address) => `remove broker cold read threshold success, ${address}`,
    );
    return withAbsence(view, wasAbsent, `none of these brokers had a cold read limit for ${name}`);
  },
});
