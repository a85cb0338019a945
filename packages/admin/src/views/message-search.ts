import type { Delivery, MessageQueue } from '@batonmq/client/internals';
import { ClientError, responseCodeOf } from '@batonmq/cluster-client';
import { ResponseCode } from '@batonmq/remoting';
import { mapLimited } from '../concurrency';
import { newestFirst } from '../held-messages';
import { locationOfId, type KeySearch, type MessageAdmin } from '../messages';
import { scanQueues, type ScanFilter, type ScanOptions, type ScanStep } from './message-scan';
import { collect, type PartialList, type Reachability, type Sources } from './reachability';

/** The next offset to read, by `brokerName/queueId`. */
export type TailPosition = Readonly<Record<string, number>>;

type Found = Promise<PartialList<Delivery>>;

const keyOf = ({ brokerName, queueId }: MessageQueue): string => `${brokerName}/${queueId}`;
const oldestFirst = (a: Delivery, b: Delivery): number => newestFirst(b, a);

/** The replica groups whose part may be missing. A slave without a master is searched, but may be behind. */
function incompleteOf({ brokers, unreachable }: Sources, others: readonly string[] = []): string[] {
  const slaves = brokers.filter(({ brokerId }) => brokerId !== 0).map(({ brokerName }) => brokerName);
  return [...new Set([...unreachable, ...slaves, ...others])].sort();
}

/**
 * Searches one topic in the replica groups that respond. Each method returns at most `max` messages, and rejects with
 * ClientError NO_ROUTE for an unknown topic. Searches by id and key also find messages that are not in the topic yet.
 */
export class MessageSearch {
  constructor(
    private readonly messages: MessageAdmin,
    private readonly reach: Reachability,
  ) {}

  /** Newest first. */
  byKey(topic: string, key: string, max: number): Found {
    return this.indexed(topic, (search) => this.messages.byKey(topic, key, { ...search, max }));
  }

  /** Newest first. Needs brokers of version 5.4 or later. */
  byTag(topic: string, tag: string, max: number): Found {
    return this.indexed(topic, (search) => this.messages.byTags(topic, tag, { ...search, max, withHeld: false }));
  }

  /** By either kind of id. Never connects to the address in an id, which may be forged. */
  async byId(topic: string, id: string): Found {
    const unique = await this.indexed(topic, (search) => this.messages.byMessageId(topic, id, search));
    const location = locationOfId(id);
    if (unique.items.length > 0 || location === undefined || location.offset < 0) return unique;
    const sources = await this.reach.sources(topic);
    const { items, unreachable } = await collect(sources, async (broker) => {
      const message = await this.messages.atLogOffset(broker, location.offset, topic).catch((error: unknown) => {
        if (responseCodeOf(error) !== ResponseCode.SYSTEM_ERROR) throw error;
      });
      return message && message.storeHost === location.address ? [message] : [];
    });
    return { items, unreachable: incompleteOf(sources, unreachable) };
  }

  /** The first messages stored in `[beginMs, endMs]`, oldest first. */
  byTime(topic: string, beginMs: number, endMs: number, max: number): Found {
    return this.eachQueue(topic, max, oldestFirst, async (queue) => {
      const found = await this.byOffset(queue, await this.messages.offsetAt(queue, beginMs), max);
      return found.filter(({ storeTimestamp }) => storeTimestamp >= beginMs && storeTimestamp <= endMs);
    });
  }

  /** The messages of one queue at `offset` and after it, in order. */
  async byOffset(queue: MessageQueue, offset: number, max: number): Promise<Delivery[]> {
    const { minOffset, maxOffset } = await this.messages.range(queue);
    const from = Math.max(minOffset, offset);
    return this.read(queue, from, Math.min(maxOffset, from + max));
  }

  /**
   * The newest messages, newest first.
   * @param since the `next` of an earlier call, to get only what was stored after it
   * @returns `skipped`: how many more messages were stored after `since`
   */
  async newest(
    topic: string,
    max: number,
    since: TailPosition = {},
  ): Promise<PartialList<Delivery> & { next: TailPosition; skipped: number }> {
    const next = { ...since };
    let stored = 0;
    const found = await this.eachQueue(topic, max, newestFirst, async (queue) => {
      const { minOffset, maxOffset } = await this.messages.range(queue);
      const from = Math.min(maxOffset, Math.max(minOffset, since[keyOf(queue)] ?? 0));
      const messages = await this.read(queue, Math.max(from, maxOffset - max), maxOffset);
      if (keyOf(queue) in since) stored += maxOffset - from;
      next[keyOf(queue)] = maxOffset;
      return messages;
    });
    return { ...found, next, skipped: Math.max(0, stored - found.items.length) };
  }

  /** One bounded step of a search that examines every message of a period, queue by queue and oldest first. */
  async scan(topic: string, filter: ScanFilter, options: ScanOptions): Promise<ScanStep & PartialList<Delivery>> {
    const [sources, queues, hidden] = await this.readableQueues(topic);
    const reachable = queues.filter(({ brokerName }) => !sources.unreachable.includes(brokerName));
    const unreachable = incompleteOf(sources, hidden);
    return { ...(await scanQueues(this.messages, reachable, filter, options)), unreachable };
  }

  /** @returns last, the replica groups whose permission hides messages */
  private async readableQueues(topic: string): Promise<[Sources, MessageQueue[], string[]]> {
    const [sources, queues] = await Promise.all([this.reach.sources(topic), this.messages.queues(topic)]);
    if (queues.length === 0) {
      throw new ClientError('REQUEST_FAILED', `the topic ${topic} has no readable queue`, {
        hint: 'check its permission, and that of its brokers',
      });
    }
    return [
      sources,
      queues,
      await this.messages.unreadableGroups(topic, (name) => !sources.unreachable.includes(name)),
    ];
  }

  private async indexed(topic: string, query: (search: KeySearch) => Promise<Delivery[]>): Found {
    const sources = await this.reach.sources(topic);
    return { items: await query({ except: sources.unreachable, withHeld: true }), unreachable: incompleteOf(sources) };
  }

  /** Keeps only the first `max` messages while reading, so that memory does not grow with the number of queues. */
  private async eachQueue(
    topic: string,
    max: number,
    order: (a: Delivery, b: Delivery) => number,
    read: (queue: MessageQueue) => Promise<Delivery[]>,
  ): Found {
    const [sources, queues, hidden] = await this.readableQueues(topic);
    let items: Delivery[] = [];
    const { unreachable } = await collect(sources, ({ brokerName }) =>
      mapLimited(
        queues.filter((queue) => queue.brokerName === brokerName),
        async (queue) => {
          const found = await read(queue);
          items = [...items, ...found].sort(order).slice(0, max);
        },
      ),
    );
    return { items, unreachable: incompleteOf(sources, [...unreachable, ...hidden]) };
  }

  private read(queue: MessageQueue, from: number, to: number): Promise<Delivery[]> {
    return Array.fromAsync(this.messages.read(queue, from, to));
  }
}
