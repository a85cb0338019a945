import { liteQueueName } from '@batonmq/message';
import { liteGroupOf, type LiteGroup } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../../core/core';

/** A lite group with its name. */
export interface BoundGroup extends LiteGroup {
  readonly name: string;
}

/** The readable messages of a lite topic: from `first` up to, not including, `end`. */
export interface Bounds {
  readonly queue: string;
  readonly first: number;
  readonly end: number;
}

const MAX_EXPIRATION_MINUTES = 43_200;

export const invalid = (remark: string): RequestRejected => new RequestRejected(ResponseCode.INVALID_PARAMETER, remark);

/** Looks up parent topics, their lite topics and their groups. Keeps nothing per lite topic. */
export class Catalog {
  /** Every topic that has had the type LITE since the start. */
  private readonly candidates = new Set<string>();

  constructor(private readonly core: Pick<BrokerCore, 'store' | 'queues' | 'topics' | 'groups'>) {
    const { topics, groups } = core;
    topics.attributes.allow('message.type', 'LITE');
    topics.attributes.define('lite.topic.expiration', { min: -1, max: MAX_EXPIRATION_MINUTES });
    groups.attributes.allow('lite.bind.topic', /^[%|\w-]{1,127}$/);
    groups.attributes.allow('lite.sub.model', ['Shared', 'Exclusive']);
    for (const flag of ['wildcard', 'reset.offset.exclusive', 'reset.offset.unsubscribe']) {
      groups.attributes.allow(`lite.sub.${flag}`, ['true', 'false']);
    }
    groups.attributes.allow('lite.sub.client.quota', { min: -1, max: 2 ** 31 - 1 });
    topics.onChanged((changed) => this.remember(changed.map(({ topicName }) => topicName)));
    topics.onDeleted((topic) => this.candidates.delete(topic));
  }

  /** Call once the topics are loaded. */
  start(): void {
    this.remember(this.core.topics.keys());
  }

  isParent(topic: string): boolean {
    return this.core.topics.get(topic)?.attributes['message.type'] === 'LITE';
  }

  parents(): string[] {
    return [...this.candidates].filter((topic) => this.isParent(topic));
  }

  /** Not positive if the lite topics of this parent never expire. */
  expirationMinutes(parent: string): number {
    const minutes = this.core.topics.get(parent)?.attributes['lite.topic.expiration'];
    return this.isParent(parent) ? Number(minutes ?? -1) : -1;
  }

  /** The number of lite topics of one parent, or of all. */
  count(parent?: string): number {
    const parents = parent === undefined ? this.parents() : [parent];
    return parents.reduce((sum, one) => sum + this.core.store.lmqs.count(liteQueueName(one, '')), 0);
  }

  group(name: string): BoundGroup | undefined {
    const group = liteGroupOf(this.core.groups.get(name)?.attributes);
    return group && { name, ...group };
  }

  /** Scans all groups of the broker. */
  groups(parent?: string): BoundGroup[] {
    const all = [...this.core.groups.keys()].flatMap((name) => this.group(name) ?? []);
    return all.filter((group) => parent === undefined || group.parent === parent);
  }

  /** Excludes messages from before the parent was last deleted, which are removed in the background. */
  bounds(parent: string, liteTopic: string): Bounds {
    const { store, queues, topics } = this.core;
    const queue = liteQueueName(parent, liteTopic);
    const end = store.maxOffsetInQueue(queue, 0);
    const first = end === 0 ? 0 : queues.queueOffsetAt(queue, 0, topics.deletedAt(parent) ?? 0);
    return { queue, first, end };
  }

  /** @throws RequestRejected TOPIC_NOT_EXIST, INVALID_PARAMETER */
  requireParent(topic: string): void {
    if (this.core.topics.get(topic) === undefined) {
      throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `topic[${topic}] not exist, apply first please!`);
    }
    if (!this.isParent(topic)) throw invalid(`the topic ${topic} has no lite topics; create it with message.type=LITE`);
  }

  /** @throws RequestRejected SUBSCRIPTION_GROUP_NOT_EXIST, INVALID_PARAMETER */
  requireGroup(name: string, parent?: string): BoundGroup {
    if (this.core.groups.get(name) === undefined) {
      throw new RequestRejected(
        ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
        `subscription group [${name}] does not exist`,
      );
    }
    const group = this.group(name);
    if (group === undefined) throw invalid(`the group ${name} is not a lite group; set its attribute lite.bind.topic`);
    if (parent !== undefined && group.parent !== parent) {
      throw invalid(`the group ${name} is bound to the topic ${group.parent}, not to ${parent}`);
    }
    return group;
  }

  private remember(topics: Iterable<string>): void {
    for (const topic of topics) if (this.isParent(topic)) this.candidates.add(topic);
  }
}
