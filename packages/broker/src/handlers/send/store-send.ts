import { lmqNamesOf } from '@batonmq/auth';
import type { MessageInput, PutResult } from '@batonmq/broker-store';
import { isImplicitLmq } from '@batonmq/broker-store/internals';
import { RETRY_PREFIX, propertyOf, withProperty, countBatch } from '@batonmq/message';
import { ResponseCode, type ExtFields, type RemotingCommand, type Response } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { INNER_BATCH_FLAGS } from '../../core/records/client-batch';
import { offsetIdOf } from '../../core/records/offset-id';
import { rejectionOf } from '../../core/write/put-rejection';
import { findEarlierAttempt } from '../../core/write/send-id';
import type { Placement } from './place-send';
import type { Target } from './validate-send';

export type StoreDeps = Pick<
  BrokerCore,
  'host' | 'config' | 'tenants' | 'budgets' | 'limits' | 'store' | 'brokerProperties' | 'putHooks' | 'traffic'
>;

/** A send that is in the log, but may not be durable or replicated yet. */
export interface StoredSend {
  /** The commit log offset after its last record. */
  readonly logEnd: number;
  readonly msgId: string;
  /** For a message that waits in a system topic, this is the queue that it will reach. */
  readonly queueId: number | string;
  readonly queueOffset: number;
  readonly properties: string;
  /** Further fields of the response. */
  readonly fields: ExtFields | undefined;
}

const DAY_MS = 86_400_000;

/**
 * Charges the sender, appends the send to the log, and counts it as traffic.
 * @throws RequestRejected if the sender has reached a limit
 */
export function storeSend(deps: StoreDeps, request: RemotingCommand, placement: Placement): StoredSend | Response {
  if (deps.config.enableLmq && deps.tenants.hasAccessControl) chargeLmqs(deps, request, placement);
  switch (placement.kind) {
    case 'plain':
      return completePut(deps, placement, putOne(deps, placement.target, placement.input));
    case 'batch':
      return completePut(deps, placement, deps.store.putBatch(placement.input));
    case 'redirected':
      return storeRedirected(deps, request, placement);
    case 'innerBatch':
      return storeInnerBatch(deps, placement);
    default:
      return placement.kind satisfies never;
  }
}

/** What an earlier attempt of this send has stored, if the request repeats a single message. */
export function findStoredSend(
  deps: StoreDeps,
  request: RemotingCommand,
  { input, target }: Placement,
): StoredSend | undefined {
  const stored = findEarlierAttempt(deps, request, input);
  if (stored === undefined) return undefined;
  const { physicalOffset, properties } = stored;
  const isRedirected = stored.topic !== target.topic;
  return {
    logEnd: physicalOffset + stored.totalSize,
    msgId: offsetIdOf(stored.storeHost, physicalOffset),
    queueId: isRedirected ? (propertyOf(properties, 'REAL_QID') ?? target.queueId) : stored.queueId,
    queueOffset: stored.queueOffset,
    properties,
    fields: isRedirected ? deps.putHooks.responseFieldsFor(stored) : undefined,
  };
}

function chargeLmqs({ config, limits }: StoreDeps, request: RemotingCommand, { kind, target }: Placement): void {
  const names = [target.topic, ...(lmqNamesOf(request) ?? [])].filter(isImplicitLmq);
  // A redirected message reaches its LMQs only after a delay or a commit.
  const dueInMs = kind === 'redirected' ? config.timerMaxDelaySec * 1000 + DAY_MS : 0;
  limits.of(request).lmqs(names, dueInMs);
}

/** Some consumers send a failed message to their retry topic, and cannot go on until it is stored. */
function putOne({ store }: StoreDeps, target: Target, input: MessageInput): PutResult {
  const isRetry = target.deadLetterGroup !== undefined || target.topic.startsWith(RETRY_PREFIX);
  return isRetry ? store.putSettling(input) : store.put(input);
}

function storeRedirected(deps: StoreDeps, request: RemotingCommand, placement: Placement): StoredSend | Response {
  const { putHooks, budgets } = deps;
  const result = putHooks.storeCharged(placement.input, budgets.payerOf(request), (input) =>
    putOne(deps, placement.target, input),
  );
  return completePut(deps, placement, result, putHooks.responseFieldsFor(placement.input));
}

function storeInnerBatch(deps: StoreDeps, placement: Placement): StoredSend | Response {
  const { input, properties } = placement;
  const count = countBatch(input.body);
  if (count === undefined) return { code: ResponseCode.MESSAGE_ILLEGAL, remark: 'the body of the batch is malformed' };
  const result = deps.store.put({
    ...input,
    sysFlag: input.sysFlag | INNER_BATCH_FLAGS,
    properties: withProperty(deps.brokerProperties.add(properties), 'INNER_NUM', count),
  });
  return completePut(deps, placement, result, { batchUniqId: propertyOf(properties, 'UNIQ_KEY') });
}

/** Counts a successful put as traffic, and turns a failed one into a rejection. */
function completePut(
  { traffic }: StoreDeps,
  { target, input, properties }: Placement,
  result: PutResult,
  fields?: ExtFields,
): StoredSend | Response {
  if (result.status !== 'PUT_OK') return rejectionOf(result.status, result.reason);
  const { count } = result;
  const bytes = result.endOffset - result.physicalOffset;
  traffic.in(target.topic, count, bytes);
  if (target.deadLetterGroup !== undefined) {
    traffic.deadLettered.add(propertyOf(properties, 'RETRY_TOPIC') ?? '', target.deadLetterGroup, count, bytes);
  }
  return {
    logEnd: result.endOffset,
    msgId: result.messageIds,
    queueId: input.topic === target.topic ? input.queueId : target.queueId,
    queueOffset: result.queueOffset,
    properties,
    fields,
  };
}
