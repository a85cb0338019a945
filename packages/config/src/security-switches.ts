import { isWildcard } from './address-keys';

/**
 * Includes the names of other releases and common variants. `enableACL` is the proxy's switch in early 5.x releases.
 */
const SWITCH =
  /(acl|authentication|authorization)Enabled?|enable(acl|authentication|authorization)|tls\.(server\.mode|enable)/;
const TURNED_ON = new RegExp(`(${SWITCH.source})\\W+(?:true|enforcing)\\b`, 'i');

/**
 * Finds an attempt to turn on access control or TLS in text that is not a valid setting.
 * @returns the name of the switch as written, or undefined
 * @example findSecuritySwitch('export aclEnable=true'); // 'aclEnable'
 */
export const findSecuritySwitch = (text: string): string | undefined => TURNED_ON.exec(text)?.[1];

const AT_END = new RegExp(`(?:${SWITCH.source})$`, 'i');

/** The name of a switch with which `text` ends, as written. */
export const switchAtEnd = (text: string): string | undefined => AT_END.exec(text)?.[0];

/** The value with which each switch protects, in lower case. */
const PROTECTING_VALUES: ReadonlyMap<string, string> = new Map([
  ['aclEnable', 'true'],
  ['authenticationEnabled', 'true'],
  ['authorizationEnabled', 'true'],
  ['useTLS', 'true'],
  ['tls.enable', 'true'],
  ['tls.server.mode', 'enforcing'],
  ['tls.server.need.client.auth', 'require'],
  ['tls.server.authClient', 'true'],
  ['tls.client.authServer', 'true'],
  ['tls.client.checkHostName', 'true'],
  ['tls.test.mode.enable', 'false'],
  ['tlsTestModeEnable', 'false'],
]);

/** The keys that narrow whom a server trusts or where it listens, unless they are empty or name all interfaces. */
const RESTRICTING_KEYS: ReadonlySet<string> = new Set([
  'tls.client.trustCertPath',
  'tls.server.trustCertPath',
  'bindAddress',
  'haBindAddress',
  'operatorHost',
  'metricsPromExporterHost',
]);

/** Whether this value of a key turns on access control, TLS or verification, or restricts the interfaces. */
export function turnsOnSecurity(key: string, value = ''): boolean {
  const text = value.trim();
  if (RESTRICTING_KEYS.has(key)) return text !== '' && !isWildcard(text);
  return PROTECTING_VALUES.get(key) === text.toLowerCase();
}
