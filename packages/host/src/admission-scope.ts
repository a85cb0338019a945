import { parseAddress, splitAddresses } from './address';
import { canonicalIp, isLoopback, isPrivateIp } from './ip-address';

/** Who may connect to a server (docs/decisions/0046-admission-without-access-control.md). */
export type AdmissionScope =
  | { readonly kind: 'everyone' }
  | { readonly kind: 'machine' }
  /** `named` has the host names, addresses and networks of its configuration. */
  | { readonly kind: 'surroundings'; readonly named: readonly string[] };

/** What decides a server's scope. */
export interface AdmissionKeys {
  /** The keys that are set, unparsed: an absent key means something else than its default. */
  readonly map: ReadonlyMap<string, string>;
  /** With those of `tls.config.file`. */
  readonly tls?: {
    readonly 'tls.server.mode': string;
    readonly 'tls.server.need.client.auth': string;
    readonly 'tls.server.authClient': boolean;
  };
  /** Whether it is a broker or a proxy. The keys of the other servers do not tell whether their cluster is local. */
  readonly servesMessages: boolean;
}

/** The addresses under which a broker or a proxy tells clients to reach it, or listens for them. */
const ADVERTISED_KEYS = ['brokerIP1', 'remotingAccessAddr', 'bindAddress'];
const SERVER_KEYS = ['namesrvAddr', 'controllerAddr'];
const OTHER_SERVER_KEYS = ['haMasterAddress', 'jRaftInitConf'];
const HOST_KEYS = [...ADVERTISED_KEYS, 'brokerIP2', 'haTrustedAddresses', 'trustedProxies'];

/**
 * Whether the operator has opened the server, only its machine can reach it, or only users are served. A private
 * address opens nothing, because clouds translate a public address to it. Nor does a name, which may stand for one.
 */
function choosesClients(map: ReadonlyMap<string, string>): boolean {
  const isOn = (key: string): boolean => map.get(key)?.trim().toLowerCase() === 'true';
  const bound = map.get('bindAddress')?.trim() ?? '';
  const isOpened = canonicalIp(bound) !== undefined && !isPrivateIp(bound);
  return isOpened || isLoopback(bound) || isOn('authenticationEnabled') || isOn('aclEnable');
}

export function admissionScope({ map, tls, servesMessages }: AdmissionKeys): AdmissionScope {
  // With less than all three, a client can use plaintext, no certificate, or one that it has made itself.
  const needsCertificate =
    tls?.['tls.server.mode'] === 'enforcing' &&
    tls['tls.server.need.client.auth'] === 'require' &&
    tls['tls.server.authClient'];
  if (needsCertificate || choosesClients(map)) return { kind: 'everyone' };

  const itemsOf = (keys: readonly string[]): string[] =>
    keys.flatMap((key) => splitAddresses((map.get(key) ?? '').replaceAll(',', ';')));
  const hostsOf = (addresses: readonly string[]): string[] => addresses.flatMap((one) => parseAddress(one)?.host ?? []);
  const servers = hostsOf(itemsOf(SERVER_KEYS));
  if (servesMessages && itemsOf(ADVERTISED_KEYS).length === 0 && servers.every(isLoopback)) return { kind: 'machine' };

  const peers = itemsOf(['controllerDLegerPeers']).map((peer) => peer.slice(peer.indexOf('-') + 1));
  const members = itemsOf(['controllerEtcdEndpoints']).map((url) => url.replace(/^https?:\/\//, ''));
  const others = hostsOf([...itemsOf(OTHER_SERVER_KEYS), ...peers, ...members]);
  return { kind: 'surroundings', named: [...servers, ...others, ...itemsOf(HOST_KEYS)] };
}
