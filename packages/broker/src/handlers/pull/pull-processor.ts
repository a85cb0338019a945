import type { MessageFilter } from '@batonmq/broker-store';
import { NotLoaded, type GetResult } from '@batonmq/broker-store/internals';
import { Requests } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type Incoming,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { entryBytes } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../core/core';
import type { SubscriptionGroup } from '../../core/groups/subscription-groups';
import { BroadcastRestarts } from '../../core/offsets/deleted-topic-readers';
import { ColdPulls } from './cold-pulls';
import { againFrom, codeOf, damagedRemark, fromStart, isOutsideLog } from './pull-response';
import { SuspendedPulls, type SuspendedPull } from './suspended-pulls';
import { suggestedBroker } from './suggested-broker';
import { filterOf, validatePull, type Pull, type ValidateDeps } from './validate-pull';

/** Bits of `sysFlag`: the pull also commits an offset; the pull may be suspended (long polling). */
const COMMIT_FLAG = 1;
const SUSPEND_FLAG = 2;

/** Leaves room for the header within the maximum frame size. */
const MAX_RESPONSE_BYTES = 8 * 1024 * 1024;
/** A pull that is resumed this long after its deadline must be sent again: it was authorized only on arrival. */
const MAX_OVERDUE_MS = 5000;
/**
 * How long a slave suspends a pull outside its log: a client with a stale route would otherwise retry in a busy loop.
 */
const SLAVE_BACKOFF_MS = 500;
/** How long a pull waits for the repair of a damaged message. After an error, a Java consumer pauses for seconds. */
const REPAIR_WAIT_MS = 300;
/** A group's pull position is kept for queue ids below this even if it has committed no offset there. */
const UNCHARGED_POSITIONS = 16;
/** The broker id under which clients address the master. */
const MASTER_ID = 0;

export type PullDeps = ValidateDeps &
  Pick<
    BrokerCore,
    | 'host'
    | 'store'
    | 'group'
    | 'queues'
    | 'loadWaits'
    | 'offsetChanges'
    | 'slaveCommits'
    | 'role'
    | 'offsets'
    | 'popSubscriptions'
    | 'traffic'
    | 'consumeHooks'
    | 'tenants'
    | 'budgets'
    | 'metadataLog'
    | 'groupStarts'
    | 'members'
    | 'givenUp'
  >;

/** Whether a pull has just arrived, has waited for uncached data to be loaded, or has been suspended. */
type Stage = 'new' | 'loaded' | 'resumed';

/**
 * PULL_MESSAGE (11) and LITE_PULL_MESSAGE (361): validate, commit, read, and then suspend or respond. Every replica
 * serves pulls, up to the confirm offset. `slaveReadEnable` controls whether consumers are redirected to slaves.
 * @source PullMessageProcessor
 */
export class PullProcessor {
  readonly suspended: SuspendedPulls;
  private readonly coldPulls: ColdPulls;
  private readonly restarts: BroadcastRestarts;

  constructor(private readonly deps: PullDeps) {
    this.coldPulls = new ColdPulls(deps.host);
    this.restarts = new BroadcastRestarts(deps);
    this.suspended = new SuspendedPulls(deps.host, (pull) => this.resume(pull));
    deps.store.onArrival((topic, queueId, maxOffset, tagsCode) =>
      this.suspended.arrived(topic, queueId, maxOffset, tagsCode),
    );
    deps.offsets.onReset(({ topic, queueId }) => this.suspended.wakeQueue(topic, queueId));
  }

  readonly handle = (incoming: Incoming<typeof Requests.PullMessage>) => {
    const { header, request, peer } = incoming;
    return this.deps.loadWaits.readThrough(
      incoming,
      (isRepeat) => this.attempt(header, request, peer, isRepeat ? 'loaded' : 'new'),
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
      () => this.attempt(Requests.PullMessage.header.of(request), request, peer, 'resumed'),
      () => responsesUnread(offset),
    );
  }

