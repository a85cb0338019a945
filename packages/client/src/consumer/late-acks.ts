import type { PopHandle } from '@batonmq/protocol';
import { ClientError } from '../errors';
import type { Session } from '../session/session';

/**
 * Warns of acknowledgements after the invisible time. A broker responds to them with success, although it delivers
 * their messages again.
 */
export class LateAcks {
  /** By replica group: the time in its handles minus the monotonic time here. The two wall clocks may differ. */
  private readonly clockOffsets = new Map<string, number>();

  constructor(
    private readonly session: Session,
    private readonly consumer: { readonly group: string; readonly topic: string },
  ) {}

  /** Call when a broker has just issued a handle. @param popTime from that broker's clock, in epoch ms */
  issued(brokerName: string, popTime: number): void {
    this.clockOffsets.set(brokerName, popTime - this.session.host.clock.monotonicMs());
  }

  /** Call before a message is acknowledged. */
  check(brokerName: string, { popTime, invisibleTime }: PopHandle): void {
    const { clock } = this.session.host;
    const offsetMs = this.clockOffsets.get(brokerName);
    const heldMs = Math.round((offsetMs === undefined ? clock.wallMs() : clock.monotonicMs() + offsetMs) - popTime);
    if (heldMs <= invisibleTime) return;
    const { group, topic } = this.consumer;
    const text = `a message of ${topic} was acknowledged after ${heldMs} ms, but its invisibleMs was ${invisibleTime}, so ${group} probably gets it again`;
    const hint = 'raise invisibleMs, receive fewer messages at a time, or call extend before that time ends';
    this.session.events.warn(topic, new ClientError('ACK_TOO_LATE', text, { hint }));
  }
}
