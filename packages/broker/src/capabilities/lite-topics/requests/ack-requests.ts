import { parsePopHandle, ORDERED, type Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type Incoming, type Response, type RequestHeader } from '@batonmq/remoting';
import { nowOf } from '../../../state/state-machine';
import { acknowledge, blockedMs, hide, standingOf, suspend, type Cursor } from '../cursors/cursor';
import type { LiteService } from '../lite-service';
import { invalid } from '../topics/catalog';

/**
 * ACK_MESSAGE and CHANGE_MESSAGE_INVISIBLETIME with a lite topic (news-5.5.md 3.6). A successful one survives a
 * failover.
 */
export class AckRequests {
  constructor(private readonly service: LiteService) {}

  readonly ack = async ({ header, reply }: Incoming<typeof Requests.AckMessage>): Promise<Response> => {
    await this.change(header, (cursor) => acknowledge(cursor, header.offset));
    return reply({});
  };

  /** The receipt handle stays valid. */
  readonly changeInvisibleTime = async ({
    header,
    reply,
  }: Incoming<typeof Requests.ChangeMessageInvisibleTime>): Promise<Response> => {
    const { offset, invisibleTime } = header;
    const now = nowOf(this.service.core.host.clock);
    const change = header.suspend ? suspend : hide;
    const popTime = await this.change(header, (cursor) => change(cursor, offset, now, Math.max(0, invisibleTime)));
    return reply({ popTime, invisibleTime: Math.max(0, now.wallMs + invisibleTime - popTime), reviveQid: ORDERED });
  };

  /** @returns the pop time of the handle */
  private async change(
    header: RequestHeader<typeof Requests.AckMessage>,
    apply: (cursor: Cursor) => Cursor,
  ): Promise<number> {
    const { topic, consumerGroup, queueId, offset, extraInfo, liteTopic = '' } = header;
    const { state } = this.service.requireMaster();
    const group = state.catalog.requireGroup(consumerGroup, topic);
    const handle = parsePopHandle(extraInfo);
    if (queueId !== 0 || handle?.reviveQueueId !== ORDERED) {
      throw invalid(`"${extraInfo.slice(0, 100)}" is not the receipt handle of a lite topic`);
    }

    const { cursor, end } = state.cursors.get(group, liteTopic);
    if (offset < 0 || offset >= end) {
      throw new RequestRejected(
        ResponseCode.NO_MESSAGE,
        `offset is illegal: ${offset}, but ${liteTopic} ends at ${end}`,
      );
    }

    const standing = standingOf(cursor, offset, handle.popTime);
    if (standing === 'unknown') {
      throw new RequestRejected(
        ResponseCode.MESSAGE_ILLEGAL,
        `offset is illegal: ${offset} is not in the popped batch`,
      );
    }

    if (standing === 'leased') {
      const changed = apply(cursor);
      state.cursors.set(group, liteTopic, changed);
      const now = nowOf(this.service.core.host.clock);
      // A later end needs nothing: when the earlier timer fires, it is set again.
      const isSooner = blockedMs(changed, now) < blockedMs(cursor, now);
      if (isSooner || changed.leases.length === 0) state.sessionOf(group.name)?.recheck(liteTopic);
    }

    // Also without a change: this may be the retry of a request whose change is not confirmed yet.
    await state.confirmed();
    return handle.popTime;
  }
}
