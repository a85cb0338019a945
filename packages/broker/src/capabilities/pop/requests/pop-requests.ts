import type { MessageFilter } from '@batonmq/broker-store';
import { declareLimit, type Clock } from '@batonmq/host';
import { Requests, ORDERED } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type HeaderOf,
  type Incoming,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { entryBytes, type Reservation } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../../core/core';
import type { Budgets } from '../../../core/limits/budgets';
import type { SharedTable } from '../../../core/limits/shared-table';
import type { Charges } from '../../../core/limits/table-limits';
import type { Tenants } from '../../../core/limits/tenants';
import { keyOf } from '../in-flight/in-flight-batches';
import type { SuspendedPops } from '../long-polling/suspended-pops';
import { lockBytes, type OrderInfo } from '../ordered/order-info';
import type { OrderedQueues } from '../ordered/ordered-queues';
import type { PopAccumulator, PopCall } from '../read/pop-accumulator';
import type { TopicPopper } from '../read/topic-popper';
import type { RetryTopics } from '../revive/retry-topics';
import type { RequestValidator } from './request-validator';

type Header = HeaderOf<typeof Requests.PopMessage.header>;

/**
 * Compiles a filter expression.
 * @throws RequestRejected if it is invalid
 */
export type CompileFilter = (
  expressionType: string | undefined,
  expression: string | undefined,
) => MessageFilter | undefined;

export interface PopRequestDeps {
  readonly clock: Clock;
  readonly tenants: Tenants;
  readonly budgets: Budgets;
  readonly loadWaits: BrokerCore['loadWaits'];
  readonly limits: Pick<BrokerCore['limits'], 'of'>;
  readonly retryTopics: Pick<RetryTopics, 'of'>;
  readonly validator: RequestValidator;
  readonly topicPopper: TopicPopper;
  readonly suspended: SuspendedPops;
  /** Wakes a pop and a notification, because messages are left for them. */
  readonly wake: (topic: string, group: string, queueId: number) => void;
  readonly ordered: OrderedQueues;
  readonly orderInfo: Pick<OrderInfo, 'bytes' | 'bytesOf'>;
  /** Calls back once the log is as durable as a confirmed send up to `logEnd`, or with the reason why it is not. */
  readonly whenConfirmed: (logEnd: number, done: (problem?: string) => void) => void;
  /** Called before each attempt to pop. It may give a new group its offsets. @throws NotCached */
  readonly beforePop: (call: PopCall, charges: Charges) => void;
  /** See `GroupStarts.whenSafe`. */
  readonly whenStarted: (topic: string, group: string) => Promise<void> | undefined;
  readonly compile: CompileFilter;
  /** Counts delivered messages. */
  readonly traffic: Pick<BrokerCore['traffic'], 'out'>;
  readonly consumeHooks: Pick<BrokerCore['consumeHooks'], 'delivering'>;
  /** How many queues the revive topic has. */
  readonly reviveQueues: () => number;
}

/** A validated request. */
interface Pop {
  readonly request: RemotingCommand;
  readonly peer: Peer;
  readonly header: Header;
  readonly filter: MessageFilter | undefined;
  /** The monotonic time at which its long poll ends. */
  readonly deadlineMs: number;
  readonly draws: PopCall['draws'];
}

/** Maximum number of messages per pop. */
const MAX_COUNT = 32;
/** All locks are saved in one event-loop tick. Applies with access control. */
const MAX_FIFO_LOCK_BYTES = 64 << 20;
/** An attempt id is stored as JSON with each change of a FIFO lock. */
const MAX_ATTEMPT_ID = 256;
/** A request this far past its deadline is rejected, because the client has timed out. */
const LATE_MS = 500;
/** A woken pop whose turn comes this long after its deadline gets no messages: it was authorized only on arrival. */
const MAX_OVERDUE_MS = 5000;
/** A long poll ends this long before the client's deadline. */
const EARLY_MS = 50;

/** POP_MESSAGE. @source PopMessageProcessor */
export class PopRequests {
  /** Round-robin counter for revive queues. */
  private nextReviveQueue = 0;
  private readonly locks: SharedTable;

