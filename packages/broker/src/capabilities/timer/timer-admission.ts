import type { MessageInput } from '@batonmq/broker-store';
import { declareLimit, type Host } from '@batonmq/host';
import { numberOf, HALF_TOPIC, TIMER_TOPIC } from '@batonmq/message';
import { ResponseCode } from '@batonmq/remoting';
import { LimitExceeded } from '@batonmq/remoting/internals';
import { wantsTimer } from '../../core/records/timed-properties';
import { slotTime } from './files/slot-assignment';
import { dueTime } from './timer-request';

const SLOT_LIMIT = declareLimit('timerCongestNumEachSlot');

const CONGESTED = 'timer message is under flow control, max num limit is reached or the current value is greater';

/** Applies `timerCongestNumEachSlot` to the messages that clients send. */
export class TimerAdmission {
  constructor(
    private readonly host: Pick<Host, 'clock' | 'random' | 'limits'>,
    private readonly settings: { readonly timerCongestNumEachSlot: number; readonly timerPrecisionMs: number },
    private readonly countOf: (slotMs: number) => number,
  ) {}

  /** @param placed a redirected message of any kind @throws RequestRejected */
  admit(placed: Pick<MessageInput, 'topic' | 'properties'>, user: string | undefined): void {
    const dueMs = this.dueMsOf(placed);
    if (dueMs !== undefined && this.isCongested(dueMs)) {
      throw new LimitExceeded(this.host.limits, SLOT_LIMIT, user, CONGESTED, ResponseCode.SYSTEM_ERROR);
    }
  }

  /** A half message is checked in advance, because its producer would not learn that the commit was rejected. */
  private dueMsOf({ topic, properties }: Pick<MessageInput, 'topic' | 'properties'>): number | undefined {
    if (topic === TIMER_TOPIC) return (numberOf(properties, 'TIMER_OUT_MS') ?? 0) + 1;
    return topic === HALF_TOPIC && wantsTimer(properties) ? dueTime(properties, this.host.clock.wallMs()) : undefined;
  }

  /**
   * The probability rises linearly from 0 at the limit to 1 at twice the limit. In RocketMQ it falls over that range.
   * @source TimerMessageStore.isReject
   */
  private isCongested(dueMs: number): boolean {
    const { timerCongestNumEachSlot: limit, timerPrecisionMs } = this.settings;
    const count = this.countOf(slotTime(dueMs - 1, timerPrecisionMs));
    return count > limit && this.host.random.next() < (count - limit) / limit;
  }
}
