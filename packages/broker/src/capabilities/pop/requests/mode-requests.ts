import type { MessageQueue, Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, writeJson, type Incoming, type Response } from '@batonmq/remoting';
import { RETRY_PREFIX } from '@batonmq/message';
import type { BrokerCore } from '../../../core/core';
import type { Charges } from '../../../core/limits/table-limits';
import { STRATEGIES, allocateForPop, inOrder } from '../modes/allocation';
import type { RequestMode, RequestModes } from '../modes/request-modes';

type IncomingQuery = Incoming<typeof Requests.QueryAssignment>;

export interface ModeDeps {
  readonly modes: RequestModes;
  /** A topic's queues across all brokers; undefined for an unknown topic. */
  readonly queuesOf: (topic: string, incoming: IncomingQuery) => Promise<readonly MessageQueue[] | undefined>;
  /** Ids of a group's members; undefined when there are none. */
  readonly clientsOf: (group: string) => readonly string[] | undefined;
  readonly topics: { get(name: string): unknown };
  readonly groups: { find(name: string, charges: Charges): unknown };
  readonly limits: Pick<BrokerCore['limits'], 'of'>;
}

export interface ModeSettings {
  /** False: the consumers divide the queues themselves. */
  readonly serverLoadBalancerEnable: boolean;
  readonly defaultMessageRequestMode: 'PULL' | 'POP';
  readonly defaultPopShareQueueNum: number;
}

type AssignmentRequest = IncomingQuery['body'];

/**
 * Handles request mode and queue assignment requests.
 * @source QueryAssignmentProcessor
 */
export class ModeRequests {
  constructor(
    private readonly deps: ModeDeps,
    private readonly settings: () => ModeSettings,
  ) {}

  /** QUERY_ASSIGNMENT. Absent assignments tell the client to keep its queues; an empty list, to release them all. */
  readonly assign = async (incoming: IncomingQuery): Promise<Response> => {
    const { body: query, reply } = incoming;
    const mode = this.deps.modes.get(query.topic, query.consumerGroup) ?? this.defaultOf(query);
    const queues = await this.share(incoming, mode);
    const messageQueueAssignments = queues?.map((messageQueue) => ({ messageQueue, mode: mode.mode }));
    return reply({}, { messageQueueAssignments });
  };

  /** SET_MESSAGE_REQUEST_MODE */
  readonly set = async ({ body, request }: Incoming<typeof Requests.SetMessageRequestMode>): Promise<Response> => {
    const { topic, consumerGroup, mode, popShareQueueNum } = body;
    if (topic.startsWith(RETRY_PREFIX)) {
      throw new RequestRejected(ResponseCode.NO_PERMISSION, 'retry topic is not allowed to set mode');
    }
    if (this.deps.topics.get(topic) === undefined) {
      throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `topic[${topic}] not exist`);
    }
    const charges = this.deps.limits.of(request);
    if (this.deps.groups.find(consumerGroup, charges) === undefined) {
      throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, 'subscription group does not exist');
    }
    await this.deps.modes.set({ topic, consumerGroup, mode, popShareQueueNum }, charges.user);
    return { code: ResponseCode.SUCCESS };
  };

  /** GET_ALL_MESSAGE_REQUEST_MODE */
  readonly all = (): Response => ({ code: ResponseCode.SUCCESS, body: writeJson(this.deps.modes.toJson()) });

  private defaultOf({ topic, consumerGroup }: AssignmentRequest): RequestMode {
    const { defaultMessageRequestMode, defaultPopShareQueueNum: popShareQueueNum } = this.settings();
    const mode = topic.startsWith(RETRY_PREFIX) ? 'PULL' : defaultMessageRequestMode;
    return { topic, consumerGroup, mode, popShareQueueNum };
  }

  private async share(incoming: IncomingQuery, mode: RequestMode): Promise<MessageQueue[] | undefined> {
    const { topic, consumerGroup, clientId, strategyName, messageModel } = incoming.body;
    const known = await this.deps.queuesOf(topic, incoming);
    if (known === undefined) return undefined;
    const queues = inOrder(known);
    if (messageModel === 'BROADCASTING' || !this.settings().serverLoadBalancerEnable) return queues;
    const clients = [...new Set(this.deps.clientsOf(consumerGroup))].sort();
    const strategy = STRATEGIES.get(strategyName);
    if (clients.length === 0 || strategy === undefined || queues.length === 0) return undefined;
    if (mode.mode === 'POP') return allocateForPop(strategy, queues, clients, clientId, mode.popShareQueueNum);
    const index = clients.indexOf(clientId);
    return index < 0 ? [] : strategy(queues, clients.length, index);
  }
}
