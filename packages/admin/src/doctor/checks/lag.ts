import type { QueueProgress } from '../../groups';
import { queueKey } from '../../queue-waits';
import { STEP_SECONDS, stepsBehind } from '../backlog-trend';
import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';
import type { GroupSnapshot } from '../snapshot';
import { MAX_PATIENCE_MS, stalledQueues, waitingQueues } from './consumers';
import { readersOf } from './queue-readers';

const OLD_MS = 60_000;
/** An age that has been over a minute must fall below this, so that one near the limit does not flap. */
const STILL_OLD_MS = 30_000;
/** A message counts as waiting until its job has ended, and a worker that keeps up may have two others before it. */
const USUAL_JOBS = 3;

/** The queues whose oldest message is old and getting older. A burst may be the cause. */
export const laggingQueues = (one: GroupSnapshot): QueueProgress[] =>
  waitingQueues(one).filter(({ trend, usualWaitMs = 0 }) => {
    if (trend === undefined || trend.olderByMs <= 0) return false;
    const hasLongJobs = usualWaitMs > STILL_OLD_MS;
    if (hasLongJobs) return trend.ageMs > Math.min(USUAL_JOBS * usualWaitMs, MAX_PATIENCE_MS);
    return trend.ageMs > (trend.wasOld ? STILL_OLD_MS : OLD_MS);
  });

/** Reports an online group that makes progress, but too little. One that makes none is reported as stalled. */
function fallingBehind(one: GroupSnapshot): Finding[] {
  const lagging = new Set(laggingQueues(one));
  if (lagging.size === 0 || stalledQueues(one).length > 0) return [];
  const behind = sharesOf(one).flatMap((share) => {
    const old = share.filter((queue) => lagging.has(queue));
    if (old.length === 0) return [];
    const steps = stepsBehind({
      waiting: waitingIn(share),
      consumed: share.reduce((sum, { trend }) => sum + (trend?.consumed ?? 0), 0),
      ageing: maxOf(old.map(({ trend }) => (trend ? trend.olderByMs / trend.spanMs : 0))),
    });
    return steps === undefined ? [] : { share, old, steps };
  });
  if (behind.length === 0) return [];

  const queues = behind.flatMap(({ old }) => old);
  const steps = maxOf(behind.map((share) => share.steps));
  const waiting = waitingIn(behind.flatMap(({ share }) => share));
  return [
    finding('group-behind', `lag of ${one.group}`, {
      group: one.group,
      topics: shortList([...new Set(queues.map(({ topic }) => topic))]),
      age: Math.round(maxOf(queues.map(({ trend }) => trend?.ageMs ?? 0)) / 1000),
      before: waiting.at(-1 - steps) ?? 0,
      lag: waiting.at(-1) ?? 0,
      seconds: steps * STEP_SECONDS,
      queues: shortList(queues.map(queueKey)),
      members: readersOf(one, queues),
    }),
  ];
}

const maxOf = (values: readonly number[]): number => values.reduce((max, value) => Math.max(max, value), 0);

/**
 * The queues of each member in each topic. They are judged together, because a member may work off one after another,
 * and apart from those of other members, which may catch up meanwhile. Pop consumers share all queues.
 */
function sharesOf({ queues, members = [] }: GroupSnapshot): QueueProgress[][] {
  const owners = new Map(members.flatMap((member, at) => member.queues.map((queue) => [queueKey(queue), at] as const)));
  const shares = Map.groupBy(queues, (queue) => `${queue.topic} ${owners.get(queueKey(queue))}`);
  return [...shares.values()];
}

/** Adds up the histories, which all end now, but may differ in length. */
function waitingIn(queues: readonly QueueProgress[]): number[] {
  const histories = queues.map(({ trend }) => trend?.waiting ?? []);
  const length = maxOf(histories.map((history) => history.length));
  return Array.from({ length }, (_, at) => histories.reduce((sum, history) => sum + (history.at(at - length) ?? 0), 0));
}

/** Such a group shows no lag, and skips messages whether or not it is online now. */
function offsetsBeyondQueues({ group, connection, queues }: GroupSnapshot): Finding[] {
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
}

/** The warnings about the lag and the offsets of one consumer group. */
export const lagWarningsOf = (one: GroupSnapshot): Finding[] => [...fallingBehind(one), ...offsetsBeyondQueues(one)];

export const lagWarnings: Check = ({ groups }) => groups.flatMap(lagWarningsOf);
