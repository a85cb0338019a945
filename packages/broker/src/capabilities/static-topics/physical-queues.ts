import { groupNameProblem } from '@batonmq/message';
import { Requests, ForwardingHeader, StaticTopicHeader } from '@batonmq/protocol';
import {
  RequestCode,
  RequestRejected,
  ResponseCode,
  type ExtFields,
  type RemotingClient,
  type RemotingCommand,
} from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import type { Charges } from '../../core/limits/table-limits';
import type { GroupAddresses } from './group-addresses';
import { readable, type LeaderQueue, type LogicQueueMappingItem } from './mapping';

/** Header field that marks a request as targeting a physical queue. */
export const PHYSICAL = StaticTopicHeader.encode({ logical: false });

/** A physical queue of a topic: the name of its replica group, and its queue id there. */
type QueueLocation = Pick<LogicQueueMappingItem, 'bname' | 'queueId'>;
type Deps = Pick<BrokerCore, 'store' | 'queues' | 'offsets' | 'offsetChanges' | 'slaveCommits' | 'groups'> & {
  readonly remoting: Pick<RemotingClient, 'forUser'>;
  readonly addresses: Pick<GroupAddresses, 'masterOf' | 'isOutOfReach' | 'invalidate'>;
  readonly brokerName: string;
  /** ms */
  readonly timeout: () => number;
};

/**
 * Reads and commits the offsets of the physical queues that hold a static topic's logical queues. Each method uses this
 * broker's own state if the queue is local, and otherwise sends the equivalent request to the master of the queue's
 * replica group. All offsets are physical. A method throws as `invoke` does, and also if that master returns an error.
 */
export class PhysicalQueues {
  constructor(
    private readonly deps: Deps,
    private readonly user?: string,
  ) {}

  /** The same queues over a user's own connections, so that its requests delay no others. */
  forUser(user: string | undefined): PhysicalQueues {
    return new PhysicalQueues(this.deps, user);
  }

  isLocal({ bname }: QueueLocation): boolean {
    return bname === this.deps.brokerName;
  }

  /**
   * Whether the queue is in another cluster, which this broker does not contact. It may have moved from there before
   * access control was enabled. Its messages there count as expired, so that consumers go on with the later ones.
   */
  async isOutOfReach(topic: string, queue: QueueLocation): Promise<boolean> {
    return !this.isLocal(queue) && this.deps.addresses.isOutOfReach(topic, queue.bname);
  }

  /** The readable items of a queue, without those that are out of reach. */
  async withinReach(queue: LeaderQueue): Promise<readonly LogicQueueMappingItem[]> {
    const items: LogicQueueMappingItem[] = [];
    for (const item of readable(queue)) {
      if (!(await this.isOutOfReach(queue.topic, item))) items.push(item);
    }
    return items;
  }

  /**
   * Sends a request to the queue's broker.
   * @throws RemotingError; the errors of {@link GroupAddresses.masterOf}
   */
  async invoke(topic: string, queue: QueueLocation, code: number, header: ExtFields): Promise<RemotingCommand> {
    const { addresses, remoting, timeout } = this.deps;
    const address = await addresses.masterOf(topic, queue.bname);
    // All of these requests name their queue like GET_MAX_OFFSET.
    const queueFields = Requests.GetMaxOffset.header.encode({ topic, queueId: queue.queueId });
    const request = {
      code,
      header: { ...header, ...queueFields, ...PHYSICAL, ...ForwardingHeader.encodeSome({ sentBy: this.user }) },
    };
    try {
      const response = await remoting.forUser(this.user).invoke(address, request, timeout());
      // After this code or a failed request, the master may have changed, so the next request looks it up again.
      if (response.code === ResponseCode.SERVICE_NOT_AVAILABLE) addresses.invalidate(topic);
      return response;
    } catch (error) {
      addresses.invalidate(topic);
      throw error;
    }
  }

  /** The first offset whose message has not expired. */
  async minOffset(topic: string, queue: QueueLocation): Promise<number> {
    if (this.isLocal(queue)) return Math.max(0, this.deps.queues.minOffsetInQueue(topic, queue.queueId));
    return this.query(topic, queue, RequestCode.GET_MIN_OFFSET, offsetIn);
  }

  /** The offset after the last message. */
  async maxOffset(topic: string, queue: QueueLocation): Promise<number> {
    if (this.isLocal(queue)) return this.deps.queues.maxOffsetInQueue(topic, queue.queueId);
    return this.query(topic, queue, RequestCode.GET_MAX_OFFSET, offsetIn);
  }

