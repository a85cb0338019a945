/** A host name or IP address (IPv6 without brackets) and a TCP port. */
export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

/**
 * Splits `host:port` at the last colon (RocketMQ's rule, so bare and bracketed IPv6 work).
 * @returns undefined when there is no host, or no port in 0..65535
 */
export function parseAddress(text: string): HostAndPort | undefined {
  const trimmed = text.trim();
  const colon = trimmed.lastIndexOf(':');
  if (colon < 1) return undefined;
  const digits = trimmed.slice(colon + 1);
  const port = Number(digits);
  if (!/^\d{1,5}$/.test(digits) || port > 65535) return undefined;
  const host = trimmed.slice(0, colon).replace(/^\[(.*)\]$/, '$1');
  return { host, port };
}

/** Splits a `;`-separated address list, trimming whitespace and dropping empty items. */
export function splitAddresses(text: string): string[] {
  return text
    .split(';')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}

/** Whether `host` needs a DNS lookup, as opposed to being an IPv4 or IPv6 literal. */
export const isHostName = (host: string): boolean => !/^[\d.]+$|:/.test(host);

/**
 * Converts a configured bind address to the `host` option of Node.js. In Java, `0.0.0.0` accepts both IP families;
 * Node.js does that for an undefined host, and falls back to IPv4 on machines without IPv6.
 */
export const listenHost = (bindAddress: string): string | undefined =>
  bindAddress === '0.0.0.0' || bindAddress === '' ? undefined : bindAddress?.replace(/^\[(.*)\]$/, '$1');