  /**
   * One attempt to serve a pull. It runs again from the start after each wait.
   * @returns undefined if the response is sent later
   * @throws RequestRejected if the pull is invalid or its first message is damaged
   */
  private attempt(pull: Pull, request: RemotingCommand, peer: Peer, stage: Stage): Response | undefined {
    const { deps } = this;

    const group = validatePull(deps, request, pull);
    const filter = filterOf(deps, pull, group);
    if (this.restarts.take(peer, pull.topic, pull.consumerGroup, pull.queueId) && pull.queueOffset > 0) {
      return fromStart(deps.queues.maxOffsetInQueue(pull.topic, pull.queueId));
    }

    // Only a new pull is told of a reset. One that has waited would first deliver messages from the old offset.
    if (
      stage !== 'new' &&
      deps.role.isMaster &&
      deps.offsetChanges.isPending(pull.topic, pull.consumerGroup, pull.queueId)
    ) {
      return againFrom(pull.queueOffset, 'the consumer offset was reset');
    }

    if (stage === 'new') {
      this.noteReader(pull, request, peer);
      // A pull commits only on arrival. After a wait, the commit could overwrite an offset reset.
      this.commitIfRequested(pull, request);
      if (this.coldPulls.isBusy && this.isCold(pull)) throw new NotLoaded(() => this.coldPulls.turn());
    }

    const result = this.read(pull, filter);
    const isDamaged = result.status === 'DAMAGED';
    // The master may have what a slave lacks, so a slave only tells the consumer to retry from the same offset.
    const isMissingOnSlave = !deps.role.isMaster && (isDamaged || isOutsideLog(result, pull));
    const code = isMissingOnSlave ? ResponseCode.PULL_RETRY_IMMEDIATELY : codeOf(result, pull);

    const maySuspend = stage !== 'resumed' && (pull.sysFlag & SUSPEND_FLAG) !== 0;
    const maxWaitMs = maySuspend ? maxWaitMsFor(code, isDamaged, isMissingOnSlave) : undefined;
    if (maxWaitMs !== undefined) return this.suspend(pull, request, peer, filter, maxWaitMs);

    if (isDamaged && !isMissingOnSlave) throw new RequestRejected(code, damagedRemark(pull));
    if (code === ResponseCode.SUCCESS) {
      this.countTraffic(pull, result);
      deps.consumeHooks.delivering('pull', pull, request, peer, result.chunks);
    }

    const response = this.responseOf(code, result, pull, group, isMissingOnSlave);
    // The consumer may have reached its offset at a newer master that is unknown to this broker.
    const movesConsumerBack = code === ResponseCode.PULL_OFFSET_MOVED && result.nextBeginOffset < pull.queueOffset;
    if (movesConsumerBack && this.canConfirmLeadership()) {
      return this.respondIfStillMaster(pull, request, peer, response);
    }
    return response;
  }

  private noteReader(pull: Pull, request: RemotingCommand, peer: Peer): void {
    const { popSubscriptions, givenUp, members, groupStarts, limits } = this.deps;
    const { topic, consumerGroup: group } = pull;
    // The group's lag must count even if its heartbeats do not name the topic.
    popSubscriptions.requested(topic, group);
    givenUp.noteRead(topic, group);
    const commits = (pull.sysFlag & COMMIT_FLAG) !== 0;
    if (!commits) members.notePull(peer, pull);
    const offset = commits ? pull.commitOffset : pull.queueOffset;
    groupStarts.noteOffset(topic, group, pull.queueId, offset, () => limits.of(request));
  }

  private commitIfRequested(pull: Pull, request: RemotingCommand): void {
    const { offsetChanges, limits, slaveCommits, offsets } = this.deps;
    const { topic, consumerGroup, queueId, commitOffset } = pull;
    const isRequested = (pull.sysFlag & COMMIT_FLAG) !== 0 && commitOffset >= 0;
    if (!isRequested || offsetChanges.isOfDeletedTopic(topic, queueId, commitOffset)) return;
    limits.of(request).offset(topic, consumerGroup, queueId);
    slaveCommits.record(topic, consumerGroup, queueId, commitOffset);
    offsets.commit(topic, consumerGroup, queueId, commitOffset);
  }

  private read(pull: Pull, filter: MessageFilter | undefined): GetResult {
    const { consumerGroup, topic, queueId, queueOffset } = pull;
    // Go's pull consumer requests 0 messages, for which RocketMQ returns one.
    const maxCount = Math.max(1, pull.maxMsgNums);
    const { queues, host } = this.deps;
    const beganMs = host.clock.monotonicMs();
    const result = queues.read(consumerGroup, topic, queueId, queueOffset, maxCount, MAX_RESPONSE_BYTES, filter);
    if (result.suggestPullingFromSlave) this.coldPulls.onRead(beganMs);
    return result;
  }

