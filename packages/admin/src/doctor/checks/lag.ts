import type { QueueTrend } from '@batonmq/protocol';
import type { QueueProgress } from '../../groups';
import { queueKey } from '../../queue-waits';
import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';
import type { GroupSnapshot } from '../snapshot';
import { stalledQueues, waitingQueues } from './consumers';
import { readersOf } from './queue-readers';

const OLD_MS = 60_000;

const sumOf = (queues: readonly QueueProgress[], field: keyof QueueTrend): number =>
  queues.reduce((sum, { trend }) => sum + (trend?.[field] ?? 0), 0);
const maxOf = (queues: readonly QueueProgress[], field: keyof QueueTrend): number =>
  queues.reduce((max, { trend }) => Math.max(max, trend?.[field] ?? 0), 0);

/**
 * The age alone does not show that a group falls behind: the messages of a burst also get older while the group works
 * them off. So the backlog of the whole topic must have grown too, in two periods in a row. A further burst makes it
 * grow in only one.
 */
export function laggingQueues(one: GroupSnapshot): QueueProgress[] {
  const ageing = waitingQueues(one).filter(({ trend }) => trend && trend.ageMs > OLD_MS && trend.olderByMs > 0);
  const growing = [...new Set(ageing.map(({ topic }) => topic))].filter((topic) => {
    const queues = one.queues.filter((queue) => queue.topic === topic);
    const waitedThen = sumOf(queues, 'waitedThen');
    return sumOf(queues, 'waitedFirst') < waitedThen && waitedThen < sumOf(queues, 'waiting');
  });
  return ageing.filter(({ topic }) => growing.includes(topic));
}

/** Reports online groups that make progress, but too little. One that makes none is a problem already. */
export const growingLag: Check = ({ groups }) =>
  groups.flatMap((one): Finding[] => {
    const lagging = laggingQueues(one);
    if (lagging.length === 0 || stalledQueues(one).length > 0) return [];
    const topics = [...new Set(lagging.map(({ topic }) => topic))];
    const ofTopics = one.queues.filter(({ topic }) => topics.includes(topic));
    const lag = sumOf(ofTopics, 'waiting');
    return [
      finding('group-behind', `lag of ${one.group}`, {
        group: one.group,
        topics: shortList(topics),
        age: Math.round(maxOf(lagging, 'ageMs') / 1000),
        lag,
        growth: lag - sumOf(ofTopics, 'waitedFirst'),
        seconds: Math.round(maxOf(lagging, 'spanMs') / 1000),
        queues: shortList(lagging.map(queueKey)),
        members: readersOf(one, lagging),
      }),
    ];
  });

/** Such a group shows no lag, and skips messages whether or not it is online now. */
export const offsetsBeyondQueues: Check = ({ groups }) =>
  groups.flatMap(({ group, connection, queues }): Finding[] => {
    const beyond = queues.filter(({ consumerOffset, brokerOffset }) => consumerOffset > brokerOffset);
    const [first] = beyond;
    if (first === undefined || connection?.messageModel === 'BROADCASTING') return [];
    return [
      finding('offsets-beyond', `offsets of ${group}`, {
        group,
        topic: first.topic,
        queues: shortList(beyond.map(queueKey)),
        offset: first.consumerOffset,
        end: first.brokerOffset,
      }),
    ];
  });
