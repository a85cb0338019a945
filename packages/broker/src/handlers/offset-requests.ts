import { isLmqTopic } from '@batonmq/broker-store/internals';
import { Requests } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type RemotingCommand,
  type RequestRouter,
  type Response,
} from '@batonmq/remoting';
import type { BrokerCore } from '../core/core';
import { isMarkGroup } from '../core/owed/deleted-readers';
import type { StartOffset } from '../core/offsets/consumer-offsets';
import { offsetsSince } from '../core/sync/offset-sync';
import { PageRequest } from '../core/sync/sync-headers';
import { fullTableResponse } from '../core/sync/replicated-table';

/** Offsets that QueryCorrectionOffset looks up, in one event-loop tick. */
const MAX_COMPARED = 250_000;

export type OffsetRequestDeps = Pick<
  BrokerCore,
  | 'host'
  | 'store'
  | 'queues'
  | 'budgets'
  | 'topics'
  | 'groups'
  | 'clients'
  | 'offsets'
  | 'offsetChanges'
  | 'slaveCommits'
  | 'lostOffsets'
  | 'groupStarts'
  | 'role'
  | 'limits'
  | 'metadata'
  | 'snapshots'
>;

/** RocketMQ accepts a commit for any queue id. These few are accepted for every topic, and cannot make a row large. */
const MIN_QUEUE_IDS = 16;

const MAX_LONG = 2n ** 63n - 1n;

const offsetResponse = (offset: number): Response => ({
  code: ResponseCode.SUCCESS,
  header: Requests.QueryConsumerOffset.response.header.encode({ offset }),
});

/** It applies when its record is confirmed, and so before any later change or message. @throws RequestRejected */
function startAt({ offsets, offsetChanges }: OffsetRequestDeps, start: StartOffset): Response {
  const hasOffset = offsets.query(start.topic, start.group, start.queueId) !== undefined;
  if (hasOffset || offsetChanges.start([start])) return { code: ResponseCode.SUCCESS };
  throw new RequestRejected(
    ResponseCode.SYSTEM_ERROR,
    `the start offset of ${start.group} could not be written; retry`,
  );
}

/** Holds a response back until the start of its group is safe. */
function whenStarted(
  { groupStarts, budgets }: OffsetRequestDeps,
  request: RemotingCommand,
  { topic, consumerGroup }: { topic: string; consumerGroup: string },
  response: Response,
): Response | Promise<Response> {
  const safe = groupStarts.whenSafe(topic, consumerGroup);
  return safe === undefined ? response : budgets.holding(request, () => safe.then(() => response));
}

/** The client then starts where its `consumeFromWhere` says. */
function noOffset(deps: OffsetRequestDeps, queue: Omit<StartOffset, 'offset'>): RequestRejected {
  const { topic, group, queueId } = queue;
  if (deps.groups.get(group) !== undefined && queueId >= 0 && queueId < (deps.topics.get(topic)?.readQueueNums ?? 0)) {
    deps.lostOffsets.notFound(topic, group, queueId);
    deps.groupStarts.leaveToClient(queue);
    const isFromFirst = deps.clients.consumerGroup(group)?.consumeFromWhere === 'CONSUME_FROM_FIRST_OFFSET';
    deps.offsets.noteStart({ ...queue, offset: isFromFirst ? 0 : deps.store.maxOffsetInQueue(topic, queueId) });
  }
  return new RequestRejected(
    ResponseCode.QUERY_NOT_FOUND,
    `the group ${group} has no offset for queue ${queueId} of ${topic}`,
  );
}

/**
 * Registers the handlers for consumer offsets and queue offsets (broker.md 7).
 * @source ConsumerManageProcessor
 */
