import type { MessageFilter } from '@batonmq/broker-store';
import type { GetResult } from '@batonmq/broker-store/internals';
import { Requests } from '@batonmq/protocol';
import {
  RequestCode,
  RequestRejected,
  ResponseCode,
  type HeaderOf,
  type Incoming,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { entryBytes } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../core/core';
import { readForbidden } from '../../core/groups/forbidden-topics';
import type { SubscriptionGroup } from '../../core/groups/subscription-groups';
import { PERM_READ } from '../../core/topics/topic-config';
import { SuspendedPulls, type SuspendedPull } from './suspended-pulls';
import { suggestedBroker } from './suggested-broker';

/** A woken pull whose turn comes this long after its deadline must be sent again: it was authorized only on arrival. */
const MAX_OVERDUE_MS = 5000;

const COMMIT_FLAG = 1;
const SUSPEND_FLAG = 2;
const SUBSCRIPTION_FLAG = 4;

/**
 * How long a slave suspends a pull outside its log: a client with a stale route would otherwise retry in a busy loop.
 */
const SLAVE_BACKOFF_MS = 500;

export type PullDeps = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'store'
  | 'queues'
  | 'loadWaits'
  | 'offsetChanges'
  | 'slaveCommits'
  | 'role'
  | 'topics'
  | 'groups'
  | 'offsets'
  | 'clients'
  | 'popSubscriptions'
  | 'filters'
  | 'traffic'
  | 'consumeHooks'
  | 'tenants'
  | 'budgets'
  | 'limits'
  | 'metadataLog'
>;

/** How long a pull waits for the repair of a damaged message. After an error, a Java consumer pauses for seconds. */
const REPAIR_WAIT_MS = 300;

const UNCHARGED_POSITIONS = 16;

type Pull = HeaderOf<typeof Requests.PullMessage.header>;

/** Whether a pull has just arrived, has waited for a load, or has been suspended. */
type Stage = 'new' | 'loaded' | 'resumed';

/** Maps read statuses to response codes (broker.md 6.4). */
const CODES: Readonly<Record<GetResult['status'], number>> = {
  FOUND: ResponseCode.SUCCESS,
  NO_MATCHED_LOGIC_QUEUE: ResponseCode.PULL_OFFSET_MOVED,
  NO_MESSAGE_IN_QUEUE: ResponseCode.PULL_OFFSET_MOVED,
  OFFSET_TOO_SMALL: ResponseCode.PULL_OFFSET_MOVED,
  OFFSET_OVERFLOW_BADLY: ResponseCode.PULL_OFFSET_MOVED,
  OFFSET_OVERFLOW_ONE: ResponseCode.PULL_NOT_FOUND,
  OFFSET_FOUND_NULL: ResponseCode.PULL_NOT_FOUND,
  NO_MATCHED_MESSAGE: ResponseCode.PULL_RETRY_IMMEDIATELY,
  MESSAGE_WAS_REMOVING: ResponseCode.PULL_RETRY_IMMEDIATELY,
  DAMAGED: ResponseCode.SYSTEM_ERROR,
};

/**
 * Handles PULL_MESSAGE (11) and LITE_PULL_MESSAGE (361) on every replica, up to the confirm offset. `slaveReadEnable`
 * controls whether consumers are redirected to slaves.
 * @source PullMessageProcessor
 */
export class PullProcessor {
  readonly suspended: SuspendedPulls;

  constructor(private readonly deps: PullDeps) {
    this.suspended = new SuspendedPulls(deps.host, (pull) => this.resume(pull));
    deps.store.onArrival((topic, queueId, maxOffset, tagsCode) =>
      this.suspended.arrived(topic, queueId, maxOffset, tagsCode),
    );
  }

  readonly handle = (incoming: Incoming<typeof Requests.PullMessage>) => {
    const { header, request, peer } = incoming;
    return this.deps.loadWaits.readThrough(
      incoming,
      (isRepeat) => this.pull(header, request, peer, isRepeat ? 'loaded' : 'new'),
      () => responsesUnread(header.queueOffset),
    );
  };

  private resume(pull: SuspendedPull): void {
    const { request, peer, offset } = pull;
    // Backpressure: a client that suspends thousands of pulls and reads nothing would buffer one copy for each.
    if (peer.busy || this.deps.host.clock.monotonicMs() > pull.deadlineMs + MAX_OVERDUE_MS) {
      return peer.respond(request, responsesUnread(offset));
    }
    this.deps.loadWaits.resume(
      pull,
      () => this.pull(Requests.PullMessage.header.of(request), request, peer, 'resumed'),
      () => responsesUnread(offset),
    );
  }

  private pull(pull: Pull, request: RemotingCommand, peer: Peer, stage: Stage): Response | undefined {
    const { queues, host } = this.deps;

    const group = this.check(request, pull);
    const filter = this.filterOf(pull, group);
    if (stage === 'new') this.deps.popSubscriptions.requested(pull.topic, pull.consumerGroup, false);
    // Only on arrival: after a wait, the commit could overwrite an offset reset.
    const commits = stage === 'new' && (pull.sysFlag & COMMIT_FLAG) !== 0 && pull.commitOffset >= 0;
    if (commits && !this.deps.offsetChanges.isOfDeletedTopic(pull.topic, pull.queueId, pull.commitOffset)) {
      this.deps.limits.of(request).offset(pull.topic, pull.consumerGroup, pull.queueId);
      this.deps.slaveCommits.record(pull.topic, pull.consumerGroup, pull.queueId, pull.commitOffset);
      this.deps.offsets.commit(pull.topic, pull.consumerGroup, pull.queueId, pull.commitOffset);
    }
    const result = queues.read(
      pull.consumerGroup,
      pull.topic,
      pull.queueId,
      pull.queueOffset,
      // Go's pull consumer requests 0 messages, for which RocketMQ returns one.
      Math.max(1, pull.maxMsgNums),
      MAX_RESPONSE_BYTES,
      filter,
    );
    const isDamaged = result.status === 'DAMAGED';
    const isOutsideSlaveLog = !this.deps.role.isMaster && (isDamaged || isOutsideLog(result, pull));
    const code = isOutsideSlaveLog ? ResponseCode.PULL_RETRY_IMMEDIATELY : codeOf(result, pull);
    if (
      (code === ResponseCode.PULL_NOT_FOUND || isOutsideSlaveLog || isDamaged) &&
      stage !== 'resumed' &&
      (pull.sysFlag & SUSPEND_FLAG) !== 0
    ) {
      const wait = this.deps.config.longPollingEnable
        ? this.deps.tenants.waitMs(pull.suspendTimeoutMillis)
        : this.deps.config.shortPollingTimeMills;
      const limitMs = isDamaged ? REPAIR_WAIT_MS : isOutsideSlaveLog ? SLAVE_BACKOFF_MS : Infinity;
      const deadlineMs = host.clock.monotonicMs() + Math.min(wait, limitMs);
      this.suspended.suspend(pull.topic, pull.queueId, {
        request,
        peer,
        offset: pull.queueOffset,
        filter,
        deadlineMs,
        reservation: this.deps.budgets.payerOf(request).reserve(this.bytesOf(pull, request)),
      });
      return undefined;
    }
    if (code === ResponseCode.SYSTEM_ERROR) throw new RequestRejected(code, damagedRemark(pull));
    if (code === ResponseCode.SUCCESS) {
      const { topic, consumerGroup, queueId } = pull;
      const { traffic, offsets } = this.deps;
      // A position is kept for each queue. Only those with an offset have been charged to a user.
      if (queueId < UNCHARGED_POSITIONS || offsets.query(topic, consumerGroup, queueId) !== undefined) {
        traffic.pulled(topic, consumerGroup, result.count, result.bytes, queueId, result.nextBeginOffset);
      } else {
        traffic.out(topic, consumerGroup, result.count, result.bytes);
      }
      this.deps.consumeHooks.delivering('pull', pull, request, peer, result.chunks);
    }
    const response = {
      code,
      remark: result.status,
      header: {
        suggestWhichBrokerId: String(
          this.deps.config.slaveReadEnable && !isOutsideSlaveLog ? suggestedBroker(result, group, this.deps.role) : 0,
        ),
        nextBeginOffset: String(isOutsideSlaveLog ? pull.queueOffset : result.nextBeginOffset),
        minOffset: String(result.minOffset),
        maxOffset: String(result.maxOffset),
        topicSysFlag: '0',
        groupSysFlag: String(group.groupSysFlag),
      },
      ...(code === ResponseCode.SUCCESS ? { body: result.chunks, onFlushed: result.release } : {}),
    };
    const movesBack = code === ResponseCode.PULL_OFFSET_MOVED && result.nextBeginOffset < pull.queueOffset;
    if (!movesBack || !this.deps.config.enableControllerMode || this.deps.role.inSync.length < 2) return response;
    // The consumer may have reached its offset at a newer master that is unknown to this broker.
    void this.deps.metadataLog.confirmLeadership().then((isMaster) => {
      peer.respond(request, isMaster ? response : againFrom(pull.queueOffset, 'this broker may no longer be master'));
    });
    return undefined;
  }

  /** A suspended pull also keeps its filter, whose expression may come from a heartbeat. */
  private bytesOf({ consumerGroup, topic }: Pull, request: RemotingCommand): number {
    return entryBytes([request, this.deps.clients.consumerGroup(consumerGroup)?.subscriptions.get(topic)?.subString]);
  }

  /** @throws RequestRejected with the code a client expects (broker.md 6.2) */
  private check(request: RemotingCommand, pull: Pull): SubscriptionGroup {
    const { topics, groups } = this.deps;
    if ((this.deps.config.brokerPermission & PERM_READ) === 0) {
      throw readForbidden('broker', 'the broker pulling message is forbidden');
    }
    if (request.code === RequestCode.LITE_PULL_MESSAGE && !this.deps.config.litePullMessageEnable) {
      throw readForbidden('broker', 'the broker for lite pull message is forbidden');
    }
    const group = groups.find(pull.consumerGroup, this.deps.limits.of(request));
    if (group === undefined) {
      throw new RequestRejected(
        ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
        `subscription group [${pull.consumerGroup}] does not exist`,
      );
    }
    if (!group.consumeEnable) throw readForbidden('group', `subscription group no permission, ${pull.consumerGroup}`);
    groups.forbidden.requireReadable(pull.consumerGroup, pull.topic);
    const topic = topics.get(pull.topic);
    if (topic === undefined) {
      throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `topic[${pull.topic}] not exist, apply first please!`);
    }
    if ((topic.perm & PERM_READ) === 0) {
      throw readForbidden('topic', `the topic[${pull.topic}] pulling message is forbidden`);
    }
    if (pull.queueId < 0 || pull.queueId >= topic.readQueueNums) {
      throw new RequestRejected(
        ResponseCode.INVALID_PARAMETER,
        `queueId[${pull.queueId}] is illegal, topic:[${pull.topic}] has ${topic.readQueueNums} read queues`,
      );
    }
    return group;
  }

  /** @throws RequestRejected as `check` */
  private filterOf(pull: Pull, group: SubscriptionGroup): MessageFilter | undefined {
    const { clients, filters } = this.deps;
    if ((pull.sysFlag & SUBSCRIPTION_FLAG) !== 0) return filters.compile(pull.expressionType, pull.subscription);
    const state = clients.consumerGroup(pull.consumerGroup);
    if (state?.messageModel === 'BROADCASTING' && !group.consumeBroadcastEnable) {
      throw readForbidden('broadcasting', `the consumer group[${pull.consumerGroup}] can not consume by broadcast way`);
    }
    const subscription = state?.subscriptions.get(pull.topic);
    if (subscription === undefined) {
      throw new RequestRejected(
        ResponseCode.SUBSCRIPTION_NOT_EXIST,
        `the consumer's group ${pull.consumerGroup} has no subscription to ${pull.topic} here yet`,
      );
    }
    // The subscription changed, but its heartbeat has not arrived. Java clients can skip one during a rebalance and
    // would be rejected for up to 30 s. Clients also filter by tag, so tag subscriptions are served unfiltered until
    // then.
    if (subscription.subVersion < pull.subVersion) {
      filters.compilerOf(pull.expressionType);
      if ((pull.expressionType || 'TAG') === 'TAG') return undefined;
      const remark = `no heartbeat with the new ${pull.expressionType} expression of ${pull.consumerGroup} has arrived yet`;
      throw new RequestRejected(ResponseCode.SUBSCRIPTION_NOT_LATEST, remark);
    }
    return filters.compile(subscription.expressionType, subscription.subString);
  }
}

