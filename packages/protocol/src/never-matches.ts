import { LMQ_PREFIX, RETRY_PREFIX } from '@batonmq/message';

/** The longest name, that of a retry or dead-letter topic. */
const MAX_NAME_LENGTH = 255;
const NOT_IN_NAMES = /[^%|\w-]/u;
/** Cluster names and LMQs are free text, but a second resource in one is a list with a wrong separator. */
const SECOND_RESOURCE = /([^%|\w.-]) ?(?:cluster|namespace|topic|group)[:：]/iu;

/** The names of a broker's topics or groups. */
export type ExistingNames = (type: 'topic' | 'group') => Iterable<string>;

/**
 * Explains why no request can ever match a policy entry. A Deny of this kind would deny nothing.
 * @param namesOf the existing names. A store from an early RocketMQ may have some that cannot be created any more
 * @returns undefined if one can, or if the resource is malformed
 * @example whyNeverMatches({ resource: 'Topic:a;Topic:b', decision: 'Deny' });
 */
export function whyNeverMatches(
  entry: { readonly resource: string; readonly decision?: string | undefined },
  namesOf: ExistingNames = () => [],
): string | undefined {
  const [, word = '', name = '', wildcard] = /^(\w+):(.*?)(\*)?$/s.exec(entry.resource.trim()) ?? [];
  const type = word.toLowerCase();
  const shown = JSON.stringify(entry.resource.slice(0, MAX_NAME_LENGTH));

  const isFreeText = !['topic', 'group'].includes(type) || name.startsWith(LMQ_PREFIX);
  const character = isFreeText ? SECOND_RESOURCE.exec(name)?.[1] : NOT_IN_NAMES.exec(name)?.[0];
  if (character !== undefined) {
    const existing = isFreeText ? [] : [...namesOf(type as 'topic' | 'group')];
    if (existing.some((one) => (wildcard ? one.startsWith(name) : one === name))) return undefined;
    return `${shown} can never match, because no ${type} has ${JSON.stringify(character)} in its name; separate resources with an ASCII comma`;
  }
  if (!isFreeText && name.length > MAX_NAME_LENGTH) {
    return `${shown} can never match, because it is longer than any name`;
  }

  // An Allow of these kinds is harmless, and common in scripts for RocketMQ.
  if (entry.decision?.toLowerCase() !== 'deny') return undefined;
  if (type === 'namespace') return `${shown} can never match, because requests name only clusters, topics and groups`;
  if (type !== 'topic' || !name.startsWith(RETRY_PREFIX)) return undefined;
  return `${shown} can never match, because a retry topic counts as its group; name the Group`;
}
