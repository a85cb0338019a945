import { yieldToEventLoop } from '@batonmq/host/internals';
import { Requests, sendRequests, StaticTopicHeader, variantOf } from '@batonmq/protocol';
import {
  RequestCode,
  RequestRejected,
  ResponseCode,
  type ExtFields,
  type HeaderCodec,
  type Peer,
  type RemotingCommand,
  type RequestHandler,
  type Response,
} from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../core/core';
import { LogicalPulls } from './logical-pulls';
import { readable, itemAt, toLogical, toPhysical, type LeaderQueue } from './mapping';
import type { MappingTable } from './mapping-table';
import { PHYSICAL, type PhysicalQueues } from './physical-queues';
import { deliverAs } from './rewritten';

type HandlerResult = Response | undefined | Promise<Response | undefined>;
type Translate = (request: RemotingCommand, peer: Peer, queue: LeaderQueue) => HandlerResult;

const ITEM_BYTES = 128;

/** A request keeps the items of its queue in memory, even after their mapping is replaced. */
const bytesOf = ({ items }: LeaderQueue): number =>
  items.reduce((sum, { bname }) => sum + ITEM_BYTES + 2 * bname.length, 0);

const offsetResponse = (offset: number): Response => ({
  code: ResponseCode.SUCCESS,
  header: Requests.QueryConsumerOffset.response.header.encode({ offset }),
});

/** Translates requests for static topics between logical and physical queues. */
export class LogicalQueues {
  private readonly pulls: LogicalPulls;
  private readonly translations: Readonly<Record<number, Translate>>;

  constructor(
    private readonly core: Pick<
      BrokerCore,
      'host' | 'role' | 'requests' | 'groups' | 'queues' | 'limits' | 'tenants' | 'budgets'
    >,
    private readonly table: MappingTable,
    private readonly physical: PhysicalQueues,
  ) {
    this.pulls = new LogicalPulls(core, physical, (request, peer, queue, group, offset) => {
      void this.core.budgets
        .holding(request, () => this.commit(request, queue, group, offset), bytesOf(queue))
        .catch(() => {});
    });
    const pull: Translate = (request, peer, queue) => this.pulls.pull(request, peer, queue);
    this.translations = {
      [RequestCode.SEND_MESSAGE]: (request, peer, queue) => this.send(request, peer, queue, Requests.SendMessage),
      [RequestCode.SEND_MESSAGE_V2]: (request, peer, queue) => this.send(request, peer, queue, Requests.SendMessageV2),
      [RequestCode.SEND_BATCH_MESSAGE]: (request, peer, queue) =>
        this.send(request, peer, queue, Requests.SendBatchMessage),
      [RequestCode.PULL_MESSAGE]: pull,
      [RequestCode.LITE_PULL_MESSAGE]: pull,
      [RequestCode.QUERY_CONSUMER_OFFSET]: (request, peer, queue) => this.queryProgress(request, peer, queue),
      [RequestCode.UPDATE_CONSUMER_OFFSET]: (request, _, queue) => {
        const { consumerGroup, commitOffset } = Requests.UpdateConsumerOffset.header.of(request);
        return this.commit(request, queue, consumerGroup, commitOffset);
      },
      [RequestCode.SEARCH_OFFSET_BY_TIMESTAMP]: (request, _, queue) => this.byTime(request, queue),
      [RequestCode.GET_MAX_OFFSET]: async (request, _peer, queue) => {
        const last = readable(queue).at(-1) ?? queue.leader;
        return offsetResponse(toLogical(last, await this.physicalFor(request).maxOffset(queue.topic, last)));
      },
      [RequestCode.GET_MIN_OFFSET]: async (request, _peer, queue) => {
        const [first = queue.leader] = await this.physical.withinReach(queue);
        return offsetResponse(toLogical(first, await this.physicalFor(request).minOffset(queue.topic, first)));
      },
      [RequestCode.GET_EARLIEST_MSG_STORETIME]: async (request, _peer, queue) => {
        const [first = queue.leader] = await this.physical.withinReach(queue);
        const timestamp = await this.physicalFor(request).earliestTime(queue.topic, first);
        return {
          code: ResponseCode.SUCCESS,
          header: Requests.GetEarliestMsgStoreTime.response.header.encode({ timestamp }),
        };
      },
    };
  }