function codeOf({ status }: GetResult, pull: Pull): number {
  const empty = status === 'NO_MATCHED_LOGIC_QUEUE' || status === 'NO_MESSAGE_IN_QUEUE';
  return empty && pull.queueOffset === 0 ? ResponseCode.PULL_NOT_FOUND : CODES[status];
}

/**
 * Whether the store proposes another offset because it lacks requested messages. Only a master may tell a consumer so:
 * a slave's log can be shorter or start later, and clients continue at `nextBeginOffset` whatever the response code.
 */
function isOutsideLog(result: GetResult, pull: Pull): boolean {
  const { status, nextBeginOffset, hasGap } = result;
  if (hasGap || codeOf(result, pull) === ResponseCode.PULL_OFFSET_MOVED) return true;
  return status !== 'FOUND' && status !== 'NO_MATCHED_MESSAGE' && nextBeginOffset !== pull.queueOffset;
}

function damagedRemark({ topic, queueId, queueOffset }: Pull): string {
  return `the message at offset ${queueOffset} of ${topic}:${queueId} is damaged on this broker and not repaired yet; see mqadmin doctor`;
}

/** Tells the client to retry from the same offset. */
export function againFrom(offset: number, remark: string): Response {
  const nextBeginOffset = String(offset);
  const header = { suggestWhichBrokerId: '0', nextBeginOffset, minOffset: '0', maxOffset: nextBeginOffset };
  return { code: ResponseCode.PULL_RETRY_IMMEDIATELY, remark, header };
}

const responsesUnread = (offset: number): Response => againFrom(offset, 'earlier responses have not been read yet');

/** Leaves room for the header within the maximum frame size. */
const MAX_RESPONSE_BYTES = 8 * 1024 * 1024;
