import { masterOf, mastersOf, readableQueues, type TopicRoute } from '@batonmq/cluster-client';
import type { Cancel } from '@batonmq/host';
import { SharedTask } from '@batonmq/host/internals';
import { RETRY_PREFIX } from '@batonmq/message';
import { Requests, type ConsumerData } from '@batonmq/protocol';
import { ClientError } from '../errors';
import { HeartbeatSender } from '../session/heartbeat-sender';
import type { Session } from '../session/session';
import { connectionProblems } from '../session/status';
import { allocateAveragely } from './allocation';
import type { MessageQueue } from './message-queue';
import { SubscriptionCheck } from './subscription-check';
import { verifySubscriptions } from './verify-subscriptions';

const REBALANCE_INTERVAL_MS = 5000;

/** Consumer group membership: sends heartbeats and rebalances queues. */
export class Membership {
  private readonly heartbeats: HeartbeatSender;
  private readonly subscriptions: SubscriptionCheck;
  private readonly topics: readonly string[];
  private cancels: Cancel[] = [];
  private stopped = false;
  private verified = false;
  private queues = '';
  /** Each member that joins or leaves causes a notification, and each rebalance fetches the list of all members. */
  private readonly rebalances = new SharedTask(() => this.rebalance());

  constructor(
    private readonly session: Session,
    private readonly data: ConsumerData,
    private readonly pollRouteMs: number,
    private readonly assign: (topic: string, queues: readonly MessageQueue[]) => void,
    private readonly onRouteRefreshed: () => void,
  ) {
    this.heartbeats = new HeartbeatSender(session, { consumer: data });
    this.subscriptions = new SubscriptionCheck(session, data);
    this.topics = data.subscriptionDataSet.map(({ topic }) => topic);
    session.remoting.handle(Requests.NotifyConsumerIdsChanged, () => void (this.verified && this.rebalances.run()));
  }

  /**
   * Tries once, then continues in the background, because brokers may still be starting.
   * @throws ClientError see `verifySubscriptions`
   */
  async start(): Promise<void> {
    await verifySubscriptions(this.session, this.heartbeats, this.data);
    this.verified = true;
    await this.update(true);
    if (this.stopped) return;
    const { timers } = this.session.host;
    this.cancels = [
      timers.every(this.pollRouteMs, () => void this.update(false)),
      timers.every(REBALANCE_INTERVAL_MS, () => void this.update(true)),
    ];
  }

  /**
   * Freezes the assignment now, and leaves the group after `drained`, so that the next owner sees the final offsets.
   */
  async stop(drained: Promise<unknown>): Promise<void> {
    this.stopped = true;
    await drained;
    for (const cancel of this.cancels.splice(0)) cancel();
    await this.heartbeats.unregister();
  }

  /** Refreshes the route and sends a heartbeat after a failure, because the master may have changed. */
  async renew({ topic, brokerName }: MessageQueue): Promise<void> {
    const { routes } = this.session;
    await routes.refresh(topic).catch(() => {});
    // Only to the master: the route can still list a frozen replica, whose timeout would delay the next pull.
    const master = masterOf(routes.cached(topic), brokerName);
    if (master !== undefined) await this.heartbeats.send([master]);
  }

  /** See `Client.status`. */
  async findProblems(): Promise<string[]> {
    if (!this.verified) return ['the consumer has not started'];
    const topics = this.topics.filter((topic) => topic !== RETRY_PREFIX + this.data.groupName);
    return connectionProblems(this.session, this.heartbeats, topics);
  }

  /** Refreshes the routes, and rebalances if forced or if the queues have changed. */
  private async update(force: boolean): Promise<void> {
    const routes = await Promise.all(
      this.topics.map((topic) => this.session.routes.refresh(topic).catch(() => undefined)),
    );
    this.onRouteRefreshed();
    const queues = JSON.stringify(routes.map((route) => route?.queues));
    if (!force && queues === this.queues) return;
    this.queues = queues;
    await this.sendHeartbeats();
    await this.rebalances.run();
  }

  private sendHeartbeats(): Promise<void> {
    const brokers = this.topics.flatMap((topic) => [...(this.session.routes.cached(topic)?.brokers.values() ?? [])]);
    return this.heartbeats.send(brokers.flatMap(({ addresses }) => [...addresses.values()]));
  }

  private async rebalance(): Promise<void> {
    const { routes, events, clientId } = this.session;
    for (const topic of this.topics) {
      const operation = `rebalancing ${topic}`;
      if (this.stopped) return;
      try {
        const route = await routes.of(topic);
        const queues = readableQueues(topic, route);
        const members = this.data.messageModel === 'BROADCASTING' ? [clientId] : await this.members(topic, route);
        if (this.stopped) return;
        this.assign(topic, allocateAveragely(clientId, members, queues));
        if (queues.length === 0) throw new ClientError('NO_ROUTE', 'the topic has no readable queue');
        events.recovered(operation);
      } catch (error) {
        // The retry topic exists only once a broker has created it.
        if (!this.stopped && topic !== RETRY_PREFIX + this.data.groupName) events.failed(operation, error);
      }
    }
  }

  /** @throws until a master lists this client; the assignment is then left unchanged */
  private async members(topic: string, route: TopicRoute): Promise<string[]> {
    const { groupName: consumerGroup } = this.data;
    let problem: unknown;
    for (const address of mastersOf(route)) {
      try {
        const members = await this.subscriptions.membersAt(address, topic);
        if (members.includes(this.session.clientId)) return members;
      } catch (error) {
        problem = error;
      }
    }
    throw problem ?? new ClientError('NO_ROUTE', `no master lists this client in the group ${consumerGroup}`);
  }
}
