import type { MessageInput } from '@batonmq/broker-store';
import type { Requests } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type HeaderOf,
  type Incoming,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { HALF_TOPIC, decodeMessage, propertyOf, type StoredMessage } from '@batonmq/message';
import type { BrokerCore } from '../../core/core';
import { topicLabel } from '../../core/metrics/topic-label';
import { sendersMayPublish } from '../../core/access/sent-by';
import { waitsForReplicas } from '../../core/write/ack-waiter';
import { rejectionOf } from '../../core/write/put-rejection';
import { halfOf, isMovedFrom, senderOf, toReal, type Half } from './half-message';
import { decideLate, type FinalOutcome, type Outcome, type Resolution } from './outcome';
import { OutcomeSearch } from './outcome-search';
import type { TransactionCounts } from './transaction-metrics';
import type { TransactionLeader } from './transaction-leader';
import type { TransactionService } from './transaction-service';
import { inReadQueue, isForDeletedTopic, withoutDeletedLmqs } from '../../core/records/destination';

type End = HeaderOf<typeof Requests.EndTransaction.header>;

const COMMIT = 8;
const ROLLBACK = 12;
/** A send that was repeated has left further half messages with the same id. */
const COPIES_EXAMINED = 8;

const CONFLICTS: Record<FinalOutcome, string> = {
  commit: 'the transaction was committed, and its message is delivered',
  rollback: 'the producer has rolled the transaction back; send the message again to deliver it',
  move: 'the half message was moved to free disk space; a transaction check will resolve it',
};

/** What the attempts of one request share. There is a further one after each load. */
interface Attempts {
  readonly arrivedMs: number;
  search?: OutcomeSearch;
}

/** A request with the transaction that it names. */
interface Ending {
  readonly search: OutcomeSearch;
  readonly half: Half;
  readonly message: StoredMessage;
  readonly wanted: Resolution;
  /** Whether it comes from the user who sent the message, as far as the broker knows users. */
  readonly isSender: boolean;
}

/**
 * Handles END_TRANSACTION (37) idempotently. The real message and the op message are appended together, and a repeated
 * commit succeeds without writing. A commit that a previous master may have applied is first looked up in the log.
 * `decideLate` has the rules for a transaction that has already ended.
 * @source EndTransactionProcessor
 */
export class EndTransaction {
  constructor(
    private readonly deps: Pick<
      BrokerCore,
      | 'host'
      | 'config'
      | 'publishers'
      | 'store'
      | 'queues'
      | 'role'
      | 'acks'
      | 'putHooks'
      | 'topics'
      | 'budgets'
      | 'loadWaits'
      | 'tenants'
    >,
    private readonly transactions: TransactionService,
    private readonly counts: TransactionCounts,
  ) {}

  readonly handle = async (incoming: Incoming<typeof Requests.EndTransaction>): Promise<Response | undefined> => {
    const { header: end, request } = incoming;
    if (end.commitOrRollback !== COMMIT && end.commitOrRollback !== ROLLBACK) return undefined;
    const { transactions } = this;
    if (this.deps.role.current === 'slave') {
      throw new RequestRejected(ResponseCode.SLAVE_NOT_AVAILABLE, 'end of a transaction: this broker is a slave');
    }
    const arrivedMs = this.deps.host.clock.wallMs();
    // Only the half queue can confirm that the offset is that of a half message.
    await this.deps.queues.untilDispatched(end.commitLogOffset, request);
    if (transactions.leader === undefined) await this.deps.budgets.holding(request, () => transactions.whenReady());
    const attempts: Attempts = { arrivedMs };
    return this.deps.loadWaits.writeThrough(incoming, () => this.attempt(incoming, attempts));
  };

