import { parseIp } from '@batonmq/message';
import { AuthError } from './errors';

/** The segments of an IP address: 4 × 8 bits or 8 × 16 bits. */
export type AddressSegments = readonly number[];

/** An inclusive range per segment. Represents an address, a network or an ACL 1.0 pattern. */
export type AddressRange = readonly (readonly [from: number, to: number])[];

const OCTET = /^\d{1,3}$/;
const GROUP = /^[\da-f]{1,4}$/i;

/** Parses an IP address; undefined if invalid. An IPv4-mapped address (`::ffff:10.0.0.1`) is returned as IPv4. */
export function readAddress(text: string): AddressSegments | undefined {
  const bytes = parseIp(text);
  if (bytes === undefined) return undefined;
  return bytes.length === 4 ? [...bytes] : Array.from({ length: 8 }, (_, index) => bytes.readUInt16BE(2 * index));
}

/** Splits an ACL 1.0 IPv6 pattern into 8 groups, expanding `::`. */
function expandGroups(text: string): string[] | undefined {
  const [head = '', tail, ...more] = text.split('::');
  if (more.length > 0) return undefined;
  const before = head === '' ? [] : head.split(':');
  if (tail === undefined) return before.length === 8 ? before : undefined;
  const after = tail === '' ? [] : tail.split(':');
  const missing = 8 - before.length - after.length;
  return missing < 1 ? undefined : [...before, ...Array<string>(missing).fill('0'), ...after];
}

/** Parses an address or a CIDR network (`10.0.0.0/8`); undefined if invalid. */
export function readNetwork(text: string): AddressRange | undefined {
  const [address = '', prefix, ...more] = text.trim().split('/');
  const segments = readAddress(address);
  if (segments === undefined || more.length > 0) return undefined;
  const bits = segments.length === 4 ? 8 : 16;
  const length = prefix === undefined ? segments.length * bits : /^\d{1,3}$/.test(prefix) ? Number(prefix) : Infinity;
  if (length > segments.length * bits) return undefined;
  return segments.map((part, index) => {
    const free = Math.min(bits, Math.max(0, (index + 1) * bits - length));
    const from = (part >> free) << free;
    return [from, from + 2 ** free - 1] as const;
  });
}

export function isInside(address: AddressSegments, range: AddressRange): boolean {
  if (address.length !== range.length) return false;
  return range.every(([from, to], index) => {
    const part = address[index] as number;
    return part >= from && part <= to;
  });
}

/** The address in `ip:port`. */
export function addressOf(remote: string): AddressSegments | undefined {
  return readAddress(remote.slice(0, remote.lastIndexOf(':')));
}

/**
 * Parses the value of `haTrustedAddresses`, such as `10.0.0.1,10.1.0.0/16`. An empty list matches nothing.
 * @returns a predicate on `ip:port`
 * @throws AuthError BAD_SETTING
 */
export function trustedAddresses(text = ''): (remote: string) => boolean {
  const words = text.split(',').filter((word) => word.trim() !== '');
  const ranges = words.map((word) => {
    const range = readNetwork(word);
    if (range !== undefined) return range;
    throw new AuthError('BAD_SETTING', `haTrustedAddresses: "${word}" is not an address or a network (10.0.0.0/8)`);
  });
  return (remote) => {
    const address = addressOf(remote);
    return address !== undefined && ranges.some((range) => isInside(address, range));
  };
}

/**
 * Parses an ACL 1.0 whitelist: `*`, `10.0.0.*`, `10.0.1-3.*`, `10.0.0.{1,2}` or a comma-separated list.
 * @returns undefined if invalid
 * @source RemoteAddressStrategyFactory
 */
export function readWhitelist(text: string): AddressRange[] | undefined {
  const braces = /^(.*[.:])\{([^{}]*)\}$/.exec(text.trim());
  const items = braces ? (braces[2] as string).split(',').map((last) => `${braces[1]}${last.trim()}`) : text.split(',');
  const ranges = items.flatMap((item) => readPattern(item.trim()) ?? [undefined]);
  return ranges.every((range) => range !== undefined) ? ranges : undefined;
}

function readPattern(text: string): AddressRange[] | undefined {
  const all4: AddressRange = Array.from({ length: 4 }, () => [0, 255] as const);
  const all6: AddressRange = Array.from({ length: 8 }, () => [0, 0xffff] as const);
  if (text === '*') return [all4, all6];
  const isIpv6 = text.includes(':');
  const segments = isIpv6 ? expandGroups(text) : text.split('.');
  if (segments === undefined || (!isIpv6 && segments.length !== 4)) return undefined;
  const read = (part: string): number => {
    const number = isIpv6 ? (GROUP.test(part) ? parseInt(part, 16) : NaN) : OCTET.test(part) ? Number(part) : NaN;
    return number <= (isIpv6 ? 0xffff : 255) ? number : NaN;
  };
  const range = segments.map((part, index) => {
    if (part === '*') return (isIpv6 ? all6 : all4)[index] as readonly [number, number];
    const [from = '', to = from, ...more] = part.split('-');
    return more.length > 0 ? ([NaN, NaN] as const) : ([read(from), read(to)] as const);
  });
  return range.every(([from, to]) => from <= to) ? [range] : undefined;
}