export function routeOffsetRequests(router: RequestRouter, deps: OffsetRequestDeps): void {
  const { host, store, queues, topics, groups, offsets, slaveCommits, role, groupStarts } = deps;

  router.handle(Requests.QueryConsumerOffset, ({ header, request }) => {
    const { consumerGroup: group, topic, queueId, setZeroIfNotFound } = header;
    const known = offsets.query(topic, group, queueId);
    if (known !== undefined) return whenStarted(deps, request, header, offsetResponse(known));

    const queue = { topic, group, queueId };
    if (setZeroIfNotFound === false) throw noOffset(deps, queue);
    const charges = deps.limits.of(request);
    return deps.budgets.holding(request, async () => {
      const start = await groupStarts.decide(queue, charges);
      if (start === undefined) throw noOffset(deps, queue);
      return offsetResponse(start);
    });
  });

  router.handle(Requests.UpdateConsumerOffset, ({ header, request }) => {
    const { consumerGroup, topic, queueId, commitOffset } = header;
    const charges = deps.limits.of(request);
    if (role.current === 'slave' && !slaveCommits.isWithoutMaster) {
      throw new RequestRejected(
        ResponseCode.SYSTEM_BUSY,
        '[REJECTREQUEST]system busy: a slave syncs its offsets from the master',
      );
    }

    // Only the master would have created the group, at the consumer's first heartbeat.
    if (
      (slaveCommits.isWithoutMaster ? groups.find(consumerGroup, charges) : groups.get(consumerGroup)) === undefined
    ) {
      throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `Group ${consumerGroup} not exist!`);
    }

    const config = topics.get(topic);
    if (config === undefined) throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `Topic ${topic} not exist!`);
    // A consumer may still commit in a queue that was removed when the topic shrank.
    const hasQueue =
      (queueId >= 0 && queueId < Math.max(config.readQueueNums, config.writeQueueNums, MIN_QUEUE_IDS)) ||
      offsets.query(topic, consumerGroup, queueId) !== undefined ||
      (!isLmqTopic(topic) && store.maxOffsetInQueue(topic, queueId) > 0);
    if (!hasQueue) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `Topic ${topic} has no queue ${queueId}`);

    if (commitOffset < 0) {
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `offset ${commitOffset}: at least 0 is expected`);
    }
    if (deps.offsetChanges.isOfDeletedTopic(topic, queueId, commitOffset)) {
      throw new RequestRejected(
        ResponseCode.INVALID_PARAMETER,
        `offset ${commitOffset} is past the end of the recreated topic ${topic}`,
      );
    }

    charges.offset(topic, consumerGroup, queueId);
    if (header.isStart) return startAt(deps, { topic, group: consumerGroup, queueId, offset: commitOffset });
    groupStarts.noteOffset(topic, consumerGroup, queueId, commitOffset, () => charges);
    slaveCommits.record(topic, consumerGroup, queueId, commitOffset);
    offsets.commit(topic, consumerGroup, queueId, commitOffset);
    return whenStarted(deps, request, header, { code: ResponseCode.SUCCESS });
  });

  router.handle(Requests.SearchOffsetByTimestamp, async ({ header, request, peer }) => {
    const { topic, queueId, timestamp, boundaryType } = header;
    const boundary = boundaryType?.toUpperCase() === 'UPPER' ? 'UPPER' : 'LOWER';
    const search = (): Promise<number> => queues.offsetByTime(topic, queueId, timestamp, boundary, peer.user);
    return offsetResponse(await deps.budgets.holding(request, search));
  });

  router.handle(Requests.GetMaxOffset, ({ header: { topic, queueId } }) => {
    return offsetResponse(store.maxOffsetInQueue(topic, queueId));
  });

  router.handle(Requests.GetMinOffset, ({ header: { topic, queueId }, reply }) => {
    const offset = Math.max(0, queues.minOffsetInQueue(topic, queueId));
    return reply({ offset, removedCount: queues.removedCount(topic, queueId) });
  });

  router.handle(Requests.GetEarliestMsgStoreTime, async ({ header: { topic, queueId }, request, reply }) => {
    const timestamp = await deps.budgets.holding(request, () =>
      store.reads.complete(() => queues.earliestTime(topic, queueId)),
    );
    return reply({ timestamp });
  });

  router.handle(Requests.QueryCorrectionOffset, ({ header: { topic, compareGroup, filterGroups = '' }, reply }) => {
    const excluded = new Set(filterGroups.split(','));
    const compared = offsets.groupsOf(topic).filter((group) => !excluded.has(group) && !isMarkGroup(group));
    const queueCount = topics.get(topic)?.readQueueNums ?? 0;
    if (compared.length * queueCount > MAX_COMPARED) {
      const remark = `${compared.length} groups on ${queueCount} queues, at most ${MAX_COMPARED} offsets; exclude some with filterGroups`;
      return { code: ResponseCode.SYSTEM_ERROR, remark };
    }
    const correctionOffsets = new Map<number, number | bigint>();
    for (let queueId = 0; queueId < queueCount; queueId += 1) {
      const first = queues.minOffsetInQueue(topic, queueId);
      const lowest = compared
        .flatMap((group) => offsets.query(topic, group, queueId) ?? [])
        .reduce((least, offset) => (offset >= first ? Math.min(least, offset) : least), Infinity);
      const own = excluded.has(compareGroup) ? undefined : offsets.query(topic, compareGroup, queueId);
      if (lowest < Infinity) correctionOffsets.set(queueId, lowest > (own ?? Infinity) ? MAX_LONG : lowest);
    }
    return reply({}, { correctionOffsets });
  });

  router.handle(Requests.GetAllConsumerOffset, ({ request }) => {
    const { since, replica } = PageRequest.of(request);
    if (replica !== undefined) deps.lostOffsets.requireMerged(replica);
    // The pages in progress are kept for a few readers, so only replicas may ask for them.
    if (since === undefined || !deps.snapshots.access.allows(request)) {
      return fullTableResponse(host.timers, offsets.content());
    }
    const { generation } = deps.offsetChanges;
    return offsetsSince(offsets, since, {
      generation,
      position: deps.metadata.position,
      logEnd: store.dispatchedOffset(),
      loss: deps.lostOffsets.loss,
    });
  });
}
