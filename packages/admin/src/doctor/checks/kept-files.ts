import { reserveHoursOf } from '@batonmq/protocol';
import { hasTieredStorage, keptStateIn, obstacleToKeeping } from '../../retention/kept-state';
import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';
import type { BrokerSnapshot, Snapshot } from '../snapshot';

const mastersWithoutKeeping = ({ brokers }: Snapshot): BrokerSnapshot[] =>
  brokers.filter(({ brokerId, status }) => brokerId === 0 && keptStateIn(status) === 'off');

/** Suggests `keepFiles` only where that command would not be refused. */
export const groupsThatCouldKeepFiles: Check = (cluster) =>
  mastersWithoutKeeping(cluster).flatMap(({ brokerName: name, config }): Finding[] => {
    const group = cluster.replicaGroups?.get(name);
    if (group === undefined && config?.get('enableControllerMode') === 'true') return [];
    const registered = cluster.brokers.filter(({ brokerName }) => brokerName === name);
    const recorded = [...(group?.inSync ?? []), ...(group?.notInSync ?? [])];
    const isPossible =
      recorded.every(({ brokerAddress }) => registered.some(({ address }) => address === brokerAddress)) &&
      registered.every(({ status }) => status !== undefined && obstacleToKeeping(status) === undefined);
    return isPossible ? [finding('keeps-no-files', `kept files of ${name}`, { name })] : [];
  });

export const ignoredReserveTimes: Check = (cluster) =>
  mastersWithoutKeeping(cluster).flatMap(({ brokerName: name, status, topics = [] }): Finding[] => {
    const names = topics.filter((one) => reserveHoursOf(one.attributes) !== undefined).map((one) => one.topicName);
    if (names.length === 0) return [];
    const kind = hasTieredStorage(status) ? 'reserve-time-tiered' : 'reserve-time-ignored';
    return [finding(kind, `reserve.time on ${name}`, { name, topics: shortList(names) })];
  });

/** A replica that is joining its group has yet to copy the kept files. Other checks report it if that takes long. */
export const incompleteKeptFiles: Check = ({ brokers, replicaGroups }) =>
  brokers.flatMap(({ brokerName: name, address, status }): Finding[] => {
    const outsider = replicaGroups?.get(name)?.notInSync.find(({ brokerAddress }) => brokerAddress === address);
    const isJoining = outsider !== undefined && outsider.learner !== true;
    if (keptStateIn(status) !== 'incomplete' || isJoining) return [];
    return [finding('kept-files-incomplete', `kept files of ${address}`, { name, address })];
  });
