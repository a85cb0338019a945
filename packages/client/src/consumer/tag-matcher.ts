import type { SubscriptionData } from '@batonmq/protocol';
import { propertyIn, type Buffered } from '../message/buffered';

/**
 * Brokers filter by the hash of a tag, so the client must compare the tag itself.
 * @returns undefined if the subscription is not a list of tags
 */
export function tagMatcher({
  expressionType,
  subString,
}: Pick<SubscriptionData, 'expressionType' | 'subString'>):
  | ((message: Pick<Buffered, 'properties'>) => boolean)
  | undefined {
  if (expressionType !== 'TAG' || ['', '*'].includes(subString.trim())) return undefined;
  const tags = new Set<string | undefined>(subString.split('||').map((tag) => tag.trim()));
  return (message) => tags.has(propertyIn(message, 'TAGS'));
}