  /** When the first message was stored, in epoch ms. */
  async earliestTime(topic: string, queue: QueueLocation): Promise<number> {
    if (this.isLocal(queue)) return this.deps.queues.earliestTime(topic, queue.queueId);
    return this.query(topic, queue, RequestCode.GET_EARLIEST_MSG_STORETIME, timestampIn);
  }

  async offsetByTime(
    topic: string,
    queue: QueueLocation,
    timestamp: number,
    boundary: 'LOWER' | 'UPPER',
  ): Promise<number> {
    if (this.isLocal(queue)) return this.deps.queues.offsetByTime(topic, queue.queueId, timestamp, boundary, this.user);
    const header = Requests.SearchOffsetByTimestamp.header.encodeSome({ timestamp, boundaryType: boundary });
    return this.query(topic, queue, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, offsetIn, header);
  }

  /** The consumer groups with offsets for the topic on the queue's broker. */
  async consumerGroups(topic: string, queue: QueueLocation): Promise<readonly string[]> {
    if (this.isLocal(queue)) return this.deps.offsets.groupsOf(topic);
    const { code, body } = await this.invoke(topic, queue, RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, {});
    if (code !== ResponseCode.SUCCESS || body === undefined) throw new Error(`${queue.bname} returned code ${code}`);
    return Requests.QueryTopicConsumeByWho.response.body.of({ body }).groupList;
  }

  /** @returns undefined if the group has committed no offset */
  async committedOffset(topic: string, queue: QueueLocation, consumerGroup: string): Promise<number | undefined> {
    if (this.isLocal(queue)) return this.deps.offsets.query(topic, consumerGroup, queue.queueId);
    const header = Requests.QueryConsumerOffset.header.encodeSome({ consumerGroup, setZeroIfNotFound: false });
    const response = await this.invoke(topic, queue, RequestCode.QUERY_CONSUMER_OFFSET, header);
    if (response.code === ResponseCode.QUERY_NOT_FOUND) return undefined;
    requireSuccess(queue, response);
    return Requests.QueryConsumerOffset.response.header.of(response).offset;
  }

  /** @throws RequestRejected if the group's name is invalid, or the queue is local and the group does not exist */
  async commit(
    topic: string,
    queue: QueueLocation,
    consumerGroup: string,
    offset: number,
    charges: Charges,
  ): Promise<void> {
    // Only a new name is checked, so that a group that already exists can always commit.
    if (this.deps.groups.get(consumerGroup) === undefined) {
      const problem = groupNameProblem(consumerGroup);
      if (problem !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problem);
    }
    if (this.isLocal(queue)) return this.commitLocally(topic, queue.queueId, consumerGroup, offset, charges);
    const header = Requests.UpdateConsumerOffset.header.encodeSome({ consumerGroup, commitOffset: offset });
    const response = await this.invoke(topic, queue, RequestCode.UPDATE_CONSUMER_OFFSET, header);
    requireSuccess(queue, response);
  }

  private commitLocally(topic: string, queueId: number, consumerGroup: string, offset: number, charges: Charges): void {
    const { groups, offsets, offsetChanges, slaveCommits } = this.deps;
    if (groups.find(consumerGroup, charges) === undefined) {
      throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `the group ${consumerGroup} does not exist`);
    }
    // The commit must not undo an offset reset that the consumer has not received yet.
    if (offsetChanges.isPending(topic, consumerGroup, queueId)) return;
    charges.offset(topic, consumerGroup, queueId);
    slaveCommits.record(topic, consumerGroup, queueId, offset);
    offsets.commit(topic, consumerGroup, queueId, offset);
  }

  /** Sends a request that must succeed, and decodes one field of its response. */
  private async query(
    topic: string,
    queue: QueueLocation,
    code: number,
    decode: (response: RemotingCommand) => number,
    header: ExtFields = {},
  ): Promise<number> {
    const response = await this.invoke(topic, queue, code, header);
    requireSuccess(queue, response);
    return decode(response);
  }
}

function requireSuccess({ bname }: QueueLocation, { code, remark }: RemotingCommand): void {
  if (code !== ResponseCode.SUCCESS) throw new Error(`${bname} returned code ${code}: ${remark ?? ''}`);
}

/** The responses of all three offset requests have the header of GET_MIN_OFFSET. */
const offsetIn = (response: RemotingCommand): number => Requests.GetMinOffset.response.header.of(response).offset;

const timestampIn = (response: RemotingCommand): number =>
  Requests.GetEarliestMsgStoreTime.response.header.of(response).timestamp;
