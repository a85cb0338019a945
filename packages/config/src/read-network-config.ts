import { type Host } from '@batonmq/host';
import { ConfigError } from './config-error';
import { loadConfigLines } from './load-config-file';
import type { LostKey } from './lost-keys';
import { type Defaults } from './machine-defaults';
import { readConfig } from './read-config';
import { networkConfig, type NetworkConfig } from './schemas';

/**
 * Keys that RocketMQ ignores in `tls.config.file` (remoting.md 7), each with its secure value. BatonMQ applies them
 * unless the main file sets them; overriding the secure value is an error.
 */
const SWITCHES = [
  ['tls.server.mode', 'enforcing'],
  ['tls.enable', true],
] as const;

/**
 * Parses the {@link networkConfig} keys, merged with those in `tls.config.file`.
 * @throws ConfigError CONFIG_INVALID for conflicting or misspelt TLS keys; CONFIG_BAD_VALUE, CONFIG_NOT_FOUND,
 * CONFIG_UNREADABLE
 */
export function readNetworkConfig(
  host: Pick<Host, 'files'>,
  properties: ReadonlyMap<string, string>,
  source: string,
  machine?: Defaults,
): NetworkConfig {
  return loadNetworkConfig(host, properties, source, machine).values;
}

/** Like {@link readNetworkConfig}, with the settings in `tls.config.file` that do not take effect. */
export function loadNetworkConfig(
  host: Pick<Host, 'files'>,
  properties: ReadonlyMap<string, string>,
  source: string,
  machine?: Defaults,
): { values: NetworkConfig; lost: readonly LostKey[] } {
  const own = new Map([...properties].filter(([key]) => key in networkConfig.keys));
  const isEnabled = readConfig(networkConfig, own, source, machine).values['tls.enable'];
  // useTLS is the client-side equivalent; in RocketMQ it defaults to tls.enable.
  const useTls = properties.get('useTLS');
  if (useTls !== undefined) own.set('tls.enable', useTls);
  const { values: main } = readConfig(networkConfig, own, source, machine);

  if (isEnabled && !main['tls.enable']) {
    throw new ConfigError('CONFIG_INVALID', `useTLS=false in ${source} conflicts with tls.enable=true`, {
      key: 'tls.enable',
      hint: 'remove one of the two',
    });
  }

  const path = main['tls.config.file'];
  if (host.files.stat(path) === undefined) {
    if (path === '' || path === networkConfig.keys['tls.config.file'].fallback) {
      return { values: withClientDefault(main, own), lost: [] };
    }
    throw new ConfigError('CONFIG_NOT_FOUND', `tls.config.file: there is no file ${path}`, {
      key: 'tls.config.file',
      found: path,
    });
  }

  const { map, lost } = loadConfigLines(host.files, path, [networkConfig]);
  const both = new Map([...own, ...map, ['tls.config.file', path]]);
  const { values, misspelt } = readConfig(networkConfig, both, path, machine);
  if (misspelt !== undefined) throw misspelt;

  const named = SWITCHES.filter(([key]) => own.has(key));
  for (const [key, secureValue] of named) {
    if (values[key] !== secureValue || main[key] === secureValue) continue;
    throw new ConfigError('CONFIG_INVALID', `${key} is ${secureValue} in ${path}, but ${main[key]} in ${source}`, {
      key,
      hint: `set it in only one of the files${key === 'tls.enable' ? '; useTLS is the same key' : ''}`,
    });
  }

  const merged = { ...values, ...Object.fromEntries(named.map(([key]) => [key, main[key]])) };
  return { values: withClientDefault(merged, both), lost };
}

/** A process that accepts only TLS also connects with it, unless `tls.enable` is set. @source NettyClientConfig */
const withClientDefault = (values: NetworkConfig, given: ReadonlyMap<string, string>): NetworkConfig =>
  given.has('tls.enable') ? values : { ...values, 'tls.enable': values['tls.server.mode'] === 'enforcing' };
