import { RETRY_PREFIX } from '@batonmq/message';
import type { QueueProgress } from '../../groups';
import { lagOf } from '../../lag';
import { queueKey } from '../../queue-waits';
import { joinCauses } from '../causes';
import { bySeverity, finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';
import type { GroupSnapshot } from '../snapshot';
import { liteBacklogGaps, liteBacklogWarnings } from './lite-groups';
import { readersOf } from './queue-readers';

/** The interval at which Java consumers commit their offsets. */
const COMMIT_INTERVAL_MS = 5000;
/** Messages that a filter excludes do not end a long poll, so the offset passes them up to this much later. */
const LONG_POLL_MS = 30_000;
/** However long the jobs of a group have been, a longer wait is reported. The earlier one may have been a stall. */
export const MAX_PATIENCE_MS = 60 * 60_000;

const expiredIn = (queues: readonly QueueProgress[]): number =>
  queues.reduce((sum, { backlog }) => sum + (backlog?.expired ?? 0), 0);
const topicsOf = (queues: readonly QueueProgress[]): string[] => [...new Set(queues.map(({ topic }) => topic))];

/** The messages that the cluster withholds from one consumer group, or has deleted before the group read them. */
export const groupProblemsOf = (one: GroupSnapshot): Finding[] =>
  [missingAtMasters, expired, stranded].flatMap((check) => check(one));

/**
 * What the application behind one consumer group does. Healthy clusters have such groups, like a scheduled job that is
 * offline between its runs, so these are only warnings.
 */
export const groupWarningsOf = (one: GroupSnapshot): Finding[] =>
  joinCauses(
    [disabled, abandoned, differingSubscriptions, stalled, liteBacklogWarnings].flatMap((check) => check(one)),
  );

/** A group that has neither members nor a backlog is not reported, even if it is disabled. */
const isInUse = ({ connection, queues, lite }: GroupSnapshot): boolean =>
  connection !== undefined || lagOf(queues) > 0 || (lite?.lag ?? 0) > 0;

export const groupProblems: Check = ({ groups }) => groups.filter(isInUse).flatMap(groupProblemsOf);

export const groupWarnings: Check = ({ groups }) => groups.filter(isInUse).flatMap(groupWarningsOf).sort(bySeverity);

export const deadLetters: Check = ({ deadLetters: counts }) =>
  [...counts].map(([group, count]) => finding('dead-letters', `dead letters of ${group}`, { group, count }));

/** Unacknowledged pops may only be waiting for their retry. The broker reports a wait if they are not. */
function hasWork(queue: QueueProgress): boolean {
  const { brokerOffset, consumerOffset, backlog, waitedMs = 0 } = queue;
  return lagOf([queue]) > 0 && backlog?.isUnreadable !== true && (brokerOffset > consumerOffset || waitedMs > 0);
}

/** The queues in which an online group has a backlog that it should be working on. */
export function waitingQueues({ connection, queues, missingAt = [] }: GroupSnapshot): QueueProgress[] {
  // Broadcasting members never advance the offsets that a broker has for their group.
  if (connection === undefined || connection.messageModel === 'BROADCASTING') return [];
  return queues.filter(
    (queue) => hasWork(queue) && !missingAt.some(({ brokerName }) => brokerName === queue.brokerName),
  );
}

/**
 * A backlog is judged by its progress, not by its size, so a group that is catching up is never stalled. An offset may
 * stand still for two commit intervals, or for twice as long as it has recently done before it moved on.
 */
export function stalledQueues(one: GroupSnapshot): QueueProgress[] {
  return waitingQueues(one).filter(({ topic, consumerOffset, pullOffset, waitedMs = 0, usualWaitMs = 0 }) => {
    const filter = one.connection?.subscriptionTable[topic]?.subString || '*';
    const mayBeFiltered = filter !== '*' && pullOffset <= consumerOffset;
    const leastMs = 2 * COMMIT_INTERVAL_MS + (mayBeFiltered ? LONG_POLL_MS : 0);
    return waitedMs >= Math.min(Math.max(leastMs, 2 * usualWaitMs), MAX_PATIENCE_MS);
  });
}

/** What is not known about a group yet. */
export function consumerGaps(one: GroupSnapshot): Finding[] {
  const { group, connection, members = [] } = one;
  const found = liteBacklogGaps(one);
  // RocketMQ's brokers do not report waits, so one reading says nothing about their queues.
  const isUndecided = waitingQueues(one).some(
    ({ waitedMs, usualWaitMs = 0 }) => waitedMs === undefined || waitedMs > usualWaitMs + COMMIT_INTERVAL_MS,
  );
  if (isUndecided && stalledQueues(one).length === 0) {
    found.push(finding('progress-unknown', `progress of ${group}`, { group }));
  }
  const problem = members.find((member) => member.problem !== undefined)?.problem;
  if (connection?.differingTopics === undefined && members.length > 1 && problem !== undefined) {
    found.push(finding('subscriptions-unknown', `subscriptions of ${group}`, { group, problem }));
  }
  return found;
}

function missingAtMasters({ group, queues, missingAt = [] }: GroupSnapshot): Finding[] {
  return missingAt.flatMap(({ brokerName: name, address }): Finding[] => {
    const waiting = queues.filter((queue) => queue.brokerName === name && lagOf([queue]) > 0);
    if (waiting[0] === undefined) return [];
    const { topic, queueId } = waiting[0];
    const values = { group, name, address, lag: lagOf(waiting), topic, queueId };
    return [finding('group-missing', `${group} at ${name}`, values)];
  });
}

function disabled({ group, isDisabled }: GroupSnapshot): Finding[] {
  if (!isDisabled) return [];
  return [finding('group-disabled', `permission of ${group}`, { group }, [`consumers of ${group}`])];
}

function abandoned({ group, connection, queues }: GroupSnapshot): Finding[] {
  const lag = lagOf(queues) - expiredIn(queues);
  if (connection !== undefined || lag === 0) return [];
  const topics = shortList(topicsOf(queues).filter((topic) => !topic.startsWith('%')));
  return [finding('no-consumers', `consumers of ${group}`, { group, lag, topics })];
}

function expired({ group, queues }: GroupSnapshot): Finding[] {
  const affected = queues.filter((queue) => expiredIn([queue]) > 0);
  if (affected.length === 0) return [];
  const values = { group, count: expiredIn(affected), topics: shortList(topicsOf(affected)) };
  return [finding('messages-expired', `expired messages of ${group}`, values)];
}

/** Messages in flight do not count: they can still be acknowledged, and their retries go to another topic. */
function stranded({ group, queues }: GroupSnapshot): Finding[] {
  const affected = queues.filter((one) => one.backlog?.isUnreadable && one.brokerOffset > one.consumerOffset);
  if (affected.length === 0) return [];
  const values = { group, lag: lagOf(affected), queues: shortList(affected.map(queueKey)) };
  return [finding('backlog-unreadable', `removed queues of ${group}`, values)];
}

function differingSubscriptions({ group, connection, members = [] }: GroupSnapshot): Finding[] {
  const tables = members.map(({ filters }) => filters).filter((filters) => Object.keys(filters).length > 0);
  const differs = (topic: string): boolean =>
    !topic.startsWith(RETRY_PREFIX) && new Set(tables.map((filters) => filters[topic])).size > 1;
  const topics = connection?.differingTopics ?? [...new Set(tables.flatMap(Object.keys))].filter(differs);
  if (topics.length === 0) return [];
  return [finding('subscriptions-differ', `subscriptions of ${group}`, { group, topics: shortList(topics) })];
}

function stalled(one: GroupSnapshot): Finding[] {
  const still = stalledQueues(one);
  const [longest] = still.toSorted((a, b) => (b.waitedMs ?? 0) - (a.waitedMs ?? 0));
  if (longest === undefined) return [];
  const { group } = one;
  const { topic, brokerName, queueId, waitedMs = 0 } = longest;
  const offset = longest.backlog?.oldestOffset ?? longest.consumerOffset;
  const seconds = Math.round(waitedMs / 1000);
  const topics = topicsOf(still).join(', ');
  const queues = shortList(still.map(queueKey));
  const members = readersOf(one, still);
  const values = {
    group,
    seconds,
    topics,
    queues,
    members,
    topic,
    brokerName,
    queueId,
    offset,
    nextOffset: offset + 1,
  };
  const isInBatch = one.members?.some(({ batchQueues }) => batchQueues?.map(queueKey).includes(queueKey(longest)));
  const batch = isInBatch
    ? [finding('batch-stuck', `batch of ${group}`, { group, topic, brokerName, queueId, offset })]
    : [];
  return [finding('group-stuck', `progress of ${group}`, values), ...causesOfStall(one, still), ...batch];
}

function causesOfStall({ group, connection, members = [] }: GroupSnapshot, still: readonly QueueProgress[]): Finding[] {
  const owned = new Set(members.flatMap(({ queues }) => queues.map(queueKey)));
  const unowned = still.filter((queue) => !owned.has(queueKey(queue)));
  const subscribed = Object.keys(connection?.subscriptionTable ?? {});
  const dropped = topicsOf(unowned).filter((topic) => !topic.startsWith('%') && !subscribed.includes(topic));
  if (dropped.length > 0 && subscribed.length > 0) {
    return [finding('topics-dropped', `topics of ${group}`, { group, topics: shortList(dropped) })];
  }
  // Pop consumers own no queues, and a member that does not respond may own any.
  const areOwnersKnown = owned.size > 0 && members.every(({ problem }) => problem === undefined);
  if (!areOwnersKnown || unowned.length === 0) return [];
  return [finding('queues-unowned', `owners in ${group}`, { group, queues: shortList(unowned.map(queueKey)) })];
}
