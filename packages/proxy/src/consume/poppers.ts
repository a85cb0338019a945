import type { Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import type { CallContext } from '../access/call-context';
import type { Brokers } from '../cluster/brokers';
import type { GroupSettings } from '../cluster/group-settings';
import type { Filter } from './filter';
import { poppedMessages, type Popped } from './popped';

/** initMode: a group without a committed offset starts at the end of the queue. */
const FROM_THE_END = 1;

/** Which messages a consumer wants. */
export interface Subscription {
  readonly group: string;
  readonly topic: string;
  readonly filter: Filter;
  readonly settings: GroupSettings;
}

/** One pop at one broker. */
export interface PopParams extends Subscription {
  readonly clientId: string;
  readonly brokerName: string;
  readonly count: number;
  readonly invisibleMs: number;
  /** Whether the client is a push consumer. */
  readonly isPush: boolean;
  /** The client's, if it sends one and its messages are ordered. */
  readonly attemptId: string | undefined;
}

/** How the messages of one kind of group are popped. */
export interface Popper {
  /** Whether each client has messages of its own. These are always ordered. */
  readonly isPerClient: boolean;
  /** Takes the messages that the broker has now. */
  pop(params: PopParams, context: CallContext): Promise<RemotingCommand>;
  /** Waits for up to `pollMs` until a pop would find a message. @returns the response to NOTIFICATION */
  notify(params: PopParams, pollMs: number, context: CallContext): Promise<RemotingCommand>;
  decode(response: RemotingCommand, brokerName: string): Popped[];
}

/** Whether a pop was valid, but has found no message. */
export const isEmptyPop = ({ code }: RemotingCommand): boolean =>
  code === ResponseCode.POLLING_TIMEOUT || code === ResponseCode.PULL_NOT_FOUND;

/** Lets a pop that is retried after a failover take over the lock of its first attempt. */
export const newAttemptId = ({ clock, random }: Pick<Host, 'clock' | 'random'>): string =>
  `${clock.wallMs()}-${random.next()}`;

/** Pops the queues of an ordinary topic. */
export const topicPopper = (host: Pick<Host, 'clock' | 'random'>, brokers: Pick<Brokers, 'invoke'>): Popper => ({
  isPerClient: false,
  pop(params, context) {
    const { isOrdered } = params.settings;
    const request = Requests.PopMessage.request({
      consumerGroup: params.group,
      topic: params.topic,
      queueId: -1,
      maxMsgNums: params.count,
      invisibleTime: params.invisibleMs,
      pollTime: 0,
      bornTime: 0,
      initMode: FROM_THE_END,
      expType: params.filter.type,
      exp: params.filter.expression,
      order: isOrdered,
      attemptId: params.attemptId ?? (isOrdered ? newAttemptId(host) : undefined),
    });
    return brokers.invoke(params.brokerName, request, context);
  },
  notify(params, pollMs, context) {
    const request = Requests.Notification.request({
      consumerGroup: params.group,
      topic: params.topic,
      queueId: -1,
      pollTime: pollMs,
      bornTime: 0,
      expType: params.filter.type,
      exp: params.filter.expression,
      order: params.settings.isOrdered,
      wantsPosition: true,
    });
    return brokers.invoke(params.brokerName, request, context);
  },
  decode: poppedMessages,
});
