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
