import type { Check, Finding } from '../finding';
import type { BrokerSnapshot } from '../snapshot';

export const reachable: Check = ({ brokers }) =>
  brokers
    .filter(({ problem }) => problem !== undefined)
    .map(({ address, brokerName, problem }) => ({
      key: `broker ${address}`,
      what: `the broker ${address} of ${brokerName} is in the routes, but does not respond: ${problem ?? ''}`,
      why: 'requests to it fail until the name servers remove it',
      remedy:
        'start it, or find out why it hangs; it is removed from the routes 10 s to 2 min after its last heartbeat',
    }));

/** Above diskMaxUsedSpaceRatio (75 %), old logs are deleted early; at 90 %, sends are rejected. */
const FULL = 0.75;
const REJECTS = 0.9;

export const disk: Check = ({ brokers }) =>
  brokers.flatMap(({ address, status }): Finding[] => {
    const logRatio = Number(status?.get('commitLogDiskRatio') ?? 0);
    if (logRatio < 0)
      return [
        {
          key: `disk of ${address}`,
          what: `could not check the disk of ${address}: the broker cannot read its usage`,
          why: 'the volume may be full or unmounted',
          remedy: 'check that its commit log directory exists and is accessible',
        },
      ];
    const used = Math.max(logRatio, Number(status?.get('consumeQueueDiskRatio') ?? 0));
    if (!(used >= FULL)) return [];
    return [
      {
        key: `disk of ${address}`,
        what: `the disk of ${address} is ${Math.round(used * 100)} % full`,
        why:
          used >= REJECTS ? 'the broker rejects sends' : 'messages are deleted early; at 90 % the broker rejects sends',
        remedy: `mqadmin deleteExpiredCommitLog -b ${address}; or a larger disk, or a shorter fileReservedTime`,
      },
    ];
  });

/** Reports corruption that the broker has found and not yet repaired from another replica. */
export const corruption: Check = ({ brokers }) =>
  brokers.flatMap(({ address, status }): Finding[] => {
    const ranges = Number(status?.get('damagedCommitLogRanges') ?? 0);
    const queues = status?.get('damagedCompactedQueues') ?? '';
    const why = 'the messages there cannot be read from this broker';
    const remedy = `start the other replicas, from which it repairs itself; if none has the messages, see mqadmin listDamage -b ${address}`;
    const inLog = {
      key: `commit log of ${address}`,
      what: `the commit log of ${address} has ${ranges} corrupt ${ranges === 1 ? 'range' : 'ranges'}`,
    };
    const inQueues = {
      key: `compacted queues of ${address}`,
      what: `${address} has damaged compacted queues: ${queues}`,
    };
    return [...(ranges > 0 ? [inLog] : []), ...(queues === '' ? [] : [inQueues])].map((one) => ({
      ...one,
      why,
      remedy,
    }));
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
      return {
        key: `clock of ${address}`,
        what: `the clock of ${address} is ${Math.abs(seconds)} s ${seconds > 0 ? 'ahead of' : 'behind'} the others`,
        why: 'delayed messages are delivered at the wrong time after a failover, and queries by time miss messages',
        remedy: 'synchronize the clock with NTP (chronyc tracking)',
      };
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
  mappedFileSizeCommitLog: 'their logs cannot be compared file by file',
  messageDelayLevel: 'message delays change after a failover',
  fileReservedTime: 'message retention changes after a failover',
  maxMessageSize: 'messages accepted now may be rejected after a failover',
  autoCreateTopicEnable: 'automatic topic creation changes after a failover',
  tieredStorageLevel: 'after a failover, consumers skip the messages that only the object store has',
  objectStoreBucket: 'after a failover, the messages in the object store cannot be read',
  tieredStoreFileReservedTime: 'retention in the object store changes after a failover',
  timerWheelEnable: 'timer messages are not delivered after a failover',
};

const listOf = (value: string): string => value.split(';').sort().join(';');

export const configurations: Check = ({ brokers }) => {
  const groups = new Map<string, BrokerSnapshot[]>();
  for (const broker of brokers)
    if (broker.config !== undefined) groups.set(broker.brokerName, [...(groups.get(broker.brokerName) ?? []), broker]);
  return [...groups].flatMap(([name, members]) =>
    Object.entries(SHARED).flatMap(([key, why]): Finding[] => {
      const values = members.map(({ address, config }) => ({ address, value: config?.get(key) ?? '' }));
      // Not every release of RocketMQ reports the access control keys.
      if (members.some(({ config }) => !config?.has(key))) return [];
      if (new Set(values.map(({ value }) => listOf(value))).size < 2) return [];
      const [first] = values;
      return [
        {
          key: `${key} of ${name}`,
          what: `the replicas of ${name} differ in ${key}: ${values.map(({ address, value }) => `${address} has "${value}"`).join(', ')}`,
          why,
          remedy: `use one value: mqadmin updateBrokerConfig -b <address> -k ${key} -v '${first?.value ?? ''}'; if that is rejected, edit the file and restart`,
        },
      ];
    }),
  );
};
