import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { Call } from '../call';
import type { Brokers } from '../cluster/brokers';
import { OK, StatusError, brokerError } from '../errors';
import { topicName } from '../names';
import { TransactionResolution, TransactionSource, type EndTransactionRequest } from '../proto/messaging.gen';
import { readTransactionId } from './transaction-id';

const COMMITTED = 8;
const ROLLED_BACK = 12;

/**
 * The outcome is in the broker's log, even if flush or replication timed out. If it is lost, the half message remains
 * and the next master checks the transaction again.
 * @source EndTransactionProcessor
 */
const APPLIED_CODES = new Set<number>([
  ResponseCode.SUCCESS,
  ResponseCode.FLUSH_DISK_TIMEOUT,
  ResponseCode.FLUSH_SLAVE_TIMEOUT,
]);

/** Handles EndTransaction. Waits for the broker, so OK means that the commit or rollback was applied. */
export class EndTransaction {
  constructor(private readonly brokers: Pick<Brokers, 'invoke'>) {}

  readonly respond = async (request: EndTransactionRequest, call: Call): Promise<object> => {
    const topic = topicName(request.topic);
    const half = readTransactionId(request.transactionId);
    // the broker checks again
    if (request.resolution === TransactionResolution.TRANSACTION_RESOLUTION_UNSPECIFIED) return { status: OK };
    const outgoing = Requests.EndTransaction.request({
      topic,
      producerGroup: topic,
      tranStateTableOffset: half.queueOffset,
      commitLogOffset: half.commitLogOffset,
      commitOrRollback: request.resolution === TransactionResolution.COMMIT ? COMMITTED : ROLLED_BACK,
      fromTransactionCheck: request.source === TransactionSource.SOURCE_SERVER_CHECK,
      msgId: request.messageId,
      transactionId: half.id,
    });
    const response = await this.brokers.invoke(half.brokerName, outgoing, call);
    if (APPLIED_CODES.has(response.code)) return { status: OK };
    if (response.code !== ResponseCode.ILLEGAL_OPERATION) {
      throw brokerError(response, `the end of transaction ${half.id}`);
    }
    throw new StatusError('PRECONDITION_FAILED', `transaction ${half.id} ends too late: ${response.remark ?? ''}`);
  };
}
