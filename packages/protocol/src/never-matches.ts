import { LMQ_PREFIX, RETRY_PREFIX } from '@batonmq/message';
import { standardRequests } from './catalog';
import { Action } from './permissions';

/** The longest name, that of a retry or dead-letter topic. */
const MAX_NAME_LENGTH = 255;
const NOT_IN_NAMES = /[^%|\w-]/u;
/** Cluster names and LMQs are free text, but a second resource in one is a list with a wrong separator. */
const SECOND_RESOURCE = /([^%|\w.-]) ?(?:cluster|namespace|topic|group)[:：]/iu;

const LIST_SEPARATOR = /[,;，；、]/u;

type NamedType = 'cluster' | 'topic' | 'group';

/** The names of a broker's cluster, topics or groups. */
export type ExistingNames = (type: NamedType) => Iterable<string>;

/** The actions that any request needs on a type of resource, as {@link Action} bits. */
function actionsNeededOn(type: string): number {
  const all = [...standardRequests.values()].flatMap(({ permissions }) =>
    typeof permissions === 'string' ? [] : permissions,
  );
  // A retry topic counts as its group.
  const needed = all.filter(({ on }) => on.toLowerCase() === type || (type === 'group' && on === 'Topic'));
  return needed.reduce((bits, { oneOf }) => bits | oneOf, 0);
}

const namesOfActions = (bits: number): string[] =>
  Object.entries(Action).flatMap(([name, bit]) => ((bits & bit) === 0 ? [] : name));

/** `All` and `Any` stand for every action. */
function bitsOf(actions: number | readonly string[]): number {
  if (typeof actions === 'number') return actions;
  const bitOf = (word: string): number =>
    Object.entries(Action).find(([name]) => name.toLowerCase() === word.trim().toLowerCase())?.[1] ?? ~0;
  return actions.reduce((bits, word) => bits | bitOf(word), 0);
}

/**
 * Explains why no request can ever match a policy entry. A Deny of this kind would deny nothing.
 * @param namesOf the existing names. A store from an early RocketMQ may have some that cannot be created any more
 * @returns undefined if one can, or if the resource is malformed
 * @example whyNeverMatches({ resource: 'Topic:a;Topic:b', decision: 'Deny' });
 */
export function whyNeverMatches(
  entry: {
    readonly resource: string;
    readonly decision?: string | undefined;
    readonly actions?: number | readonly string[] | undefined;
  },
  namesOf: ExistingNames = () => [],
): string | undefined {
  const [, word = '', name = '', wildcard] = /^(\w+):(.*?)(\*)?$/s.exec(entry.resource.trim()) ?? [];
  const type = word.toLowerCase();
  const shown = JSON.stringify(entry.resource.slice(0, MAX_NAME_LENGTH));

  const isFreeText = !['topic', 'group'].includes(type) || name.startsWith(LMQ_PREFIX);
  const separator = type === 'cluster' ? LIST_SEPARATOR.exec(name)?.[0] : undefined;
  const character = isFreeText ? (SECOND_RESOURCE.exec(name)?.[1] ?? separator) : NOT_IN_NAMES.exec(name)?.[0];
  if (character !== undefined) {
    const existing = isFreeText && type !== 'cluster' ? [] : [...namesOf(type as NamedType)];
    if (existing.some((one) => (wildcard ? one.startsWith(name) : one === name))) return undefined;
    return `${shown} can never match, because no ${type} has ${JSON.stringify(character)} in its name; name each resource with its type, and in mqadmin separate them with an ASCII comma`;
  }
  if (!isFreeText && name.length > MAX_NAME_LENGTH) {
    return `${shown} can never match, because it is longer than any name`;
  }

  // An Allow of these kinds is harmless, and common in scripts for RocketMQ.
  if (entry.decision?.toLowerCase() !== 'deny') return undefined;
  if (type === 'namespace') return `${shown} can never match, because requests name only clusters, topics and groups`;
  const needed = actionsNeededOn(type);
  if (needed !== 0 && (bitsOf(entry.actions ?? needed) & needed) === 0) {
    return `${shown} can never match with these actions, because requests need only ${namesOfActions(needed).join(', ')} on a ${type}; name topics or groups`;
  }
  if (type !== 'topic' || !name.startsWith(RETRY_PREFIX)) return undefined;
  return `${shown} can never match, because a retry topic counts as its group; name the Group`;
}
