import type { Routes } from '@batonmq/cluster-client';
import { groupNameProblem } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { ForwardingHeader, StaticTopicHeader } from '@batonmq/protocol/internals';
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
import type { LogicQueueMappingItem } from './mapping';

/** Header field that marks a request as targeting a physical queue. */
export const PHYSICAL = StaticTopicHeader.encode({ logical: false });

type Where = Pick<LogicQueueMappingItem, 'bname' | 'queueId'>;
type Deps = Pick<BrokerCore, 'store' | 'queues' | 'offsets' | 'offsetChanges' | 'slaveCommits' | 'groups'> & {
  readonly remoting: Pick<RemotingClient, 'forUser'>;
  readonly addresses: Pick<Routes, 'masterOf' | 'invalidate'>;
  readonly brokerName: string;
  /** ms */
  readonly timeout: () => number;
};

/** Accesses the physical queues of a topic, locally or on another broker. */
export class PhysicalQueues {
  constructor(
    private readonly deps: Deps,
    private readonly user?: string,
  ) {}

  /** The same queues over a user's own connections, so that its requests delay no others. */
  forUser(user: string | undefined): PhysicalQueues {
    return new PhysicalQueues(this.deps, user);
  }

  isHere({ bname }: Where): boolean {
    return bname === this.deps.brokerName;
  }

  /**
   * Sends a request to the queue's broker.
   * @throws RemotingError; Error if the broker's address is unknown
   */
  async invoke(topic: string, where: Where, code: number, header: ExtFields): Promise<RemotingCommand> {
    const { addresses, remoting, timeout } = this.deps;
    const address = await addresses.masterOf(topic, where.bname);
    // All of these requests name their queue like GET_MAX_OFFSET.
    const queue = Requests.GetMaxOffset.header.encode({ topic, queueId: where.queueId });
    const request = {
      code,
      header: { ...header, ...queue, ...PHYSICAL, ...ForwardingHeader.encodeSome({ sentBy: this.user }) },
    };
    try {
      const response = await remoting.forUser(this.user).invoke(address, request, timeout());
      if (response.code === ResponseCode.SERVICE_NOT_AVAILABLE) addresses.invalidate(topic);
      return response;
    } catch (error) {
      addresses.invalidate(topic);
      throw error;
    }
  }

  private async number(topic: string, where: Where, code: number, header: ExtFields = {}): Promise<number> {
    const response = await this.invoke(topic, where, code, header);
    if (response.code !== ResponseCode.SUCCESS) {
      throw new Error(`${where.bname} returned code ${response.code}: ${response.remark ?? ''}`);
    }
    return code === RequestCode.GET_EARLIEST_MSG_STORETIME
      ? Requests.GetEarliestMsgStoreTime.response.header.of(response).timestamp
      : Requests.GetMinOffset.response.header.of(response).offset;
  }

  async min(topic: string, where: Where): Promise<number> {
    if (this.isHere(where)) return Math.max(0, this.deps.queues.minOffsetInQueue(topic, where.queueId));
    return this.number(topic, where, RequestCode.GET_MIN_OFFSET);
  }

  async max(topic: string, where: Where): Promise<number> {
    if (this.isHere(where)) return this.deps.queues.maxOffsetInQueue(topic, where.queueId);
    return this.number(topic, where, RequestCode.GET_MAX_OFFSET);
  }

  async earliestTime(topic: string, where: Where): Promise<number> {
    if (this.isHere(where)) return this.deps.queues.earliestTime(topic, where.queueId);
    return this.number(topic, where, RequestCode.GET_EARLIEST_MSG_STORETIME);
  }

  async byTime(topic: string, where: Where, timestamp: number, boundary: 'LOWER' | 'UPPER'): Promise<number> {
    if (this.isHere(where)) return this.deps.queues.offsetByTime(topic, where.queueId, timestamp, boundary, this.user);
    const header = Requests.SearchOffsetByTimestamp.header.encodeSome({ timestamp, boundaryType: boundary });
    return this.number(topic, where, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, header);
  }

  /** The groups with offsets for the topic on that broker. */
  async groups(topic: string, where: Where): Promise<readonly string[]> {
    if (this.isHere(where)) return this.deps.offsets.groupsOf(topic);
    const { code, body } = await this.invoke(topic, where, RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, {});
    if (code !== ResponseCode.SUCCESS || body === undefined) throw new Error(`${where.bname} returned code ${code}`);
    return Requests.QueryTopicConsumeByWho.response.body.of({ body }).groupList;
  }

  /** @throws Error if the commit fails */
  async commit(topic: string, where: Where, consumerGroup: string, offset: number, charges: Charges): Promise<void> {
    const problem = this.deps.groups.get(consumerGroup) === undefined ? groupNameProblem(consumerGroup) : undefined;
    if (problem !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problem);
    if (this.isHere(where)) {
      const { groups, offsets, offsetChanges, slaveCommits } = this.deps;
      if (groups.find(consumerGroup, charges) === undefined) {
        throw new RequestRejected(
          ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
          `the group ${consumerGroup} does not exist`,
        );
      }
      if (offsetChanges.isPending(topic, consumerGroup, where.queueId)) return;
      charges.offset(topic, consumerGroup, where.queueId);
      slaveCommits.record(topic, consumerGroup, where.queueId, offset);
      return offsets.commit(topic, consumerGroup, where.queueId, offset);
    }
    const header = Requests.UpdateConsumerOffset.header.encodeSome({ consumerGroup, commitOffset: offset });
    const { code, remark } = await this.invoke(topic, where, RequestCode.UPDATE_CONSUMER_OFFSET, header);
    if (code !== ResponseCode.SUCCESS) throw new Error(`${where.bname} returned code ${code}: ${remark ?? ''}`);
  }

  /** The group's committed offset; undefined if it has none. */
  async progress(topic: string, where: Where, consumerGroup: string): Promise<number | undefined> {
    if (this.isHere(where)) return this.deps.offsets.query(topic, consumerGroup, where.queueId);
    const header = Requests.QueryConsumerOffset.header.encodeSome({ consumerGroup, setZeroIfNotFound: false });
    const response = await this.invoke(topic, where, RequestCode.QUERY_CONSUMER_OFFSET, header);
    if (response.code === ResponseCode.QUERY_NOT_FOUND) return undefined;
    if (response.code !== ResponseCode.SUCCESS) {
      throw new Error(`${where.bname} returned code ${response.code}: ${response.remark ?? ''}`);
    }
    return Requests.QueryConsumerOffset.response.header.of(response).offset;
  }
}