  /** @throws NotCached */
  private isCold({ topic, queueId, queueOffset }: Pull): boolean {
    const { store, queues } = this.deps;
    return store.reads.attempt(() => queues.isCold(topic, queueId, queueOffset));
  }

  /** Resumes the pull when a message arrives, or after its polling time or `maxWaitMs`, whichever is shorter. */
  private suspend(
    pull: Pull,
    request: RemotingCommand,
    peer: Peer,
    filter: MessageFilter | undefined,
    maxWaitMs: number,
  ): undefined {
    const { config, tenants, host, budgets } = this.deps;
    const pollMs = config.longPollingEnable ? tenants.waitMs(pull.suspendTimeoutMillis) : config.shortPollingTimeMills;
    const deadlineMs = host.clock.monotonicMs() + Math.min(pollMs, maxWaitMs);
    this.suspended.suspend(pull.topic, pull.queueId, {
      request,
      peer,
      offset: pull.queueOffset,
      filter,
      deadlineMs,
      reservation: budgets.payerOf(request).reserve(this.bytesOf(pull, request)),
    });
  }

  /** A suspended pull also keeps its filter, whose expression may come from a heartbeat. */
  private bytesOf({ consumerGroup, topic }: Pull, request: RemotingCommand): number {
    return entryBytes([request, this.deps.clients.consumerGroup(consumerGroup)?.subscriptions.get(topic)?.subString]);
  }

  private countTraffic({ topic, consumerGroup, queueId }: Pull, result: GetResult): void {
    const { traffic, offsets } = this.deps;
    // A pull position takes memory, and only queues with a committed offset have been charged to a user.
    const keepsPosition = queueId < UNCHARGED_POSITIONS || offsets.query(topic, consumerGroup, queueId) !== undefined;
    if (keepsPosition) {
      traffic.pulled(topic, consumerGroup, result.count, result.bytes, queueId, result.nextBeginOffset);
    } else {
      traffic.out(topic, consumerGroup, result.count, result.bytes);
    }
  }

  /** @param isMissingOnSlave keeps the consumer at its offset, and sends it to the master */
  private responseOf(
    code: number,
    result: GetResult,
    pull: Pull,
    group: SubscriptionGroup,
    isMissingOnSlave: boolean,
  ): Response {
    const { config, role } = this.deps;
    const maySuggestSlave = config.slaveReadEnable && !isMissingOnSlave;
    const header = {
      suggestWhichBrokerId: String(maySuggestSlave ? suggestedBroker(result, group, role) : MASTER_ID),
      nextBeginOffset: String(isMissingOnSlave ? pull.queueOffset : result.nextBeginOffset),
      minOffset: String(result.minOffset),
      maxOffset: String(result.maxOffset),
      topicSysFlag: '0',
      groupSysFlag: String(group.groupSysFlag),
    };
    if (code !== ResponseCode.SUCCESS) return { code, remark: result.status, header };
    return { code, remark: result.status, header, body: result.chunks, onFlushed: result.release };
  }

  /**
   * Whether the controllers could have elected another member of the SyncStateSet, and a record can show that they have
   * not. While replicas are eligible no record is confirmed, so the consumer would wait until the set has grown.
   */
  private canConfirmLeadership(): boolean {
    const { config, role, group } = this.deps;
    return config.enableControllerMode && role.inSync.length >= 2 && group.hasEligibleReplicas?.() !== true;
  }

  /** Sends `response` once this broker has confirmed that it is still master. Otherwise the consumer must retry. */
  private respondIfStillMaster(pull: Pull, request: RemotingCommand, peer: Peer, response: Response): undefined {
    void this.deps.metadataLog.confirmLeadership().then((isMaster) => {
      peer.respond(request, isMaster ? response : againFrom(pull.queueOffset, 'this broker may no longer be master'));
    });
  }
}

/**
 * How long a pull may be suspended after this read. A pull that has found no message is limited only by its own
 * polling time.
 * @returns undefined if there is nothing to wait for
 */
function maxWaitMsFor(code: number, isDamaged: boolean, isMissingOnSlave: boolean): number | undefined {
  if (isDamaged) return REPAIR_WAIT_MS;
  if (isMissingOnSlave) return SLAVE_BACKOFF_MS;
  return code === ResponseCode.PULL_NOT_FOUND ? Infinity : undefined;
}

const responsesUnread = (offset: number): Response => againFrom(offset, 'earlier responses have not been read yet');
