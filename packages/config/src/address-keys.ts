import { isHostName, splitAddresses } from '@batonmq/host/internals';
import { isAddress } from './address-list';
import type { KeySpec } from './key-spec';

const IPV4 = /^((25[0-5]|2[0-4]\d|1?\d?\d)(\.(?!$)|$)){4}$/;
const IPV6 = /^[\da-f]*:[\da-f]*:[\da-f:.]*(%[\w.-]+)?$/i;
/** Compose service names may contain underscores. */
const NAME = /^[\w.-]+$/;
const WILDCARD = /^(0\.0\.0\.0|\[?::\]?)$/;

/** Whether a bind address stands for all interfaces. */
export const isWildcard = (host: string): boolean => WILDCARD.test(host);

const isHost = (text: string): boolean =>
  isHostName(text) ? NAME.test(text) : IPV4.test(text) || IPV6.test(text.replace(/^\[(.*)\]$/, '$1'));

function restricted<T>(spec: KeySpec<T>, expected: string, isValid: (text: string) => boolean): KeySpec<T> {
  return { ...spec, read: (text) => (isValid(text) ? spec.read(text) : { ok: false, expected }) };
}

const HOST = 'a host name or an IP address, without a port';

/** Restricts a text key to a host name, an IP address or the empty value. */
export const asHost = <T>(spec: KeySpec<T>): KeySpec<T> => restricted(spec, HOST, (text) => !text || isHost(text));

/** Restricts a text key to a host name or an IP address, and warns about addresses that peers cannot connect to. */
export function asAdvertisedHost(spec: KeySpec<string>): KeySpec<string> {
  const { read } = restricted(spec, HOST, isHost);
  const warning = 'other machines cannot connect to a wildcard address; the key for listening is bindAddress';
  return { ...spec, read: (value) => (WILDCARD.test(value) ? { ok: true, value, warning } : read(value)) };
}

/** Restricts a text key to `host:port` or the empty value. */
export const asAddress = <T>(spec: KeySpec<T>): KeySpec<T> =>
  restricted(spec, 'host:port', (text) => !text || isAddress(text));

/** Restricts a text key to `host:port;host:port` or the empty value. */
export const asAddressList = <T>(spec: KeySpec<T>): KeySpec<T> =>
  restricted(spec, 'host:port;host:port', (text) => splitAddresses(text).every(isAddress));
