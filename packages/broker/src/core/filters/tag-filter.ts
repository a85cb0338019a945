import { type MessageFilter } from '@batonmq/broker-store';
import { javaHash } from '@batonmq/message';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';

const MAX_TAGS = 10_000;

/**
 * Messages by the hash of their tag; false positives are dropped by the client.
 * @param expression `*`, empty or absent: everything; else tags joined with `||`
 * @returns undefined when everything matches
 * @throws RequestRejected SUBSCRIPTION_PARSE_FAILED for too many tags
 * @source FilterAPI.buildSubscriptionData
 */
export function tagFilter(expression: string | undefined): MessageFilter | undefined {
  const text = expression?.trim() ?? '';
  if (text === '' || text === '*') return undefined;
  const parts = text.split('||', MAX_TAGS + 1);
  if (parts.length > MAX_TAGS) {
    throw new RequestRejected(ResponseCode.SUBSCRIPTION_PARSE_FAILED, `an expression has at most ${MAX_TAGS} tags`);
  }
  const tags = parts.map((tag) => tag.trim()).filter((tag) => tag !== '');
  if (tags.length === 0) return undefined;
  // Not a Set: V8 hashes integers without a seed, so a client could choose tags that all fall into one bucket.
  const codes = Int32Array.from(tags, (tag) => javaHash(tag)).sort();
  return { matchesTags: (tagsCode) => includes(codes, tagsCode) };
}

function includes(sorted: Int32Array, code: number): boolean {
  let low = 0;
  let high = sorted.length - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as number) < code) low = middle + 1;
    else high = middle;
  }
  return sorted[low] === code;
}