  /** @throws NotLoaded before it has changed anything */
  private attempt(
    { header: end, request, peer }: Incoming<typeof Requests.EndTransaction>,
    attempts: Attempts,
  ): Response | Promise<Response> {
    const { leader } = this.transactions;
    if (!this.deps.role.isMaster) {
      throw new RequestRejected(
        ResponseCode.SERVICE_NOT_AVAILABLE,
        'service not available now: this broker is not master',
      );
    }
    if (leader === undefined) {
      throw new RequestRejected(
        ResponseCode.SYSTEM_BUSY,
        '[TRANSACTIONS]broker busy: the transactions are being recovered',
      );
    }

    const { message, offset } = this.messageOf(end, leader);
    const half = this.checked(message, { ...end, tranStateTableOffset: offset }, request, peer);
    const isOpen = !leader.hasEnded(half);
    const isOverdue = half.immunityMs !== undefined && attempts.arrivedMs - half.storeTimestamp > half.immunityMs;
    if (isOpen && isOverdue && !end.fromTransactionCheck) {
      throw new RequestRejected(
        ResponseCode.ILLEGAL_OPERATION,
        'the check immunity time has expired; a transaction check will resolve it',
      );
    }
    if (end.commitOrRollback === COMMIT && isForDeletedTopic(this.deps.topics, half.realTopic, half.physicalOffset)) {
      throw new RequestRejected(
        ResponseCode.TOPIC_NOT_EXIST,
        `the topic ${half.realTopic} was deleted during the transaction`,
      );
    }

    const { store, host } = this.deps;
    const search =
      attempts.search?.leader === leader ? attempts.search : new OutcomeSearch(store, host.timers, leader, half);
    attempts.search = search;
    const isSender = this.isSender(half, request);
    const rollback = isSender && !end.fromTransactionCheck ? 'rollback' : 'check-rollback';
    const ending = {
      search,
      half,
      message,
      isSender,
      wanted: end.commitOrRollback === COMMIT ? 'commit' : rollback,
    } as const;
    return isOpen ? this.end(ending, true) : this.endLate(ending).then(retryIfUnconfirmed);
  }

  private isSender({ sender }: Half, request: RemotingCommand): boolean {
    const user = sender === undefined ? undefined : this.deps.tenants.userOf(request);
    return user === undefined || senderOf(this.deps.host.checksums, user) === sender;
  }

  /** @throws NotLoaded; RequestRejected. Both are thrown synchronously */
  private endLate(ending: Ending): Promise<Response> {
    const { message, wanted, isSender } = ending;
    const outcome = this.outcomeOf(ending);
    const verdict = decideLate(outcome, wanted);
    // The first attempt may not be replicated yet.
    if (verdict === 'repeat') return this.whenSafe(this.deps.store.log.maxOffset(), message);
    if (verdict === 'conflict') {
      throw new RequestRejected(ResponseCode.ILLEGAL_OPERATION, CONFLICTS[outcome as FinalOutcome]);
    }
    if (!isSender) {
      throw new RequestRejected(
        ResponseCode.NO_PERMISSION,
        'the transaction has ended without a commit; only the user who sent its message can still commit it',
      );
    }
    return Promise.resolve(this.end(ending, false));
  }

  /** @throws NotLoaded */
  private outcomeOf({ search, message, wanted }: Ending): Outcome | undefined {
    // Such a rollback changes nothing, whatever the outcome is.
    if (wanted === 'check-rollback') return undefined;
    const recorded = search.recorded();
    if (recorded !== undefined) return recorded;
    const placed = this.placeReal(message);
    return !('code' in placed) && search.isCommitted(placed) ? 'commit' : undefined;
  }

