import { codeOf, type Cancel, type Host } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { NameServers } from './name-servers';
import type { RefreshingCache } from './refreshing-cache';
import { MASTER_ID, canWrite, type QueueRoute, type TopicRoute } from './topic-route';

/** A group that is being retired is read-only for at least a minute, which even an idle sender must see. */
const REFRESH_MS = 20_000;
const CHECK_MS = 5000;
/** A master that has just started may register its topics in several requests. */
const REGISTRATION_MS = 10_000;
const MAX_TOPICS = 10_000;
const NO_ROUTE: TopicRoute = { brokers: new Map(), queues: [] };

interface MissingGroup {
  readonly queues: QueueRoute;
  /** Since when the group has had a master that does not list the topic. */
  runningSinceMs: number | undefined;
}

interface Known {
  readonly given: TopicRoute;
  readonly missing: readonly MissingGroup[];
  /** `given`, with the queues of the missing groups. */
  readonly completed: TopicRoute;
  readonly seenMs: number;
}

/**
 * The routes by which order keys and lite topics select their queues.
 *
 * A replica group whose brokers are all down drops out of a route, which would move keys and let new messages overtake
 * unread ones. So its queues still count, and sends to them wait. They stop counting if the group was read-only when it
 * left, or if it runs without the topic.
 * @internal
 */
export class KeyRoutes {
  private readonly known = new LRUCache<string, Known>({ maxSize: MAX_TOPICS, sizeCalculation: () => 1 });
  private cancel: Cancel | undefined;
  private isChecking = false;
  private isStopped = false;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly routes: Pick<RefreshingCache<TopicRoute>, 'refresh'>,
    private readonly nameServers: Pick<NameServers, 'clusterInfo'>,
  ) {}

  /** @param route the topic's current route @returns it with the queues of the groups that are missing from it */
  complete(topic: string, route: TopicRoute): TopicRoute {
    const before = this.known.get(topic);
    if (before?.given === route) return before.completed;
    if (!this.isStopped) this.cancel ??= this.host.timers.every(CHECK_MS, () => this.beginCheck());

    const isMissing = (queues: QueueRoute): boolean =>
      canWrite(queues) && !route.queues.some(({ brokerName }) => brokerName === queues.brokerName);
    const listed = before?.given.queues.map((queues) => ({ queues, runningSinceMs: undefined })) ?? [];
    const missing = [...(before?.missing ?? []), ...listed].filter(({ queues }) => isMissing(queues));
    return this.remember(topic, route, missing);
  }

  /** Why sends to this group fail, if it is missing. @param sender "producer" or "proxy" */
  problemOf(topic: string, brokerName: string, sender: string): { text: string; hint: string } | undefined {
    if (!this.known.peek(topic)?.missing.some(({ queues }) => queues.brokerName === brokerName)) return undefined;
    return {
      text: `its key belongs to the replica group ${brokerName}, which is missing from the route of ${topic}`,
      hint: `start that group; if it is gone for good, restart this ${sender}, which moves the keys to other queues`,
    };
  }

  stop(): void {
    this.isStopped = true;
    this.cancel?.();
  }

  private remember(topic: string, given: TopicRoute, missing: readonly MissingGroup[]): TopicRoute {
    const queues = [...given.queues, ...missing.map((group) => group.queues)];
    const completed = missing.length === 0 ? given : { ...given, queues };
    if (queues.length === 0) this.known.delete(topic);
    else this.known.set(topic, { given, missing, completed, seenMs: this.host.clock.monotonicMs() });
    return completed;
  }

  private beginCheck(): void {
    if (this.isChecking) return;
    this.isChecking = true;
    // While the name servers fail, nothing is known to have changed, and the next check asks again.
    void this.check()
      .catch(() => {})
      .finally(() => {
        this.isChecking = false;
      });
  }

  private async check(): Promise<void> {
    const { clock } = this.host;
    for (const [topic, { seenMs, missing }] of [...this.known.entries()]) {
      if (this.isStopped) return;
      if (missing.length > 0 || clock.monotonicMs() - seenMs >= REFRESH_MS) await this.refresh(topic);
    }
    if (this.known.values().some(({ missing }) => missing.length > 0)) await this.forgetRunningGroups();
  }

  private async refresh(topic: string): Promise<void> {
    const route = await this.routes.refresh(topic).catch((error: unknown) => {
      if (codeOf(error) === 'NO_ROUTE') return NO_ROUTE;
      throw error;
    });
    this.complete(topic, route);
  }

  private async forgetRunningGroups(): Promise<void> {
    const { groups } = await this.nameServers.clusterInfo();
    const running = new Set(
      groups.flatMap(({ brokerName, brokerAddrs }) => (brokerAddrs[MASTER_ID] ? brokerName : [])),
    );
    const nowMs = this.host.clock.monotonicMs();
    for (const [topic, { given, missing }] of [...this.known.entries()]) {
      for (const group of missing) {
        group.runningSinceMs = running.has(group.queues.brokerName) ? (group.runningSinceMs ?? nowMs) : undefined;
      }
      const left = missing.filter(({ runningSinceMs = nowMs }) => nowMs - runningSinceMs < REGISTRATION_MS);
      if (left.length < missing.length) this.remember(topic, given, left);
    }
  }
}
