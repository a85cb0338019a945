import { sameVersion, toVersion, type DataVersion } from '@batonmq/message';
import type { Requests } from '@batonmq/protocol';
import { ResponseCode, readJson, type Response, type RequestHeader } from '@batonmq/remoting';

/** A large table that Java slaves fetch in pages (broker.md 3.7). */
export interface PagedTable {
  readonly size: number;
  readonly dataVersion: DataVersion;
  keys(): Iterable<string>;
  page(keys: readonly string[]): Record<string, unknown>;
}

/** RocketMQ's splitMetadataSize: a few milliseconds to encode or apply. */
const PAGE_KEYS = 2000;

/**
 * Builds one page. Restarts at the first row if the data version changed since the previous page.
 * @returns undefined if the request is not paged
 */
export function pageResponse(
  table: PagedTable,
  { from, count, dataVersion }: RequestHeader<typeof Requests.GetAllSubscriptionGroupConfig>,
  more: { readonly header: Record<string, string>; readonly body?: Record<string, unknown> },
): Response | undefined {
  if (from === undefined && count === undefined) return undefined;
  const isSame = !!dataVersion && sameVersion(toVersion(readJson(Buffer.from(dataVersion))), table.dataVersion);
  const begin = isSame ? from || 0 : 0;
  const end = begin + Math.min(PAGE_KEYS, count || PAGE_KEYS);
  const keys: string[] = [];
  let at = 0;
  for (const key of table.keys()) {
    // Never leave exactly one row: Java slaves do not request it.
    if (at >= end && end !== table.size - 1) break;
    if (at >= begin) keys.push(key);
    at += 1;
  }
  const body = Buffer.from(JSON.stringify({ ...more.body, ...table.page(keys) }), 'utf8');
  return { code: ResponseCode.SUCCESS, header: more.header, body };
}
