import { brokerConfig, part } from '@batonmq/config';
import { propertyOf, withProperty, TRANS_CHECK_MAX_TIME_TOPIC, HALF_TOPIC, OP_TOPIC } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { EndTransaction } from './end-transaction';
import { SENDER, senderOf } from './half-message';
import { HalfMessages } from './half-messages';
import { HalfMover } from './half-mover';
import { TRANSACTION_STATE } from './open-transactions';
import { resumeCheck } from './resume-check';
import { TransactionCheck } from './transaction-check';
import { TransactionCounts, transactionMetrics } from './transaction-metrics';
import { TransactionService } from './transaction-service';

const keys = part(brokerConfig, 'transactions', [
  'rejectTransactionMessage',
  'transactionTimeOut',
  'transactionCheckMax',
  'transactionCheckInterval',
  'fileReservedTime',
  'brokerName',
  'enableTransactionMetrics',
]);

const declaration = { keys, requests: [Requests.EndTransaction, Requests.ResumeCheckHalfMessage] };

type Core = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'store'
  | 'kept'
  | 'role'
  | 'topics'
  | 'offsets'
  | 'tenants'
  | 'budgets'
  | 'clients'
  | 'acks'
  | 'internalProducer'
  | 'requests'
  | 'publishers'
  | 'putHooks'
  | 'queues'
  | 'loadWaits'
  | 'state'
  | 'movers'
  | 'metrics'
>;

/** Adds transactional messages, which are delivered only after the producer commits them (broker.md 13). */
export const transactions = standardCapability(declaration, (core: Core, settings) => {
  const service = new TransactionService(core);
  const counts = new TransactionCounts();
  if (settings.enableTransactionMetrics) core.metrics.add(...transactionMetrics(service, counts));
  core.topics.onDeleted((topic) => counts.forget(topic));

  const check = new TransactionCheck(core, service, settings);
  core.topics.reserve(
    ...[HALF_TOPIC, OP_TOPIC, TRANS_CHECK_MAX_TIME_TOPIC].map((topicName) => ({ topicName, closed: true })),
  );

  core.putHooks.addStamp((properties, request) => {
    const user = propertyOf(properties, 'TRAN_MSG') === 'true' ? core.tenants.userOf(request) : undefined;
    return user === undefined ? properties : withProperty(properties, SENDER, senderOf(core.host.checksums, user));
  });

  core.putHooks.add(new HalfMessages(service, check, settings, core.putHooks, core.topics));
  core.movers.set(TRANSACTION_STATE, new HalfMover(core, service, settings));
  core.requests.handle(Requests.EndTransaction, new EndTransaction(core, service, counts).handle);
  core.requests.handle(Requests.ResumeCheckHalfMessage, (incoming) => resumeCheck(core, incoming));

  return {
    lead: (_epoch, scope) => {
      service.lead(scope);
      check.lead(scope);
    },
  };
});
