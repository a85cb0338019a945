import { Requests } from '@batonmq/protocol';
import {
  RequestCode,
  ResponseCode,
  type ExtFields,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { commandOf, onlyDeclared, relayedRequest, relayedResponse } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../core/core';
import { readable, itemAt, toLogical, toPhysical, type LeaderQueue, type LogicQueueMappingItem } from './mapping';
import { PHYSICAL, type PhysicalQueues } from './physical-queues';
import { deliverAs } from './rewritten';

const COMMIT_FLAG = 1;
const SUSPEND_FLAG = 2;

const { SUCCESS, PULL_NOT_FOUND, PULL_RETRY_IMMEDIATELY, PULL_OFFSET_MOVED } = ResponseCode;

/**
 * Serves pulls on a logical queue from the physical queue of the matching mapping item.
 * @source PullMessageProcessor
 */
export class LogicalPulls {
  constructor(
    private readonly core: Pick<BrokerCore, 'role' | 'requests' | 'queues' | 'groups' | 'limits'>,
    private readonly physical: PhysicalQueues,
    /** Commits the offset included in a pull. */
    private readonly commit: (
      request: RemotingCommand,
      peer: Peer,
      queue: LeaderQueue,
      consumerGroup: string,
      offset: number,
    ) => void,
  ) {}

  pull(request: RemotingCommand, peer: Peer, queue: LeaderQueue): Response | undefined | Promise<Response> {
    const pull = Requests.PullMessage.header.of(request);
    // An earlier broker of the queue does not know what this one forbids.
    this.core.groups.forbidden.requireReadable(pull.consumerGroup, queue.topic);
    const from = itemAt(queue, pull.queueOffset);
    const isLast = from === queue.leader;
    // Only the last item receives new messages, so earlier items are not long-polled.
    const flags = pull.sysFlag & ~COMMIT_FLAG & (isLast ? ~0 : ~SUSPEND_FLAG);
    if ((pull.sysFlag & COMMIT_FLAG) !== 0) this.commit(request, peer, queue, pull.consumerGroup, pull.commitOffset);
    const queueOffset = toPhysical(from, pull.queueOffset);
    const fields: ExtFields = {
      ...Requests.PullMessage.header.encodeSome({ queueId: from.queueId, queueOffset, sysFlag: flags }),
      ...PHYSICAL,
    };
    const back = (response: Response): Response => this.logical(queue, from, queueOffset, response);
    if (this.physical.isLocal(from)) return deliverAs(this.core.requests, request, peer, fields, back);
    // The other broker receives it with the cluster's credentials.
    const { header = {} } = relayedRequest(onlyDeclared(request, Requests.PullMessage.header), fields);
    const physical = this.physical.forUser(this.core.limits.of(request).user);
    return physical.isOutOfReach(queue.topic, from).then(async (isOutOfReach) => {
      if (isOutOfReach) return this.skip(queue, from);
      return back(relayedResponse(await physical.invoke(queue.topic, from, RequestCode.PULL_MESSAGE, header)));
    });
  }

  /** Sends a consumer on to the next item, as if the messages of this one had expired. */
  private skip(queue: LeaderQueue, from: LogicQueueMappingItem): Response {
    const { topic, queueId, leader } = queue;
    const all = readable(queue);
    const following = all[all.indexOf(from) + 1];
    if (following === undefined) {
      return { code: ResponseCode.NO_PERMISSION, remark: `${topic}-${queueId} is still moving from another cluster` };
    }

    const next = following.logicOffset;
    const max =
      leader.logicOffset < 0 ? next : toLogical(leader, this.core.queues.maxOffsetInQueue(topic, leader.queueId));
    const remark = `the offsets below ${next} are in another cluster, which this broker does not read`;
    const offsets = { nextBeginOffset: next, minOffset: next, maxOffset: max, suggestWhichBrokerId: 0 };
    // An offset reset makes a push consumer drop the messages of earlier items that it has not handled yet.
    const code = from === all[0] ? PULL_OFFSET_MOVED : PULL_RETRY_IMMEDIATELY;
    return { code, remark, header: Requests.PullMessage.response.header.encodeSome(offsets) };
  }

  /** Translates a physical queue's response to logical offsets. */
  private logical(queue: LeaderQueue, from: LogicQueueMappingItem, requested: number, response: Response): Response {
    const codec = Requests.PullMessage.response.header;
    const received = commandOf({ code: response.code, header: response.header ?? {} });
    if (!codec.has(received, 'nextBeginOffset')) return response;

    const offsets = codec.of(received);
    let { code } = response;
    let next = toLogical(from, offsets.nextBeginOffset);

    // A slave's queue may end early only because replication lags.
    const mayLag =
      this.physical.isLocal(from) && !this.core.role.isMaster && (from.endOffset < 0 || requested < from.endOffset);
    if (code !== SUCCESS && from !== queue.leader && requested >= offsets.maxOffset && !mayLag) {
      // End of this item: continue with the next one once its logical offset is assigned.
      const all = readable(queue);
      const following = all[all.indexOf(from) + 1];
      next = following?.logicOffset ?? toLogical(from, requested);
      code = following === undefined ? PULL_NOT_FOUND : PULL_RETRY_IMMEDIATELY;
    } else if (code === PULL_OFFSET_MOVED && requested < offsets.minOffset && from !== readable(queue)[0]) {
      // Skip expired messages in the middle of the logical queue without an offset reset.
      code = PULL_RETRY_IMMEDIATELY;
    }

    const { topic, leader } = queue;
    const max = leader.logicOffset < 0 ? offsets.maxOffset : this.core.queues.maxOffsetInQueue(topic, leader.queueId);
    const translated = codec.encodeSome({
      nextBeginOffset: next,
      minOffset: toLogical(from, offsets.minOffset),
      maxOffset: toLogical(leader.logicOffset < 0 ? from : leader, max),
      // Clients add this to each message's queue offset.
      offsetDelta: from.logicOffset - from.startOffset,
    });
    return { ...response, code, header: { ...response.header, ...translated } };
  }
}
