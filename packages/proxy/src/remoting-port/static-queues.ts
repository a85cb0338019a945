import { ClientError, succeeded, RefreshingCache, type NameServers } from '@batonmq/cluster-client';
import type { Host } from '@batonmq/host';
import { Requests, type RequestDeclaration } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { MAX_ROUTED_LENGTH } from './advertised-routes';

const CACHE = { staleMs: 5000, expiredMs: 300_000, maxEntries: 1000 };

/**
 * The part of a route that only static topics have. `currIdMap` has the logical ids of the queues that a group leads.
 */
interface MappedRoute {
  readonly topicQueueMappingByBroker?: Readonly<
    Record<string, { readonly epoch?: number; readonly currIdMap?: object }>
  >;
}

/**
 * Whether a broker name is the one that clients give to the queues of a static topic.
 * @source MixAll.LOGICAL_QUEUE_MOCK_BROKER_PREFIX
 */
export const isLogicalBroker = (brokerName: string): boolean => brokerName.startsWith('__syslo__');

/**
 * Finds the replica group that leads a queue of a static topic. A direct client chooses it by its address, but behind a
 * proxy all groups have the same one. Hiding the mapping from clients, as RocketMQ's proxy does, would make them use
 * physical queue ids, which brokers take for logical ones.
 */
export class StaticQueues {
  /** Broker names by topic and logical queue id. */
  private readonly leaders: RefreshingCache<ReadonlyMap<number, string>>;

  constructor(
    host: Pick<Host, 'clock'>,
    private readonly nameServers: Pick<NameServers, 'invoke'>,
  ) {
    this.leaders = new RefreshingCache(host, (topic) => this.load(topic), CACHE);
  }

  /**
   * Calls `send` with the leader of the request's queue, and once more if the queue has moved.
   * @throws ClientError NO_ROUTE, NO_NAME_SERVER, REQUEST_FAILED
   */
  async toLeader(
    type: RequestDeclaration,
    request: RemotingCommand,
    send: (brokerName: string) => Promise<RemotingCommand>,
  ): Promise<RemotingCommand> {
    const { topic, queueId } = queueOf(type, request) ?? { topic: '', queueId: 0 };
    if (topic === '' || topic.length > MAX_ROUTED_LENGTH) {
      throw new ClientError('NO_ROUTE', `request ${request.code} names no queue of a static topic`);
    }
    const lookUp = async (): Promise<string | undefined> => (await this.leaders.refresh(topic)).get(queueId);
    const leader = this.leaders.cached(topic)?.get(queueId) ?? (await lookUp());
    if (leader === undefined) throw new ClientError('NO_ROUTE', `no replica group leads queue ${queueId} of ${topic}`);
    const response = await send(leader);
    if (response.code !== ResponseCode.NOT_LEADER_FOR_QUEUE) return response;
    const next = await lookUp();
    return next === undefined || next === leader ? response : send(next);
  }

  private async load(topic: string): Promise<ReadonlyMap<number, string>> {
    const type = Requests.GetRouteInfoByTopic;
    const response = await this.nameServers.invoke(type.request({ topic, acceptStandardJsonOnly: true }));
    const route = type.response.body.of(succeeded(response, `the route of ${topic}`)) as MappedRoute;
    // While a queue moves, two groups claim it, and the later epoch wins.
    const mappings = Object.entries(route.topicQueueMappingByBroker ?? {}).sort(
      ([, a], [, b]) => Number(a.epoch ?? 0) - Number(b.epoch ?? 0),
    );
    return new Map(
      mappings.flatMap(([brokerName, { currIdMap }]) =>
        Object.keys(currIdMap ?? {}).map((id) => [Number(id), brokerName] as const),
      ),
    );
  }
}

/** Clients lock the queues of each leader with a request of its own, so the first queue stands for all. */
function queueOf(
  type: RequestDeclaration,
  request: RemotingCommand,
): { readonly topic: string; readonly queueId: number } | undefined {
  const locking = [Requests.LockBatchMq, Requests.UnlockBatchMq].find(({ code }) => code === request.code);
  if (locking !== undefined) return locking.body.of(request).mqSet[0];
  const { topic = '', queueId } = type.header.of(request) as { topic?: string; queueId?: number };
  return queueId === undefined ? undefined : { topic, queueId };
}
