import { isSecretKey } from '../../secret-keys';
import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';
import type { BrokerSnapshot } from '../snapshot';

/** The replicas of a group are compared in all other keys, so that a new key is covered without being listed. */
const MAY_DIFFER = [
  // The identity of a replica, and its part in the group.
  /^(brokerId|brokerRole|brokerElectionPriority|asyncLearner|syncFromLastFile|zoneName|machineName|regionId)$/,
  /^(dLegerSelfId|inBrokerContainer|keepAddress|configBlackList|metricsLabel)$/,
  // Addresses. A replica that misses a name server is found by its registration.
  /^(brokerIP[12]|haMasterAddress|haTrustedAddresses|namesrvAddr)$|([bB]indAddress|Port|Host)$/,
  // Files.
  /Path|Dir$|^rocketmqHome$/,
  // The size of the machine.
  /Thread|^(tailCacheBytes|tieredReadCacheSize|diskSpaceSufficientBytes)$/,
];

/** A difference in one of these keys is a problem, with this impact. In any other key it may be intended. */
const IMPACTS: Readonly<Record<string, string>> = {
  brokerClusterName: 'after a failover the group is in another cluster',
  minInSyncReplicas: 'durability guarantees change after a failover',
  aclEnable: 'access control changes after a failover',
  authenticationEnabled: 'access control changes after a failover',
  authorizationEnabled: 'access control changes after a failover',
  enableControllerMode: 'one of them does not take part in elections',
  controllerAddr: 'the replicas may follow different controllers',
  mappedFileSizeCommitLog: "they cannot replicate each other's commit log",
  messageDelayLevel: 'message delays change after a failover',
  fileReservedTime: 'message retention changes after a failover',
  maxMessageSize: 'messages accepted now may be rejected after a failover',
  autoCreateTopicEnable: 'automatic topic creation changes after a failover',
  tieredStorageLevel: 'after a failover, consumers skip the messages that only the object store has',
  objectStoreBucket: 'after a failover, the messages in the object store cannot be read',
  tieredStoreFileReservedTime: 'retention in the object store changes after a failover',
  timerPrecisionMs: 'timer messages are not delivered after a failover',
  timerRollWindowSlot: 'timer messages are not delivered after a failover',
  timerWheelEnable: 'timer messages are not delivered after a failover',
};

const listOf = (value: string): string => value.split(';').sort().join(';');

interface Difference {
  readonly key: string;
  readonly values: readonly { readonly address: string; readonly value: string }[];
}

/** The keys in which the replicas of each group differ. */
function differencesOf(brokers: readonly BrokerSnapshot[]): [name: string, Difference[]][] {
  const reporting = brokers.filter(({ config }) => config !== undefined);
  const groups = Map.groupBy(reporting, ({ brokerName }) => brokerName);
  return Array.from(groups, ([name, members]) => {
    // Not every release reports every key.
    const keys = [...(members[0]?.config?.keys() ?? [])].filter((key) =>
      members.every(({ config }) => config?.has(key)),
    );
    const differences = keys
      .map((key) => ({
        key,
        values: members.map(({ address, config }) => ({ address, value: config?.get(key) ?? '' })),
      }))
      .filter(({ values }) => new Set(values.map(({ value }) => listOf(value))).size > 1)
      .filter(({ key }) => !MAY_DIFFER.some((pattern) => pattern.test(key)));
    return [name, differences];
  });
}

const settingsOf = ({ key, values }: Difference): string =>
  isSecretKey(key) ? 'not shown' : values.map(({ address, value }) => `${address} has "${value}"`).join(', ');

/**
 * Reports differences that are known to do harm. The advice picks no value, because nothing shows which one is right:
 * a broker of another system can have registered under the group's name.
 */
export const configurations: Check = ({ brokers }) =>
  differencesOf(brokers).flatMap(([name, differences]) =>
    differences.flatMap((difference): Finding[] => {
      const { key } = difference;
      const impact = IMPACTS[key];
      if (impact === undefined) return [];
      const settings = settingsOf(difference);
      return [finding('settings-differ', `${key} of ${name}`, { name, key, settings, impact })];
    }),
  );

/** Reports all other differences, in one finding for each group. */
export const otherSettings: Check = ({ brokers }) =>
  differencesOf(brokers).flatMap(([name, differences]): Finding[] => {
    // `mixedFlushing` says what a difference in `flushDiskType` means.
    const others = differences.filter(({ key }) => IMPACTS[key] === undefined && key !== 'flushDiskType');
    if (others.length === 0) return [];
    const settings = shortList(others.map((difference) => `${difference.key} (${settingsOf(difference)})`));
    return [finding('other-settings-differ', `settings of ${name}`, { name, settings })];
  });
