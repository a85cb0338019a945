import { parseAddress } from '@batonmq/host';
import { splitAddresses } from '@batonmq/host/internals';
import { FULL_WIDTH_SEPARATOR } from './full-width';

/** Returns true for `host:port` with a non-zero port. Rejects URLs and lists. */
export function isAddress(text: string): boolean {
  const parsed = parseAddress(text);
  return parsed !== undefined && parsed.port !== 0 && !/[\s,;/]/.test(parsed.host) && !FULL_WIDTH_SEPARATOR.test(text);
}

/** The first entry of a `;` separated list that is not an address. */
export function badAddress(list: string): string | undefined {
  return splitAddresses(list).find((item) => !isAddress(item));
}
