import type { MasterCall } from '@batonmq/cluster-client';
import {
  ORDERED,
  Requests,
  batchAcksOf,
  formatPopHandle,
  markedTopic,
  parsePopHandle,
  releasePopped,
  type PopHandle,
} from '@batonmq/protocol';
import type { OutgoingRequest, RemotingCommand, RequestHeader } from '@batonmq/remoting';
import { succeeded } from '../errors';
import { inBatches } from '../in-batches';
import type { Session } from '../session/session';

const { AckMessage, BatchAckMessage, ChangeMessageInvisibleTime } = Requests;

/** Identifies one delivery of a popped message. */
export interface Receipt {
  readonly brokerName: string;
  /** A valid receipt handle, with a queue offset. */
  readonly handle: string;
  readonly liteTopic?: string | undefined;
}

/** Sends the requests that end or change the invisible time of a group's popped messages, also across a failover. */
export class Receipts {
  constructor(
    private readonly session: Session,
    private readonly consumer: { readonly group: string; readonly topic: string },
  ) {}

  /**
   * @param receipts of this replica group. The protocol allows only one if it is of a lite topic
   * @throws ClientError, RemotingError
   */
  async acknowledge(brokerName: string, receipts: readonly Receipt[], call?: Partial<MasterCall>): Promise<void> {
    const { group, topic } = this.consumer;
    for (const batch of inBatches(receipts)) {
      const handles = batch.map(({ handle }) => handle);
      const request =
        batch.length === 1
          ? AckMessage.request(this.headerOf(batch[0] as Receipt))
          : BatchAckMessage.request({}, { brokerName, acks: batchAcksOf(topic, group, handles) });
      succeeded(await this.invoke(brokerName, request, call), 'acknowledging');
    }
  }

  /**
   * Sets the invisible time to `invisibleMs` from now.
   * @param suspend whether the next delivery counts as the same attempt
   * @returns the handle that is valid from now on
   * @throws ClientError, RemotingError
   */
  async changeInvisibleTime(
    receipt: Receipt,
    invisibleMs: number,
    suspend: boolean,
    call?: Partial<MasterCall>,
  ): Promise<string> {
    const header = this.headerOf(receipt);
    const request = ChangeMessageInvisibleTime.request({ ...header, invisibleTime: Math.ceil(invisibleMs), suspend });
    const response = succeeded(await this.invoke(receipt.brokerName, request, call), 'changing the invisible time');

    const before = parsePopHandle(receipt.handle) as PopHandle;
    if (before.reviveQueueId === ORDERED) return receipt.handle;
    const { popTime, invisibleTime, reviveQid } = ChangeMessageInvisibleTime.response.header.of(response);
    return formatPopHandle({ ...before, popTime, invisibleTime, reviveQueueId: reviveQid, startOffset: header.offset });
  }

  /** Returns the messages of an abandoned pop. Best effort: otherwise they reappear after their invisible time. */
  releaseLate(brokerName: string, request: OutgoingRequest, response: RemotingCommand): void {
    releasePopped(request, response, brokerName, (one) => this.invoke(brokerName, one)).catch(() => {});
  }

  private invoke(brokerName: string, request: OutgoingRequest, call?: Partial<MasterCall>): Promise<RemotingCommand> {
    return this.session.invokeMaster({ topic: this.consumer.topic, brokerName }, request, call);
  }

  private headerOf({ brokerName, handle, liteTopic }: Receipt): RequestHeader<typeof AckMessage> {
    const { group, topic } = this.consumer;
    const { queueId, queueOffset, retry } = parsePopHandle(handle) as PopHandle;
    return {
      consumerGroup: group,
      topic: markedTopic(topic, group, retry),
      queueId,
      offset: queueOffset as number,
      extraInfo: handle,
      liteTopic,
      bname: brokerName,
    };
  }
}
