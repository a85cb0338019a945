import ipaddr from 'ipaddr.js';

/** Leaves room for a zone id. Clients can choose the text, and the library's patterns backtrack. */
const MAX_LENGTH = 128;

/**
 * Parses an IP address into 4 or 16 bytes. Brackets and a zone id are ignored. As in Java, an IPv4-mapped IPv6 address
 * (from a dual-stack socket) becomes IPv4.
 * @returns undefined for anything else, including host names and octal or shortened IPv4 notation
 */
export function parseIp(text: string): Buffer | undefined {
  if (text.length > MAX_LENGTH) return undefined;
  const isIpv6 = text.includes(':');
  const bare = isIpv6 ? text.replace(/^\[|\]$|%.*/gs, '') : text;
  const isValid = isIpv6 ? ipaddr.IPv6.isValid(bare) : ipaddr.IPv4.isValidFourPartDecimal(bare);
  return isValid ? Buffer.from(ipaddr.process(bare).toByteArray()) : undefined;
}

/** Formats 4 or 16 address bytes. IPv6 is printed as in Java: eight groups, without `::`. */
export function formatIp(bytes: Buffer, at: number, length: number): string {
  if (length === 4) return `${bytes[at]}.${bytes[at + 1]}.${bytes[at + 2]}.${bytes[at + 3]}`;
  const groups: string[] = [];
  for (let i = 0; i < 16; i += 2) groups.push(bytes.readUInt16BE(at + i).toString(16));
  return groups.join(':');
}
