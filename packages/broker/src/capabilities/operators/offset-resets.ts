import { yieldToEventLoop } from '@batonmq/host/internals';
import { Requests, pullRequests, StaticTopicHeader, variantOf } from '@batonmq/protocol';
import {
  RequestCode,
  RequestRejected,
  ResponseCode,
  type Incoming,
  type RemotingCommand,
  type RequestHandler,
  type Response,
} from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { BlockedMembers } from './blocked-members';

/** The offset of each can take a binary search by time, whose loads depend on one another. */
const QUEUES_AT_ONCE = 32;

/**
 * Resets consumer offsets to a time or an offset, for online and offline groups (broker.md 7.6). An online consumer
 * gets the new offset on its next pull; its commits are ignored until then.
 * @source useServerSideResetOffset
 */
export class OffsetResets {
  private readonly blocked: BlockedMembers;

  constructor(
    private readonly core: Pick<
      BrokerCore,
      | 'host'
      | 'clients'
      | 'config'
      | 'queues'
      | 'topics'
      | 'groups'
      | 'offsets'
      | 'offsetChanges'
      | 'role'
      | 'limits'
      | 'budgets'
    >,
  ) {
    this.blocked = new BlockedMembers(core);
  }

  /** INVOKE_BROKER_TO_RESET_OFFSET (222) */
  readonly reset = (incoming: Incoming<typeof Requests.InvokeBrokerToResetOffset>): Promise<Response> =>
    this.core.budgets.holding(incoming.request, () => this.resetNow(incoming));

  private readonly resetNow = async ({
    header,
    request,
    peer,
    reply,
  }: Incoming<typeof Requests.InvokeBrokerToResetOffset>): Promise<Response> => {
    const { topics, groups, offsetChanges, role } = this.core;
    const { topic, group, queueId: only } = header;
    if (role.current !== 'master') {
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'only the master can reset offsets: this broker is a slave');
    }
    const config = topics.get(topic);
    if (config === undefined) throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `Topic ${topic} does not exist`);
    if (groups.get(group) === undefined) {
      throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `Group ${group} does not exist`);
    }
    // Only the first member to pull would hear of the reset, and a 4.x client then reloads the old offset from its
    // file.
    if (this.core.clients.consumerGroup(group)?.messageModel === 'BROADCASTING') {
      throw new RequestRejected(
        ResponseCode.SYSTEM_ERROR,
        `the members of ${group} broadcast and keep their own offsets: stop each, delete its offsets (Java: ~/.rocketmq_offsets), and start it with CONSUME_FROM_TIMESTAMP`,
      );
    }
    if (only >= Math.max(config.readQueueNums, config.writeQueueNums)) {
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `Topic ${topic} has no queue ${only}`);
    }

    const queues = only >= 0 ? [only] : Array.from({ length: config.readQueueNums }, (_, queueId) => queueId);
    const targets: [queueId: number, offset: number][] = [];
    const deletions = (): string => `${topics.deletedAt(topic)} ${groups.deletedAt(group)}`;
    const before = deletions();
    for (let at = 0; at < queues.length; at += QUEUES_AT_ONCE) {
      if (at > 0) await yieldToEventLoop(this.core.host.timers);
      const some = queues.slice(at, at + QUEUES_AT_ONCE);
      const offsets = await Promise.all(some.map((queueId) => this.targetOf(topic, queueId, header, peer.user)));
      some.forEach((queueId, index) => targets.push([queueId, offsets[index] as number]));
    }
    // The offsets would apply to a new topic or group of the same name, and skip its messages.
    if (deletions() !== before) {
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `${topic} or ${group} was deleted during the reset`);
    }
    const resets = targets.map(([queueId, offset]) => ({ topic, group, queueId, offset }));
    this.core.limits.of(request).resets(resets);
    await offsetChanges.reset(resets, true);
    const { brokerName } = this.core.config;
    const offsetTable = new Map(targets.map(([queueId, offset]) => [{ brokerName, queueId, topic }, offset]));
    return reply({}, { offsetTable });
  };

  /** Returns the handler for a pull or commit in a queue whose consumer has not received its reset. */
  readonly find = (request: RemotingCommand): RequestHandler | undefined => {
    const { topics, offsetChanges, role } = this.core;
    if (!offsetChanges.hasResets || !role.isMaster) return undefined;
    const isPull = variantOf(pullRequests, request.code) !== undefined;
    if (!isPull && request.code !== RequestCode.UPDATE_CONSUMER_OFFSET) return undefined;
    const { topic, consumerGroup, queueId } = (isPull ? Requests.PullMessage : Requests.UpdateConsumerOffset).header.of(
      request,
    );
    if (!offsetChanges.isPending(topic, consumerGroup, queueId)) return undefined;
    // A reset moves physical queues. A request for a logical one comes here again once it is translated.
    if (topics.extensions.some((one) => one.movesQueues(topic)) && StaticTopicHeader.field(request, 'logical')) {
      return undefined;
    }
    if (isPull) return () => this.deliver(topic, consumerGroup, queueId);
    return (_request, peer) => {
      this.blocked.committed(peer, topic, consumerGroup, queueId);
      return { code: ResponseCode.SUCCESS, remark: 'offset reset in progress; commit ignored' };
    };
  };

  private deliver(topic: string, consumerGroup: string, queueId: number): Response {
    const { groups, offsets, offsetChanges } = this.core;
    offsetChanges.markDelivered(topic, consumerGroup, queueId);
    const header = Requests.PullMessage.response.header.encode({
      suggestWhichBrokerId: 0,
      nextBeginOffset: offsets.query(topic, consumerGroup, queueId) ?? 0,
      minOffset: Math.max(0, this.core.queues.minOffsetInQueue(topic, queueId)),
      maxOffset: this.core.queues.maxOffsetInQueue(topic, queueId),
      topicSysFlag: 0,
      groupSysFlag: groups.get(consumerGroup)?.groupSysFlag ?? 0,
    });
    return { code: ResponseCode.PULL_OFFSET_MOVED, header, remark: 'the consumer offset was reset' };
  }

  private async targetOf(
    topic: string,
    queueId: number,
    { offset, timestamp }: { offset?: number; timestamp: number },
    user: string | undefined,
  ): Promise<number> {
    const { queues } = this.core;
    const min = Math.max(0, queues.minOffsetInQueue(topic, queueId));
    const max = queues.maxOffsetInQueue(topic, queueId);
    if (offset === undefined || offset < 0) {
      return timestamp < 0 ? max : queues.offsetByTime(topic, queueId, timestamp, 'LOWER', user);
    }

    if (offset >= min && offset <= max) return offset;
    throw new RequestRejected(
      ResponseCode.SYSTEM_ERROR,
      `queue ${queueId} of ${topic} has ${min} to ${max}, not ${offset}`,
    );
  }
}
