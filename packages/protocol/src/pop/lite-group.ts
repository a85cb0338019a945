/** The attributes of a consumer group that is bound to a parent topic (news-5.5.md 2.4). */
export interface LiteGroup {
  readonly parent: string;
  /** A lite topic has one subscriber in the group: the latest. */
  readonly isExclusive: boolean;
  /** The group gets every lite topic of the parent, without subscribing. */
  readonly isWildcard: boolean;
  /** Lite topics per consumer; at most 2^31 - 1. */
  readonly quota: number;
  /** A takeover, or unsubscribing, moves the group back to the first message. */
  readonly rewindsOnTakeover: boolean;
  readonly rewindsOnUnsubscribe: boolean;
}

const DEFAULT_QUOTA = 2000;
const UNLIMITED = 2 ** 31 - 1;

/**
 * Reads a group's attributes; undefined for an ordinary group. Unlike in RocketMQ, `lite.sub.wildcard=false` means
 * false.
 */
export function liteGroupOf(attributes: Readonly<Record<string, string>> | undefined): LiteGroup | undefined {
  const parent = attributes?.['lite.bind.topic'];
  if (attributes === undefined || !parent) return undefined;
  const quota = Number(attributes['lite.sub.client.quota'] ?? DEFAULT_QUOTA);
  const isWildcard = (attributes['lite.sub.wildcard'] ?? 'false') !== 'false';
  return {
    parent,
    isWildcard,
    isExclusive: !isWildcard && attributes['lite.sub.model'] === 'Exclusive',
    quota: quota >= 0 ? Math.min(quota, UNLIMITED) : UNLIMITED,
    rewindsOnTakeover: attributes['lite.sub.reset.offset.exclusive'] === 'true',
    rewindsOnUnsubscribe: attributes['lite.sub.reset.offset.unsubscribe'] === 'true',
  };
}
