import { codeOf } from '@batonmq/host';
import { shellWord } from '@batonmq/host/internals';
import type { LiteGroup } from '@batonmq/protocol';
import { prevailing, type GroupSettings } from '../cluster/group-settings';
import type { MetadataCache } from '../cluster/metadata-cache';
import { StatusError } from '../errors';
import { ClientType } from '../proto/messaging.gen';

type Groups = Pick<MetadataCache, 'group' | 'currentGroup'>;

/** Each topic costs a lookup at each of its brokers, and a client chooses their number. */
const MAX_TOPICS = 32;

/** @param clientType from a client's settings */
export const isLiteClient = (clientType: unknown): boolean =>
  clientType === ClientType.LITE_PUSH_CONSUMER || clientType === ClientType.LITE_SIMPLE_CONSUMER;

/**
 * Returns the settings of a lite group that is bound to `topic` (news-5.5.md 4.2).
 * @throws StatusError ILLEGAL_CONSUMER_GROUP, ILLEGAL_TOPIC, TOPIC_NOT_FOUND; the error of the lookup
 */
export async function requireLiteGroup(
  groups: Groups,
  name: string,
  topic: string,
): Promise<GroupSettings & { lite: LiteGroup }> {
  const cached = await groups.group(name, topic);
  const settings = cached.lite?.parent === topic ? cached : await groups.currentGroup(name, topic);
  const { lite } = settings;
  if (lite?.parent === topic) return { ...settings, lite };
  if (lite !== undefined) {
    throw new StatusError('ILLEGAL_TOPIC', `the group ${name} is bound to ${lite.parent}, not to ${topic}`);
  }
  throw new StatusError('ILLEGAL_CONSUMER_GROUP', `${name} is not a lite group`, {
    hint: `mqadmin updateSubGroup -n <name servers> -c <cluster> -g ${shellWord(name)} --attributes +lite.bind.topic=${shellWord(topic)}`,
  });
}

/**
 * Returns the settings of a consumer's group, which must be a lite group exactly for a lite consumer.
 * @throws as above
 */
export async function groupOfConsumer(
  groups: Groups,
  name: string,
  clientType: unknown,
  topics: readonly string[],
): Promise<GroupSettings> {
  if (isLiteClient(clientType)) return requireLiteGroup(groups, name, topics[0] ?? '');
  const lookUp = async (topic?: string): Promise<GroupSettings> => {
    const cached = await groups.group(name, topic);
    return cached.lite === undefined ? cached : groups.currentGroup(name, topic);
  };
  const lookups = await Promise.allSettled(topics.slice(0, MAX_TOPICS).map(lookUp));
  const found = lookups.filter((one) => one.status === 'fulfilled').map(({ value }) => value);
  const failure = lookups
    .filter((one) => one.status === 'rejected')
    .find(({ reason }) => codeOf(reason) !== 'TOPIC_NOT_FOUND');
  // The broker that failed may be the one where the group is ordered, and clients decide that only at their start.
  if (failure !== undefined && !found.some(({ isOrdered }) => isOrdered)) throw failure.reason;
  // A topic has no route while all its brokers are down. With the defaults, an ordered group would lose its order.
  const settings = found.length > 0 ? prevailing(found) : await lookUp();
  if (settings.lite === undefined) return settings;
  throw new StatusError('ILLEGAL_CONSUMER_GROUP', `${name} is a lite group`, {
    hint: 'use a lite consumer, or another group',
  });
}

/** Whether the error says that the consumer does not fit its group, which a reconnect cannot change. */
export const isMismatch = (error: unknown): boolean =>
  ['ILLEGAL_CONSUMER_GROUP', 'ILLEGAL_TOPIC', 'TOPIC_NOT_FOUND'].includes(codeOf(error) ?? '');
