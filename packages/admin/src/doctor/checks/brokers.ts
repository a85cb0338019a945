import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';
import type { BrokerSnapshot } from '../snapshot';

export const reachable: Check = ({ brokers }) =>
  brokers
    .filter(({ problem }) => problem !== undefined)
    .map(({ address, brokerName, brokerId, problem }) =>
      finding(brokerId === 0 ? 'master-unreachable' : 'broker-unreachable', `broker ${address}`, {
        address,
        name: brokerName,
        problem: problem ?? '',
      }),
    );

/** The default of diskMaxUsedSpaceRatio, above which old logs are deleted early. */
const FILLING_PERCENT = 75;

export const disk: Check = ({ brokers }) =>
  brokers.flatMap(({ address, status, config }): Finding[] => {
    const setting = (key: string, fallback: number): number => Number(config?.get(key) ?? fallback);
    const logRatio = Number(status?.get('commitLogDiskRatio') ?? 0);
    if (logRatio < 0) return [finding('disk-unreadable', `disk of ${address}`, { address })];
    const used = Math.max(logRatio, Number(status?.get('consumeQueueDiskRatio') ?? 0));
    const sufficientBytes = setting('diskSpaceSufficientBytes', 0);
    if (sufficientBytes > 0 && Number(status?.get('diskAvailableBytes')) >= sufficientBytes) return [];
    // A Java broker reports no free bytes, and reads a limit above 90 % as 90 %.
    const highest = status?.has('diskAvailableBytes') === true ? 100 : 90;
    const percent = Math.round(used * 100);
    const isFull = percent >= Math.min(setting('diskSpaceWarningLevelRatio', 90), highest);
    if (!isFull && !(percent >= FILLING_PERCENT)) return [];
    return [finding(isFull ? 'disk-full' : 'disk-filling', `disk of ${address}`, { address, percent })];
  });

/** Reports corruption that the broker has found and not yet repaired from another replica. */
export const corruption: Check = ({ brokers }) =>
  brokers.flatMap(({ address, status }): Finding[] => {
    const ranges = Number(status?.get('damagedCommitLogRanges') ?? 0);
    const queues = status?.get('damagedCompactedQueues') ?? '';
    const topics = status?.get('misnamedTopics') ?? '';
    return [
      ...(topics === '' ? [] : [finding('misnamed-topics', `topic names of ${address}`, { address, topics })]),
      ...(ranges > 0 ? [finding('corruption', `commit log of ${address}`, { address, count: ranges })] : []),
      ...(queues === '' ? [] : [finding('damaged-queues', `compacted queues of ${address}`, { address, queues })]),
    ];
  });

const READ = 4;

/** A group that has never been allowed to read has no offsets, and so no backlog that would show this. */
export const readable: Check = ({ brokers, nameServerList }) =>
  brokers.flatMap(({ brokerId, brokerName: name, address, config }): Finding[] => {
    const permission = Number(config?.get('brokerPermission') ?? READ);
    if (brokerId !== 0 || (permission & READ) !== 0) return [];
    return [finding('not-readable', `read permission of ${address}`, { name, address, permission, nameServerList })];
  });

/** Producers fill these queues, but consumers and lag reports do not know of them. */
export const unreadableQueues: Check = ({ brokers }) =>
  brokers.flatMap(({ brokerId, brokerName: name, topics = [] }): Finding[] => {
    const names = topics.filter((one) => one.writeQueueNums > one.readQueueNums).map(({ topicName }) => topicName);
    if (brokerId !== 0 || names.length === 0) return [];
    return [finding('queues-unreadable', `queues of ${name}`, { name, topics: shortList(names) })];
  });

const CLOCK_MS = 5000;

export const clocks: Check = ({ brokers }) => {
  const known = brokers.filter(({ clockAheadMs }) => clockAheadMs !== undefined);
  // Include the local clock in the median, to break a tie between two brokers.
  const ahead = [0, ...known.map(({ clockAheadMs = 0 }) => clockAheadMs)].sort((a, b) => a - b);
  const middle = ahead[Math.floor(ahead.length / 2)] ?? 0;
  return known
    .filter(({ clockAheadMs = 0 }) => Math.abs(clockAheadMs - middle) > CLOCK_MS)
    .map(({ address, clockAheadMs = 0 }) => {
      const seconds = Math.round((clockAheadMs - middle) / 1000);
      return finding(seconds > 0 ? 'clock-ahead' : 'clock-behind', `clock of ${address}`, {
        address,
        seconds: Math.abs(seconds),
      });
    });
};

/** Keys that must match across a group's replicas, with the impact of a mismatch. */
const SHARED: Readonly<Record<string, string>> = {
  brokerClusterName: 'after a failover the group is in another cluster',
  allAckInSyncStateSet: 'durability guarantees change after a failover',
  minInSyncReplicas: 'durability guarantees change after a failover',
  flushDiskType: 'durability guarantees change after a failover',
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

/** The greater value is the safer one: more replicas or hours, `true` over `false`, SYNC_FLUSH over ASYNC_FLUSH. */
const safestFirst = (a: { value: string }, b: { value: string }): number =>
  Number(b.value) - Number(a.value) || (a.value < b.value ? 1 : -1);

export const configurations: Check = ({ brokers }) => {
  const groups = new Map<string, BrokerSnapshot[]>();
  for (const broker of brokers) {
    if (broker.config !== undefined) groups.set(broker.brokerName, [...(groups.get(broker.brokerName) ?? []), broker]);
  }
  return [...groups].flatMap(([name, members]) =>
    Object.entries(SHARED).flatMap(([key, impact]): Finding[] => {
      const values = members.map(({ address, config }) => ({ address, value: config?.get(key) ?? '' }));
      // Not every release of RocketMQ reports the access control keys.
      if (members.some(({ config }) => !config?.has(key))) return [];
      if (new Set(values.map(({ value }) => listOf(value))).size < 2) return [];
      const settings = values.map(({ address, value }) => `${address} has "${value}"`).join(', ');
      const [advised] = /^(durability|access control)|retention/.test(impact) ? values.toSorted(safestFirst) : values;
      const value = advised?.value ?? '';
      const address = values.find((one) => listOf(one.value) !== listOf(value))?.address ?? '';
      return [finding('settings-differ', `${key} of ${name}`, { name, key, settings, impact, address, value })];
    }),
  );
};
