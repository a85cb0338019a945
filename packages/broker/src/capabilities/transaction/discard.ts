import type { PutResult } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import { propertyOf, TRANS_CHECK_MAX_TIME_TOPIC, type StoredMessage } from '@batonmq/message';
import type { BrokerCore } from '../../core/core';
import { ensureTopic } from '../../core/topics/create-topic';
import { toDiscarded, type Half } from './half-message';
import type { TransactionService } from './transaction-service';

export type DiscardDeps = Pick<BrokerCore, 'store' | 'topics'> & { readonly host: Pick<Host, 'log'> };

/** Ends an undecided transaction, and keeps a copy for operators. It stays open if the store takes no writes now. */
export function discard(
  { store, topics, host }: DiscardDeps,
  transactions: Pick<TransactionService, 'ended'>,
  half: Half,
  message: StoredMessage,
): PutResult {
  ensureTopic(topics, TRANS_CHECK_MAX_TIME_TOPIC, 1);
  const put = store.putDerived(toDiscarded(message));
  const { status } = put;
  if (status === 'MESSAGE_ILLEGAL' || status === 'PROPERTIES_SIZE_EXCEEDED') {
    host.log.error({ offset: half.offset, status }, 'dropping illegal half message');
  } else if (status !== 'PUT_OK') {
    return put;
  }
  transactions.ended(half, 'discard');
  const transactionId = propertyOf(message.properties, '__transactionId__');
  host.log.warn({ transactionId, producerGroup: half.producerGroup }, 'discarding unresolved transaction');
  return put;
}
