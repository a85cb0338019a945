import ipaddr from 'ipaddr.js';

/** A dual-stack socket reports the IPv4 address `10.0.0.1` as `::ffff:10.0.0.1`. A port may follow. */
export const withoutIpv4Mapping = (address: string): string => address.replace(/^::ffff:/, '');

/** @param host IPv6 may have brackets and a zone */
function ipOf(host: string): ipaddr.IPv4 | ipaddr.IPv6 | undefined {
  const bare = host.replace(/^\[|\]$/g, '').replace(/%.*/, '');
  return ipaddr.IPv4.isValidFourPartDecimal(bare) || ipaddr.IPv6.isValid(bare) ? ipaddr.process(bare) : undefined;
}

/** One spelling for each IP address; undefined for a name. */
export const canonicalIp = (host: string): string | undefined => ipOf(host)?.toString();

/** Whether only this machine can reach `host`, which is a name or an IP address. */
export const isLoopback = (host: string): boolean => host === 'localhost' || ipOf(host)?.range() === 'loopback';