  /** Returns the handler for a request; undefined if it does not target a logical queue. */
  readonly find = (request: RemotingCommand): RequestHandler | undefined => {
    if (this.table.isEmpty) return undefined;
    const { code } = request;
    const translate = this.translations[code];
    if (translate === undefined || !StaticTopicHeader.field(request, 'logical')) return undefined;
    // All other translated requests name their queue like GET_MAX_OFFSET.
    const fields: HeaderCodec<{ topic: string; queueId: number }> = (
      variantOf(sendRequests, code) ?? Requests.GetMaxOffset
    ).header;
    const topic = fields.field(request, 'topic') ?? '';
    if (this.table.get(topic) === undefined) return undefined;
    const queueId = fields.field(request, 'queueId') ?? NaN;
    return (_, peer) => {
      const queue = this.table.leaderQueue(topic, queueId);
      if (queue === undefined) {
        throw new RequestRejected(ResponseCode.NOT_LEADER_FOR_QUEUE, `${topic}-${queueId} is led by another broker`);
      }
      if (variantOf(sendRequests, code)) return translate(request, peer, queue);
      // It may wait for one earlier broker of the queue after the other.
      return this.core.budgets.holding(request, () => translate(request, peer, queue), bytesOf(queue));
    };
  };

  private physicalFor(request: RemotingCommand): PhysicalQueues {
    return this.physical.forUser(this.core.tenants.userOf(request));
  }

  private send(
    request: RemotingCommand,
    peer: Peer,
    queue: LeaderQueue,
    type: typeof Requests.SendMessage,
  ): HandlerResult {
    const { leader, queueId } = queue;
    const back = (response: Response): Response => {
      const received = commandOf({ code: response.code, header: response.header ?? {} });
      const offset = type.response.header.field(received, 'queueOffset');
      if (offset === undefined) return response;
      const translated = type.response.header.encodeSome({ queueId, queueOffset: toLogical(leader, offset) });
      return { ...response, header: { ...response.header, ...translated } };
    };
    return deliverAs(
      this.core.requests,
      request,
      peer,
      { ...type.header.encodeSome({ queueId: leader.queueId }), ...PHYSICAL },
      back,
    );
  }

  /** Returns the group's offset in the newest item that has one. */
  private async queryProgress(request: RemotingCommand, peer: Peer, queue: LeaderQueue): Promise<Response | undefined> {
    const { consumerGroup } = Requests.QueryConsumerOffset.header.of(request);
    const all = await this.physical.withinReach(queue);
    for (const one of [...all].reverse()) {
      const offset = await this.physicalFor(request).committedOffset(queue.topic, one, consumerGroup);
      if (offset !== undefined) return offsetResponse(toLogical(one, offset));
    }

    const [oldest] = all;
    if (oldest !== undefined && all.length < readable(queue).length) {
      // The group may have an offset in the other cluster. Without one here, it must not skip to the end.
      return offsetResponse(toLogical(oldest, await this.physicalFor(request).minOffset(queue.topic, oldest)));
    }
    // Behave like a normal queue, which is consumed from 0 if it still has its first message.
    if (all.length === 1 && oldest !== undefined && this.physical.isLocal(oldest)) {
      const fields: ExtFields = {
        ...Requests.QueryConsumerOffset.header.encodeSome({ queueId: oldest.queueId }),
        ...PHYSICAL,
      };
      return deliverAs(this.core.requests, request, peer, fields, (response) => response);
    }
    const remark = `the group ${consumerGroup} has no offset for queue ${queue.queueId} of ${queue.topic}`;
    throw new RequestRejected(ResponseCode.QUERY_NOT_FOUND, remark);
  }

  private async commit(
    request: RemotingCommand,
    queue: LeaderQueue,
    consumerGroup: string,
    offset: number,
  ): Promise<Response> {
    const at = itemAt(queue, offset);
    await this.physicalFor(request).commit(
      queue.topic,
      at,
      consumerGroup,
      Math.max(0, toPhysical(at, offset)),
      this.core.limits.of(request),
    );
    return { code: ResponseCode.SUCCESS };
  }

  /** Searches the first item that has messages at or after the timestamp. */
  private async byTime(request: RemotingCommand, queue: LeaderQueue): Promise<Response> {
    const { timestamp, boundaryType } = Requests.SearchOffsetByTimestamp.header.of(request);
    const boundary = boundaryType?.toUpperCase() === 'UPPER' ? 'UPPER' : 'LOWER';
    const all = await this.physical.withinReach(queue);
    for (const one of all) {
      await yieldToEventLoop(this.core.host.timers);
      const offset = await this.physicalFor(request).offsetByTime(queue.topic, one, timestamp, boundary);
      if (
        one === all.at(-1) ||
        offset < (await this.physicalFor(request).maxOffset(queue.topic, one)) - (boundary === 'UPPER' ? 1 : 0)
      ) {
        return offsetResponse(toLogical(one, offset));
      }
    }
    return offsetResponse(0);
  }
}