  constructor(private readonly deps: PopRequestDeps) {
    const { budgets, orderInfo } = deps;
    this.locks = budgets.share({
      limit: declareLimit('fifoLocks'),
      maxEntries: () => MAX_FIFO_LOCK_BYTES,
      size: () => orderInfo.bytes,
      entriesOf: (key) => orderInfo.bytesOf(key),
    });
  }

  readonly pop = (incoming: Incoming<typeof Requests.PopMessage>) => {
    const pop = this.validate(incoming);
    return this.deps.loadWaits.readThrough(pop, (isRepeat) => (isRepeat ? this.handleLater(pop) : this.handle(pop)));
  };

  private validate({ header, request, peer }: Incoming<typeof Requests.PopMessage>): Pop {
    const { validator, clock, compile } = this.deps;
    validator.requireMaster();
    const now = clock.wallMs();
    const waitMs = Math.min(header.bornTime || now, now) + header.pollTime - now;
    if (waitMs < -LATE_MS) {
      throw new RequestRejected(ResponseCode.POLLING_TIMEOUT, `the request arrived ${-waitMs} ms too late`);
    }
    if (header.maxMsgNums > MAX_COUNT) {
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `the pop message's num is greater than ${MAX_COUNT}`);
    }
    const { attemptId = '' } = header;
    if ((header.order ? JSON.stringify(attemptId).length - 2 : attemptId.length) > MAX_ATTEMPT_ID) {
      throw new RequestRejected(
        ResponseCode.INVALID_PARAMETER,
        `attemptId is longer than ${MAX_ATTEMPT_ID} characters`,
      );
    }
    validator.validateConsumer(header, this.deps.limits.of(request));
    if (!header.order) validator.validateRevivable(header.topic, header.consumerGroup, header.invisibleTime);
    const filter = compile(header.expType, header.exp);
    const deadlineMs = clock.monotonicMs() + (header.pollTime > 0 ? this.deps.tenants.waitMs(waitMs - EARLY_MS) : 0);
    return { request, peer, header, filter, deadlineMs, draws: {} };
  }

  /** Handles a pop that has waited for a message or a load, during which the role or its group may have changed. */
  private handleLater(pop: Pop, isEnding = false): Response | undefined {
    const { validator, clock, limits } = this.deps;
    validator.requireMaster();
    if (isEnding || clock.monotonicMs() > pop.deadlineMs + MAX_OVERDUE_MS) {
      throw new RequestRejected(ResponseCode.POLLING_TIMEOUT, 'the request was resumed too late');
    }
    validator.validateConsumer(pop.header, limits.of(pop.request));
    return this.handle(pop);
  }

  private handle(pop: Pop): Response | undefined {
    const { request, peer, header } = pop;
    const response = this.popOrSuspend(pop);
    const started = response && this.deps.whenStarted(header.topic, header.consumerGroup);
    if (response === undefined || started === undefined) return response;
    void started.then(() => peer.respond(request, response));
    return undefined;
  }

  private popOrSuspend(pop: Pop): Response | undefined {
    const { request, peer, header } = pop;
    const { topic, consumerGroup: group, queueId } = header;
    const { wake, ordered } = this.deps;

    const charges = this.deps.limits.of(request);
    const call = this.callOf(pop, charges);
    charges.offset(topic, group, queueId);
    this.deps.beforePop(call, charges);
    const popped = call.order ? this.deps.topicPopper.pop(call) : this.popWithRetries(call, charges);
    const { logEnd } = ordered;

    if (popped.count === 0 && popped.error !== undefined) throw popped.error;
    if (popped.count === 0 && popped.rejection !== undefined) {
      throw new RequestRejected(ResponseCode.SYSTEM_BUSY, popped.rejection);
    }

    if (popped.count === 0) {
      // A pop that ended early continues in a later tick, without waiting for a new message.
      const resumeAt = popped.isSpent || popped.hasUnscanned ? 0 : popped.blockedUntil;
      const code = this.suspend({ ...pop, draws: {} }, resumeAt);
      return code === undefined ? undefined : responseOf(code, call, popped);
    }

    this.deps.traffic.out(topic, group, popped.count, popped.bytes);
    if (popped.rest > 0) wake(topic, group, queueId);
    const deliver = (): Response => {
      this.deps.consumeHooks.delivering('pop', header, request, peer, popped.messages);
      return responseOf(ResponseCode.SUCCESS, call, popped);
    };
    if (!call.order) return deliver();

    const withdraw = (): void => popped.locked.forEach((id) => ordered.withdraw(topic, group, id, call.popTime));
    let held: Reservation;
    try {
      held = this.deps.budgets.waitPayerOf(request).reserve(entryBytes(request) + popped.bytes);
    } catch (error) {
      withdraw();
      throw error;
    }

    // The consumer may start only when every possible next master knows of its lock.
    this.deps.whenConfirmed(logEnd, (problem) => {
      held.release();
      if (problem === undefined && !peer.closed) return peer.respond(request, deliver());
      withdraw();
      peer.respond(request, { code: ResponseCode.SYSTEM_BUSY, remark: `the FIFO lock is not confirmed: ${problem}` });
      wake(topic, group, queueId);
    });
    return undefined;
  }

  /** Also holds a place for the retry topic, which is needed after the invisible time. */
  private popWithRetries(call: PopCall, charges: Charges): PopAccumulator {
    const { topicPopper, retryTopics } = this.deps;
    const popped = topicPopper.pop(call);
    charges.expectTopic(retryTopics.of(call.topic, call.group)[0], call.invisibleTime, popped.count > 0);
    return popped;
  }

  /** @returns undefined if the request was suspended, otherwise the response code */
  private suspend(pop: Pop, blockedUntil: number): number | undefined {
    const { request, peer, header, filter, deadlineMs } = pop;
    const { topic, consumerGroup: group, queueId } = header;
    const { clock, suspended } = this.deps;
    const waitMs = deadlineMs - clock.monotonicMs();
    if (waitMs <= 0) return ResponseCode.POLLING_TIMEOUT;
    const wake = (isEnding: boolean): void => this.deps.loadWaits.resume(pop, () => this.handleLater(pop, isEnding));
    const waiting = {
      topic,
      group,
      queueId,
      wake,
      payer: this.deps.budgets.payerOf(request),
      bytes: entryBytes(request),
      isOpen: () => !peer.closed,
      matchesTags: (tagsCode: number) => filter?.matchesTags?.(tagsCode) !== false,
    };
    const untilFree = Math.max(1, blockedUntil - clock.wallMs());
    const limit = suspended.suspend(waiting, Math.min(waitMs, untilFree));
    if (limit === undefined) return undefined;
    throw new RequestRejected(ResponseCode.POLLING_FULL, `[LIMIT ${limit}] too many requests are waiting for messages`);
  }

  private callOf({ header, filter, draws }: Pop, charges: Charges): PopCall {
    const { topic, consumerGroup: group, queueId, maxMsgNums, invisibleTime, initMode, order, attemptId } = header;
    return {
      topic,
      group,
      queueId,
      invisibleTime,
      order,
      attemptId,
      filter,
      draws,
      user: charges.user,
      chargeOffset: (from, id) => charges.offset(from, group, id),
      chargeLock: (id, count) => {
        const key = keyOf(topic, group, id);
        this.locks.charge(charges.user, [[key, lockBytes(key, count, attemptId)]]);
      },
      maxCount: maxMsgNums,
      popTime: this.deps.clock.wallMs(),
      begin: initMode === 0 ? 'first' : 'last',
      reviveQueueId: order ? ORDERED : this.nextReviveQueue++ % this.deps.reviveQueues(),
    };
  }
}

function responseOf(code: number, call: PopCall, { rest, info, messages }: PopAccumulator): Response {
  const { popTime, invisibleTime, reviveQueueId: reviveQid, order } = call;
  const header = Requests.PopMessage.response.header.encode({
    popTime,
    invisibleTime,
    reviveQid,
    restNum: rest,
    startOffsetInfo: info.startOffsets,
    msgOffsetInfo: info.messageOffsets,
    orderCountInfo: order ? info.orderCounts : undefined,
  });
  if (code !== ResponseCode.SUCCESS) return { code, remark: 'NO_MESSAGE_IN_QUEUE', header };
  return { code, remark: 'FOUND', header, body: messages };
}
