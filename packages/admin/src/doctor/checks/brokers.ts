import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';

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
    const setting = (key: string, fallback: number): number => Number(config?.get(key) || fallback);
    const logRatio = Number(status?.get('commitLogDiskRatio') ?? 0);
    if (logRatio < 0) return [finding('disk-unreadable', `disk of ${address}`, { address })];
    const used = Math.max(logRatio, Number(status?.get('consumeQueueDiskRatio') ?? 0));
    const sufficientBytes = setting('diskSpaceSufficientBytes', 0);
    if (sufficientBytes > 0 && Number(status?.get('diskAvailableBytes')) >= sufficientBytes) return [];
    // A Java broker reports no free bytes, and reads a limit above 90 % as 90 %.
    const highest = status?.has('diskAvailableBytes') === true ? 100 : 90;
    const percent = Math.round(used * 100);
    const isAtLimit = percent >= Math.min(setting('diskSpaceWarningLevelRatio', 90), highest);
    // An unset limit depends on the free bytes too.
    const isFull = status?.has('isDiskFull') === true ? status.get('isDiskFull') === 'true' : isAtLimit;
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
