import type { MessageFilter } from '@batonmq/broker-store';
import { MAX_SKIPPED_BYTES } from '@batonmq/broker-store/internals';
import type { Clock } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import {
  ResponseCode,
  type HeaderOf,
  type Incoming,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { entryBytes } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../../core/core';
import type { Budgets } from '../../../core/limits/budgets';
import type { Tenants } from '../../../core/limits/tenants';
import type { SuspendedPops } from '../long-polling/suspended-pops';
import type { OrderedQueues } from '../ordered/ordered-queues';
import type { QueueReader } from '../read/message-reader';
import type { QueuePopper } from '../read/queue-popper';
import type { TopicPopper } from '../read/topic-popper';
import type { RetryTopics } from '../revive/retry-topics';
import type { CompileFilter } from './pop-requests';
import type { RequestValidator } from './request-validator';

export interface NotificationDeps {
  readonly clock: Clock;
  readonly tenants: Tenants;
  readonly budgets: Budgets;
  readonly limits: Pick<BrokerCore['limits'], 'of'>;
  readonly validator: RequestValidator;
  readonly topicPopper: TopicPopper;
  readonly queuePopper: QueuePopper;
  readonly ordered: OrderedQueues;
  readonly compile: CompileFilter;
  readonly store: QueueReader;
  readonly retryTopics: RetryTopics;
  /** Suspended NOTIFICATION requests. */
  readonly suspendedNotifications: SuspendedPops;
  /** Suspended POP_MESSAGE requests. */
  readonly suspended: SuspendedPops;
}

type Header = HeaderOf<typeof Requests.Notification.header>;

/** What a pop would find. */
interface Availability {
  hasMsg: boolean;
  /** The sum of the group's next offsets. */
  position: number;
  /** When the first locked queue becomes free, in epoch ms; Infinity if none is locked. */
  blockedUntil: number;
}

const NOTHING: Readonly<Availability> = { hasMsg: false, position: 0, blockedUntil: Infinity };
/**
 * A message answers one notification, whose client may never pop: it may be busy, or its machine may be gone. If the
 * message is still there after this time, it answers the next one.
 */
const NOTIFY_NEXT_MS = 50;
const EARLY_MS = 50;
/** The byte limit alone would let a peek split inner batches into 100,000 messages. */
const MAX_PEEK_COUNT = 1024;
const MAX_PEEK_BYTES = 8 * 1024 * 1024;

/**
 * Handles the requests that check for messages without consuming them.
 * @source NotificationProcessor, PollingInfoProcessor, PeekMessageProcessor
 */
export class NotificationRequests {
  constructor(private readonly deps: NotificationDeps) {}

  /** NOTIFICATION: long-polls until a message is available. */
  readonly notify = ({ header, request, peer }: Incoming<typeof Requests.Notification>): Response | undefined => {
    const { validator, clock } = this.deps;
    validator.requireMaster();
    validator.validateConsumer(header, this.deps.limits.of(request));
    const now = clock.wallMs();
    const waitMs = header.pollTime > 0 ? Math.min(header.bornTime || now, now) + header.pollTime - now - EARLY_MS : 0;
    const filter = this.deps.compile(header.expType, header.exp);
    return this.handle(request, peer, header, filter, clock.monotonicMs() + this.deps.tenants.waitMs(waitMs));
  };

  private handle(
    request: RemotingCommand,
    peer: Peer,
    header: Header,
    filter: MessageFilter | undefined,
    deadlineMs: number,
    arrivedMs = this.deps.clock.monotonicMs(),
  ): Response | undefined {
    const { clock, suspendedNotifications } = this.deps;
    const { topic, consumerGroup: group, queueId } = header;
    const found = this.availability(header);
    const waitMs = deadlineMs - clock.monotonicMs();
    if (found.hasMsg) suspendedNotifications.wakeOneAfter(NOTIFY_NEXT_MS, topic, group, queueId);
    if (found.hasMsg || waitMs <= 0) return notificationResponse(header, found);

    const wake = (isEnding: boolean): void => {
      request.wasSuspended = true;
      try {
        const response = isEnding
          ? notificationResponse(header, NOTHING)
          : this.handle(request, peer, header, filter, deadlineMs, arrivedMs);
        if (response !== undefined) peer.respond(request, response);
      } catch (error) {
        peer.fail(request, error);
      }
    };

    const payer = this.deps.budgets.payerOf(request);
    const bytes = entryBytes(request);
    const matchesTags = (tagsCode: number): boolean => filter?.matchesTags?.(tagsCode) !== false;
    const pop = { topic, group, queueId, wake, payer, bytes, arrivedMs, isOpen: () => !peer.closed, matchesTags };
    const untilFree = Math.max(1, found.blockedUntil - clock.wallMs());
    const limit = suspendedNotifications.suspend(pop, Math.min(waitMs, untilFree));
    return limit === undefined ? undefined : notificationResponse(header, found, true);
  }

  private availability({
    topic: requested,
    consumerGroup: group,
    queueId: id,
    order,
    attemptId,
  }: Header): Availability {
    const { topicPopper, ordered, validator, queuePopper, clock } = this.deps;
    const found = { ...NOTHING };
    for (const { topic, queueId } of topicPopper.sources(requested, group, id, order)) {
      const blockedUntil = order ? ordered.blockedUntil(topic, group, queueId, clock.wallMs(), attemptId) : undefined;
      const position = queuePopper.position(topic, group, queueId);
      // A client can commit any offset, and the sum must remain an exact integer.
      found.position = (found.position + position) % 2 ** 48;
      if (blockedUntil === undefined) found.hasMsg ||= validator.bounds(topic, queueId).max > position;
      else found.blockedUntil = Math.min(found.blockedUntil, blockedUntil);
    }
    return found;
  }

  /** POLLING_INFO: the number of suspended pops. */
  readonly pollingInfo = ({ header, request, reply }: Incoming<typeof Requests.PollingInfo>): Response => {
    this.deps.validator.validateConsumer(header, this.deps.limits.of(request));
    const pollingNum = this.deps.suspended.sizeOf(header.topic, header.consumerGroup, header.queueId);
    return reply({ pollingNum });
  };

  /** PEEK_MESSAGE: the messages that a pop would return. */
  readonly peek = ({ header, request }: Incoming<typeof Requests.PeekMessage>): Response => {
    const { validator, topicPopper, queuePopper, store } = this.deps;
    validator.validateConsumer(header, this.deps.limits.of(request));
    const { topic: requested, consumerGroup: group } = header;
    const maxMsgNums = Math.min(header.maxMsgNums, MAX_PEEK_COUNT);

    const messages: Buffer[] = [];
    let count = 0;
    let room = MAX_PEEK_BYTES;
    let skippedBytes = 0;
    let restNum = 0;
    for (const { topic, queueId } of topicPopper.sources(requested, group, header.queueId, false)) {
      const from = queuePopper.position(topic, group, queueId);
      restNum += Math.max(0, validator.bounds(topic, queueId).max - from);
      if (count >= maxMsgNums || room <= 0 || skippedBytes >= MAX_SKIPPED_BYTES) continue;

      const found = store.getMessages(
        topic,
        queueId,
        from,
        maxMsgNums - count,
        room,
        this.deps.retryTopics.filter(topic, group),
      );
      messages.push(...found.chunks);
      count += found.count;
      room -= found.bytes;
      skippedBytes += found.skippedBytes ?? 0;
    }

    const response = Requests.PopMessage.response.header.encode({
      popTime: 0,
      invisibleTime: 0,
      reviveQid: 0,
      restNum,
    });
    return count === 0
      ? { code: ResponseCode.PULL_NOT_FOUND, remark: 'NO_MESSAGE_IN_QUEUE', header: response }
      : { code: ResponseCode.SUCCESS, remark: 'FOUND', header: response, body: messages };
  };
}

const notificationResponse = (
  { wantsPosition }: Header,
  { hasMsg, position }: Availability,
  pollingFull = false,
): Response => ({
  code: ResponseCode.SUCCESS,
  header: Requests.Notification.response.header.encode({
    hasMsg,
    pollingFull,
    position: wantsPosition ? position : undefined,
  }),
});
