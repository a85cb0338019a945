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

/** Whether this value of a key turns on access control, TLS or verification. */
export const turnsOnSecurity = (key: string, value: string | undefined): boolean =>
  value !== undefined && PROTECTING_VALUES.get(key) === value.trim().toLowerCase();
