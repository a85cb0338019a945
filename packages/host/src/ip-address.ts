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

/** What the Internet does not route: private, shared, link-local, benchmarking and reserved networks. */
const NOT_PUBLIC = [
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  '169.254.0.0/16',
  '198.18.0.0/15',
  '240.0.0.0/4',
  'fc00::/7',
  'fe80::/10',
];

/** @param networks addresses, or networks such as `10.0.0.0/8`; other texts match nothing */
export function isInNetworks(host: string, networks: readonly string[]): boolean {
  const ip = ipOf(host);
  if (ip === undefined) return false;
  const allBits = ip.kind() === 'ipv4' ? 32 : 128;
  return networks.some((network) => {
    const [first = '', bits = String(allBits)] = network.trim().split('/');
    const base = ipOf(first);
    return base?.kind() === ip.kind() && /^\d+$/.test(bits) && Number(bits) <= allBits && ip.match(base, Number(bits));
  });
}

/** False for a name. */
export const isPrivateIp = (host: string): boolean => isInNetworks(host, NOT_PUBLIC);
