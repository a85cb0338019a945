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
import { decodeMessage, propertyOf, type StoredMessage } from '@batonmq/message';
import type { BrokerCore } from '../../core/core';
import { topicLabel } from '../../core/metrics/topic-label';
import { messagesWithKey } from '../../core/records/messages-with-key';
import { originOf } from '../../core/records/record-marks';
import { sendersMayPublish } from '../../core/access/sent-by';
import { rejectionOf } from '../../core/write/put-rejection';
import { halfOf, toReal, type Half } from './half-message';
import type { TransactionCounts } from './transaction-metrics';
import type { TransactionLeader } from './transaction-leader';
import type { TransactionService } from './transaction-service';
import { isForDeletedTopic, withoutDeletedLmqs } from '../../core/records/destination';

type End = HeaderOf<typeof Requests.EndTransaction.header>;

const COMMIT = 8;
const ROLLBACK = 12;

/**
 * Handles END_TRANSACTION (37) idempotently. The real message and the op message are appended together, and a repeated
 * commit succeeds without writing. A commit that a previous master may have applied is first looked up in the log.
 * @source EndTransactionProcessor
 */
export class EndTransaction {
  constructor(
    private readonly deps: Pick<
      BrokerCore,
      'host' | 'publishers' | 'store' | 'queues' | 'role' | 'acks' | 'putHooks' | 'topics' | 'budgets' | 'loadWaits'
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
    return this.deps.loadWaits.writeThrough(incoming, () => this.attempt(incoming, arrivedMs));
  };

  /** @throws NotCached before it has changed anything */
  private attempt(
    { header: end, request, peer }: Incoming<typeof Requests.EndTransaction>,
    arrivedMs: number,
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

    const message = this.messageOf(end);
    const half = this.checked(message, end, request, peer);
    const isLate = half.immunityMs !== undefined && arrivedMs - half.storeTimestamp > half.immunityMs;
    if (isLate && !end.fromTransactionCheck) {
      throw new RequestRejected(ResponseCode.ILLEGAL_OPERATION, 'the check immunity time has expired');
    }
    if (end.commitOrRollback === COMMIT && isForDeletedTopic(this.deps.topics, half.realTopic, half.physicalOffset)) {
      throw new RequestRejected(
        ResponseCode.TOPIC_NOT_EXIST,
        `the topic ${half.realTopic} was deleted during the transaction`,
      );
    }

    // The first attempt may not be replicated yet.
    if (leader.hasEnded(half)) return this.whenSafe(this.deps.store.log.maxOffset(), message);
    return this.end(leader, half, message, end.commitOrRollback === COMMIT);
  }

  private messageOf({ commitLogOffset }: End): StoredMessage {
    const { store } = this.deps;
    const record = store.reads.attempt(() => store.indexedRecordAt(commitLogOffset));
    if (record === undefined) {
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `there is no half message at offset ${commitLogOffset}`);
    }
    return withoutDeletedLmqs(this.deps.topics, decodeMessage(record));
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

  private end(
    leader: TransactionLeader,
    half: Half,
    message: StoredMessage,
    commit: boolean,
  ): Response | Promise<Response> {
    const { store, acks, putHooks } = this.deps;
    const unready = acks.rejection();
    if (unready !== undefined) return this.deferEnd(leader, half, unready);
    let end = 0;
    if (commit) {
      const placed = putHooks.place(toReal(message));
      if ('code' in placed) return this.deferEnd(leader, half, placed);
      if (!store.reads.attempt(() => this.isCommitted(leader, message, placed))) {
        const result = store.putDerived(placed);
        if (result.status !== 'PUT_OK') return this.deferEnd(leader, half, rejectionOf(result.status, result.reason));
        end = result.endOffset;
      }
    }
    end = this.transactions.ended(half.offset) ?? end;
    const label = topicLabel(this.deps.topics, half.realTopic);
    if (commit) this.counts.commit(label, this.deps.host.clock.wallMs() - message.bornTimestamp);
    else this.counts.rollBack(label);
    return this.whenSafe(end, message);
  }

  /** Whether an earlier master stored the real message, but not the op message. */
  private isCommitted({ log }: TransactionLeader, half: StoredMessage, real: MessageInput): boolean {
    if (half.physicalOffset >= log.inheritedEnd) return false;
    if (log.isInherited(real)) return true;
    // A check can come so much later that another failover has happened since.
    const key = propertyOf(real.properties, 'UNIQ_KEY');
    const candidates = key === undefined ? [] : messagesWithKey(this.deps.store, real.topic, key, half.storeTimestamp);
    return candidates.some((record) => originOf(record) === half.physicalOffset);
  }

  private whenSafe(end: number, message: StoredMessage): Promise<Response> {
    const waitForReplicas = propertyOf(message.properties, 'WAIT') !== 'false';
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
