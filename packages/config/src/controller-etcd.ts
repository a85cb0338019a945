import { splitAddresses } from '@batonmq/host/internals';
import { isAddress } from './address-list';
import { ConfigError } from './config-error';
import { etcdKeys } from './keys/etcd-keys';
import { type ControllerConfig } from './schemas';

/** How a controller reaches etcd. */
export interface EtcdSettings {
  /** `host:port` of each member. */
  readonly endpoints: readonly string[];
  /** Paths of PEM files; undefined for plaintext. */
  readonly tls: Readonly<Record<'trustCertPath' | 'certPath' | 'keyPath', string | undefined>> | undefined;
  readonly user: { readonly username: string; readonly password: string } | undefined;
  readonly requestTimeoutMs: number;
}

/** The keys that {@link controllerEtcd} reads. */
export type EtcdKeys = Pick<ControllerConfig, 'controllerConsensus' | keyof typeof etcdKeys>;

const FORM = 'https://host:port;https://host:port, or the same with http://';
const TLS_KEYS = ['controllerEtcdTrustCertPath', 'controllerEtcdCertPath', 'controllerEtcdKeyPath'] as const;
const PAIRS = [
  ['controllerEtcdCertPath', 'controllerEtcdKeyPath'],
  ['controllerEtcdUsername', 'controllerEtcdPassword'],
] as const;

/**
 * Validates the etcd keys together.
 * @returns undefined if the controller uses Raft
 * @throws ConfigError CONFIG_INVALID, also for a key that would have no effect
 */
export function controllerEtcd(config: EtcdKeys): EtcdSettings | undefined {
  if (config.controllerConsensus !== 'etcd') {
    for (const [key, { fallback }] of Object.entries(etcdKeys)) {
      if (config[key as keyof EtcdKeys] !== fallback) throw invalid(key, 'has no effect', 'controllerConsensus=etcd');
    }
    return undefined;
  }

  const { endpoints, isSecure } = parseEndpoints(config.controllerEtcdEndpoints ?? '');
  const unused = TLS_KEYS.find((key) => !isSecure && config[key] !== undefined);
  if (unused !== undefined) throw invalid(unused, 'has no effect', 'https:// in controllerEtcdEndpoints');
  for (const pair of PAIRS) {
    const [missing, ...others] = pair.filter((key) => config[key] === undefined);
    if (missing !== undefined && others.length === 0) throw invalid(missing, 'is missing', pair.join(' and '));
  }

  const { controllerEtcdRequestTimeoutMs: requestTimeoutMs } = config;
  // Otherwise one unresponsive member would cost the lease.
  const maxTimeoutMs = config.controllerEtcdLeaseSecs * 500;
  if (requestTimeoutMs > maxTimeoutMs) {
    const expected = `at most ${maxTimeoutMs}, half of controllerEtcdLeaseSecs`;
    throw invalid('controllerEtcdRequestTimeoutMs', `is ${requestTimeoutMs}`, expected);
  }

  const { controllerEtcdUsername: username, controllerEtcdPassword: password } = config;
  const [trustCertPath, certPath, keyPath] = TLS_KEYS.map((key) => config[key]);
  return {
    endpoints,
    tls: isSecure ? { trustCertPath, certPath, keyPath } : undefined,
    user: username === undefined || password === undefined ? undefined : { username, password },
    requestTimeoutMs,
  };
}

/** Also accepts commas, as etcd's own tools do. */
function parseEndpoints(text: string): { endpoints: string[]; isSecure: boolean } {
  const key = 'controllerEtcdEndpoints';
  const urls = splitAddresses(text.replaceAll(',', ';'));
  if (urls.length === 0) throw invalid(key, 'is missing', FORM);
  const isSecure = urls.some((url) => url.startsWith('https://'));
  const scheme = isSecure ? 'https://' : 'http://';
  const endpoints = urls.map((url) => {
    const address = url.slice(scheme.length);
    if (!url.startsWith(scheme) || !isAddress(address)) throw invalid(key, `has the entry "${url}"`, FORM);
    return address;
  });
  return { endpoints, isSecure };
}

function invalid(key: string, what: string, expected: string): ConfigError {
  return new ConfigError('CONFIG_INVALID', `${key} ${what}; expected ${expected}`, { key, expected });
}