  /** The half message that a request names, or its last copy, with the offset in the half queue that it must have. */
  private messageOf(end: End, leader: TransactionLeader): { message: StoredMessage; offset: number } {
    const { store, topics } = this.deps;
    const { commitLogOffset } = end;
    const record = store.reads.attempt(() => store.indexedRecordAt(commitLogOffset));
    const named = record && decodeMessage(record);
    const half = named && halfOf(named);
    const copy = half === undefined || leader.hasEnded(half) ? this.lastCopyOf(end) : undefined;
    const message = copy ?? named;
    if (message === undefined) {
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `there is no half message at offset ${commitLogOffset}`);
    }
    return { message: withoutDeletedLmqs(topics, message), offset: copy?.queueOffset ?? end.tranStateTableOffset };
  }

  /** A full disk may have moved the half message. @throws NotCached; RequestRejected until the copy is confirmed */
  private lastCopyOf({ commitLogOffset, transactionId, msgId }: End): StoredMessage | undefined {
    const { store } = this.deps;
    const id = transactionId || msgId;
    if (!id) return undefined;
    const isCopy = (message: StoredMessage): boolean => isMovedFrom(message, commitLogOffset);
    const unindexed = store.reads.attempt(() => store.queryUnindexed(HALF_TOPIC, id, COPIES_EXAMINED));
    const pending = unindexed.map((record) => decodeMessage(record)).filter(isCopy);
    if (pending.some(({ physicalOffset }) => physicalOffset >= store.dispatchedOffset())) {
      throw new RequestRejected(ResponseCode.SYSTEM_BUSY, 'the half message is being moved to free disk space; retry');
    }
    const { records } = store.reads.attempt(() =>
      store.queryByKey(HALF_TOPIC, id, COPIES_EXAMINED, 0, Number.MAX_SAFE_INTEGER),
    );
    return records.map((record) => decodeMessage(record)).findLast(isCopy);
  }

  private checked(message: StoredMessage, end: End, request: RemotingCommand, peer: Peer): Half {
    const half = halfOf(message);
    const fits =
      half !== undefined && half.producerGroup === end.producerGroup && half.offset === end.tranStateTableOffset;
    if (!fits) {
      throw new RequestRejected(
        ResponseCode.SYSTEM_ERROR,
        `the message at offset ${end.commitLogOffset} is not half message ${end.tranStateTableOffset} of ${end.producerGroup}`,
      );
    }
    this.checkPermission(message, end, request, peer);
    return half;
  }

  /**
   * The offset can refer to any message, so the request must also know the message's id and be allowed its topic. A
   * named topic was authorized. RocketMQ 4 clients send none; their permission on the real topic is checked here.
   */
  private checkPermission({ properties }: StoredMessage, end: End, request: RemotingCommand, peer: Peer): void {
    const { publishers } = this.deps;
    if (publishers === undefined) return;
    const { topic, msgId, transactionId } = end;
    const id = propertyOf(properties, 'UNIQ_KEY');
    const realTopic = propertyOf(properties, 'REAL_TOPIC') ?? '';
    const knowsId = id === undefined ? Boolean(topic) : id === transactionId || id === msgId;
    const isOwn =
      knowsId && (topic ? topic === realTopic : sendersMayPublish(publishers, request, peer.remote, realTopic));
    if (!isOwn) {
      throw new RequestRejected(
        ResponseCode.NO_PERMISSION,
        `the half message at this offset does not have this id, or is not in ${topic || 'a topic that the sender may write to'}`,
      );
    }
  }

  private end({ search, half, message, wanted }: Ending, isOpen: boolean): Response | Promise<Response> {
    const { leader } = search;
    const { store, acks } = this.deps;
    const commit = wanted === 'commit';
    const unready = acks.rejection();
    if (unready !== undefined) return this.deferEnd(leader, half, unready);
    let end = 0;
    if (commit) {
      const placed = this.placeReal(message);
      if ('code' in placed) return this.deferEnd(leader, half, placed);
      if (!search.isCommitted(placed)) {
        const result = store.putDerived(placed);
        if (result.status !== 'PUT_OK') return this.deferEnd(leader, half, rejectionOf(result.status, result.reason));
        end = result.endOffset;
      }
    }
    end = this.transactions.ended(half, wanted) ?? end;
    const label = topicLabel(this.deps.topics, half.realTopic);
    if (commit) this.counts.commit(label, this.deps.host.clock.wallMs() - message.bornTimestamp);
    else if (isOpen) this.counts.rollBack(label);
    return this.whenSafe(end, message);
  }

  private placeReal(half: StoredMessage): MessageInput | Response {
    return this.deps.putHooks.place(inReadQueue(this.deps.topics, toReal(half)));
  }

  private whenSafe(end: number, message: StoredMessage): Promise<Response> {
    const waitForReplicas = waitsForReplicas(this.deps.config, message.properties);
    return new Promise((resolve) =>
      this.deps.acks.whenSafe(end, waitForReplicas, ({ code, remark }) =>
        resolve(remark === undefined ? { code } : { code, remark }),
      ),
    );
  }

  /**
   * Resets the check count: a broker-side failure must not discard a decided transaction (known loss `half-dropped`).
   */
  private deferEnd(leader: TransactionLeader, half: Half, rejection: Response): Response {
    leader.checksOf(half).count = 0;
    return rejection;
  }
}

/**
 * Proxies take a timeout of the disk or the replicas for success, because a check repeats a commit that is lost. No
 * check follows once a transaction has ended, so the producer must repeat its request.
 */
function retryIfUnconfirmed(response: Response): Response {
  const isUnconfirmed =
    response.code === ResponseCode.FLUSH_DISK_TIMEOUT || response.code === ResponseCode.FLUSH_SLAVE_TIMEOUT;
  if (!isUnconfirmed) return response;
  return { code: ResponseCode.SYSTEM_BUSY, remark: 'the end of the transaction is not confirmed yet; try again' };
}
