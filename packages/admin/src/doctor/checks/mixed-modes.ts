import { finding, type Check } from '../finding';
import { shortList } from '../short-list';
import type { BrokerSnapshot } from '../snapshot';

const hasControllerMode = ({ config }: BrokerSnapshot): boolean => config?.get('enableControllerMode') === 'true';
const addressesOf = (brokers: readonly BrokerSnapshot[]): string[] => brokers.map(({ address }) => address);

/** Reports replica groups that have running brokers with and without controller mode. */
export const mixedModes: Check = ({ brokers, unlisted, replicaGroups, clusters, displacedMasters = [] }) => {
  const classicBrokers = [...brokers, ...displacedMasters].filter(
    (one) => one.config !== undefined && !hasControllerMode(one),
  );
  const others = [...brokers, ...unlisted].filter(hasControllerMode);
  const groups = new Map(classicBrokers.map(({ brokerName, cluster }) => [brokerName, cluster]));
  return [...groups].flatMap(([name, cluster]) => {
    const isMember = (one: BrokerSnapshot): boolean => one.brokerName === name && one.cluster === cluster;
    const classic = [...new Set(addressesOf(classicBrokers.filter(isMember)))];
    // A name server lists one master of a name, so an elected one may be known only to the controllers.
    const group = (clusters?.get(name) ?? cluster) === cluster ? replicaGroups?.get(name) : undefined;
    const members = (group?.inSync ?? []).filter(({ alive }) => alive).map(({ brokerAddress }) => brokerAddress);
    const controlled = [...new Set([...addressesOf(others.filter(isMember)), ...members])].filter(
      (address) => !classic.includes(address),
    );
    if (controlled.length === 0) return [];
    const values = { name, classic: shortList(classic), controlled: shortList(controlled) };
    const explains = [...classic, ...controlled].map((address) => `membership of ${address}`);
    const secondMasters = classic.map((address) => `second master ${address}`);
    return [finding('modes-mixed', `modes of ${name}`, values, [...explains, ...secondMasters])];
  });
};
