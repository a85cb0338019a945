import { finding, type Check } from '../finding';
import { shortList } from '../short-list';
import { consumerGaps } from './consumers';

/** States what the checks cannot tell about this cluster, although no request for them has failed. */
export const gaps: Check = ({ brokers, brokerNames, clusters, proxies, groups }) => {
  const responding = brokers.filter(({ status }) => status !== undefined);
  const withoutSymptoms = responding
    .filter(({ status }) => !status?.has('sendsFailingMs'))
    .map(({ address }) => address);
  const led = new Set(responding.filter(({ brokerId }) => brokerId === 0).map(({ brokerName }) => brokerName));
  const unread = brokerNames.filter((name) => !led.has(name));
  const found = groups.flatMap(consumerGaps);
  if (unread.length > 0) found.push(finding('consumers-unknown', 'consumers', { names: shortList(unread) }));
  if (withoutSymptoms.length > 0) {
    found.push(finding('symptoms-unknown', 'symptoms', { addresses: shortList(withoutSymptoms) }));
  }
  const withoutHa = responding.filter(({ ha }) => ha === undefined).map(({ address }) => address);
  if (withoutHa.length > 0) {
    found.push(finding('replication-unknown', 'replication', { addresses: shortList(withoutHa) }));
  }
  if (clusters === undefined) found.push(finding('inventory-unknown', 'inventory', {}));
  if (proxies.length === 0) found.push(finding('proxies-unknown', 'proxies', {}));
  return found;
};
