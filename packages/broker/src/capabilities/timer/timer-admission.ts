import type { MessageInput } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import { numberOf } from '@batonmq/message';
import { HALF_TOPIC, TIMER_TOPIC } from '@batonmq/message/internals';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { wantsTimer } from '../../core/timed-properties';
import type { TimerShares } from '../../core/timer-shares';
import { slotTime } from './files/slot-assignment';
import { dueTime } from './timer-request';

const CONGESTED = 'timer message is under flow control, max num limit is reached or the current value is greater';

/** Applies `timerCongestNumEachSlot` to the messages that clients send: per user, or without one to the whole slot. */
export class TimerAdmission {
  constructor(
    private readonly host: Pick<Host, 'clock' | 'random'>,
    private readonly shares: TimerShares,
    private readonly countOf: (slotMs: number) => number,
  ) {}

  /** @param placed a redirected message of any kind @throws RequestRejected */
  admit(placed: Pick<MessageInput, 'topic' | 'body' | 'properties'>, user: string | undefined): void {
    const dueMs = this.dueMsOf(placed);
    if (dueMs === undefined) return;
    if (user === undefined && this.isCongested(dueMs)) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, CONGESTED);
    this.shares.schedule(user, dueMs, placed);
  }

  /** A half message is counted in advance, because its producer would not learn that the commit was rejected. */
  dueMsOf({ topic, properties }: Pick<MessageInput, 'topic' | 'properties'>): number | undefined {
    if (topic === TIMER_TOPIC) return (numberOf(properties, 'TIMER_OUT_MS') ?? 0) + 1;
    return topic === HALF_TOPIC && wantsTimer(properties) ? dueTime(properties, this.host.clock.wallMs()) : undefined;
  }

  /**
   * The probability rises linearly from 0 at the limit to 1 at twice the limit. In RocketMQ it falls over that range.
   * @source TimerMessageStore.isReject
   */
  private isCongested(dueMs: number): boolean {
    const { timerCongestNumEachSlot: limit, timerPrecisionMs } = this.shares.settings;
    const count = this.countOf(slotTime(dueMs - 1, timerPrecisionMs));
    return count > limit && this.host.random.next() < (count - limit) / limit;
  }
}
