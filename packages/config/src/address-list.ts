import { parseAddress } from '@batonmq/host';
import { splitAddresses } from '@batonmq/host/internals';

/** Returns true for `host:port` with a non-zero port. Rejects URLs and lists. */
export function isAddress(text: string): boolean {
  const parsed = parseAddress(text);
  return parsed !== undefined && parsed.port !== 0 && !/[\s,;/]/.test(parsed.host);
}

/** The first entry of a `;` separated list that is not an address. */
export function badAddress(list: string): string | undefined {
  return splitAddresses(list).find((item) => !isAddress(item));
}
