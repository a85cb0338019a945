import { LITE_PREFIX } from './names';

/** @source ProxyConfig.maxLiteTopicSize */
export const MAX_LITE_TOPIC_LENGTH = 64;

/**
 * Validates the name of a lite topic: 1 to 64 letters, digits, `_` and `-` (news-5.5.md 2.1).
 * @returns an error message, or undefined if valid
 */
export function liteTopicProblem(name: string): string | undefined {
  if (name.length > MAX_LITE_TOPIC_LENGTH) {
    return `the lite topic has ${name.length} characters, at most ${MAX_LITE_TOPIC_LENGTH} are allowed`;
  }
  return /^[\w-]+$/.test(name)
    ? undefined
    : `the lite topic ${JSON.stringify(name)} must consist of letters, digits, _ and -`;
}

/** The LMQ that holds a lite topic. With an empty `liteTopic`, the prefix of all of the parent's. */
export const liteQueueName = (parent: string, liteTopic: string): string => `${LITE_PREFIX}${parent}$${liteTopic}`;

/** The inverse of {@link liteQueueName}; undefined for any other name. */
export function parseLiteQueueName(name: string): { parent: string; liteTopic: string } | undefined {
  if (!name.startsWith(LITE_PREFIX)) return undefined;
  const at = name.indexOf('$', LITE_PREFIX.length);
  if (at <= LITE_PREFIX.length || at === name.length - 1 || name.includes('$', at + 1)) return undefined;
  return { parent: name.slice(LITE_PREFIX.length, at), liteTopic: name.slice(at + 1) };
}
