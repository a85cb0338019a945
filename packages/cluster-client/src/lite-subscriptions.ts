import { ChurnSet } from '@batonmq/host/internals';
import { Requests, type LiteOffsetOption, type LiteSubscriptionChange } from '@batonmq/protocol';
import type { OutgoingRequest } from '@batonmq/remoting';
import { ClientError } from './errors';
import { queueOfHash } from './queue-of-hash';
import { canRead, type TopicRoute } from './topic-route';

/** Sends a request to the master of a replica group. Rejects unless it succeeds. */
export type InvokeBroker = (brokerName: string, request: OutgoingRequest) => Promise<unknown>;

/** Per broker. Above it, changes that nobody waits for are left to the next full list. */
const MAX_QUEUED = 5000;

type Change = Pick<LiteSubscriptionChange, 'action' | 'liteTopicSet' | 'offsetOption'>;

/**
 * The lite topics of one consumer, and their registration with the brokers (news-5.5.md 4.3). A change waits only for
 * the broker that gets the lite topic's messages. The others are told in the background, because they may have older
 * ones.
 */
export class LiteSubscriptions {
  /** The confirmed subscriptions. Delete a name when a broker reports a takeover. */
  readonly names: Set<string> = new ChurnSet();
  isClosed = false;
  /** The last request to each broker. They run one after another, so that a full list does not overtake a change. */
  private readonly tails = new Map<string, Promise<unknown>>();
  private readonly queued = new Map<string, number>();

  /**
   * @param tryReserve charges for a change of so many names that nobody waits for; undefined leaves it to the next full
   * list
   */
  constructor(
    private readonly consumer: Pick<LiteSubscriptionChange, 'clientId' | 'group' | 'topic'>,
    private readonly tryReserve: (nameCount: number) => { release(): void } | undefined = () => ({ release() {} }),
  ) {}

  /** @throws ClientError NO_ROUTE; what `invoke` throws */
  add(
    route: TopicRoute,
    names: readonly string[],
    offsetOption: LiteOffsetOption | undefined,
    invoke: InvokeBroker,
  ): Promise<void> {
    return this.change(route, names, async (brokerName, own) => {
      await this.send(route, brokerName, { action: 'PARTIAL_ADD', liteTopicSet: names, offsetOption }, invoke);
      if (!this.isClosed) for (const name of own) this.names.add(name);
    });
  }

  /** The names are forgotten even if it fails. @throws ClientError NO_ROUTE; what `invoke` throws */
  remove(route: TopicRoute, names: readonly string[], invoke: InvokeBroker): Promise<void> {
    return this.change(route, names, (brokerName, own) => {
      for (const name of own) this.names.delete(name);
      return this.send(route, brokerName, { action: 'PARTIAL_REMOVE', liteTopicSet: names }, invoke);
    });
  }

  /** Sends the full list to one broker, or to all. @throws what `invoke` throws */
  async register(route: TopicRoute, invoke: InvokeBroker, brokerNames = brokersOf(route)): Promise<void> {
    const send = (brokerName: string) =>
      this.send(route, brokerName, { action: 'COMPLETE_ADD', liteTopicSet: [...this.names] }, invoke);
    await allEnded(brokerNames.map((brokerName) => this.inOrder(brokerName, () => send(brokerName))));
  }

  /** Makes all brokers forget the consumer. Never rejects: they also do so after a timeout. */
  async unregister(route: TopicRoute, invoke: InvokeBroker): Promise<void> {
    const send = (brokerName: string) =>
      this.send(route, brokerName, { action: 'COMPLETE_REMOVE', liteTopicSet: [] }, invoke);
    await Promise.allSettled(brokersOf(route).map((brokerName) => this.inOrder(brokerName, () => send(brokerName))));
  }

  /** Frees the names. Queued and later changes fail with ClientError STOPPED; `unregister` still works. */
  close(): void {
    this.isClosed = true;
    this.names.clear();
  }

  private async change(
    route: TopicRoute,
    names: readonly string[],
    apply: (brokerName: string, own: readonly string[]) => Promise<unknown>,
  ): Promise<void> {
    const brokers = brokersOf(route);
    if (brokers.length === 0) throw new ClientError('NO_ROUTE', `${this.consumer.topic} has no queue that can be read`);
    const changes = brokers.map((brokerName) => {
      const own = names.filter((name) => isAt(route, name, brokerName));
      if (own.length > 0) return this.inOrder(brokerName, () => apply(brokerName, own));
      const held = (this.queued.get(brokerName) ?? 0) < MAX_QUEUED ? this.tryReserve(names.length) : undefined;
      // The next full list makes up for a failure in the background.
      if (held !== undefined) void this.inOrder(brokerName, () => apply(brokerName, own).finally(() => held.release()));
      return undefined;
    });
    await allEnded(changes);
  }

  private inOrder(brokerName: string, request: () => Promise<unknown>): Promise<unknown> {
    const done = (this.tails.get(brokerName) ?? Promise.resolve()).then(request);
    const count = (change: number) => this.queued.set(brokerName, (this.queued.get(brokerName) ?? 0) + change);
    const settled = () => count(-1);
    count(1);
    this.tails.set(brokerName, done.then(settled, settled));
    return done;
  }

  private async send(route: TopicRoute, brokerName: string, change: Change, invoke: InvokeBroker): Promise<unknown> {
    if (this.isClosed && change.action !== 'COMPLETE_REMOVE') {
      throw new ClientError('STOPPED', `the subscriptions of ${this.consumer.clientId} were dropped; send them again`);
    }
    const batonForeignSet = change.liteTopicSet.filter((name) => !isAt(route, name, brokerName));
    const subscriptionSet = [{ ...this.consumer, ...change, batonForeignSet }];
    return invoke(brokerName, Requests.LiteSubscriptionCtl.request({ bname: brokerName }, { subscriptionSet }));
  }
}

/**
 * Like `Promise.all`, but also waits after a failure: the caller is charged for the queued requests only until then.
 */
async function allEnded(requests: readonly unknown[]): Promise<void> {
  for (const result of await Promise.allSettled(requests)) if (result.status === 'rejected') throw result.reason;
}

const brokersOf = (route: TopicRoute): string[] => route.queues.filter(canRead).map(({ brokerName }) => brokerName);

/** Whether the broker gets the lite topic's messages. True for all if that broker cannot be read, or there is none. */
function isAt(route: TopicRoute, liteTopic: string, brokerName: string): boolean {
  const home = route.queues.length === 1 ? brokerName : queueOfHash(route, liteTopic)?.brokerName;
  return home === brokerName || !brokersOf(route).some((name) => name === home);
}
