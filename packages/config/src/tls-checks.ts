import { ConfigError } from './config-error';
import { type NetworkConfig } from './schemas';

/** Naming an authority asks for verification. RocketMQ ignores it without `tls.client.authServer=true`. */
export const verifiesServers = (config: NetworkConfig): boolean =>
  config['tls.client.authServer'] ??
  (config['tls.client.trustCertPath'] !== undefined && config['tls.test.mode.enable'] !== true);

/**
 * Rejects verification settings that would have no effect: clients are not verified without a configured server
 * certificate, and servers are not verified in explicit test mode.
 * @throws ConfigError CONFIG_INVALID
 */
export function rejectIneffectiveVerification(config: NetworkConfig): void {
  const isExplicitTestMode = config['tls.test.mode.enable'] === true;
  const reject = (key: keyof NetworkConfig): never => {
    const where = isExplicitTestMode ? 'with tls.test.mode.enable=true' : 'without a certificate of this server';
    throw new ConfigError('CONFIG_INVALID', `${key}=${config[key]} would not verify any peer ${where}`, {
      key,
      hint: isExplicitTestMode ? 'remove one of the two' : 'set tls.server.certPath and tls.server.keyPath',
    });
  };
  if (config['tls.server.need.client.auth'] === 'require') reject('tls.server.need.client.auth');
  if (config['tls.server.authClient']) reject('tls.server.authClient');
  if (isExplicitTestMode && config['tls.client.authServer']) reject('tls.client.authServer');
}

/**
 * Rejects a check of the server's name without a check of its certificate, in which anyone could write that name.
 * @throws ConfigError CONFIG_INVALID
 */
export function rejectIneffectiveNameCheck(config: NetworkConfig): void {
  const key = 'tls.client.checkHostName';
  if (!config[key] || verifiesServers(config)) return;
  throw new ConfigError('CONFIG_INVALID', `${key} would have no effect alone`, {
    key,
    hint: 'also set tls.client.authServer=true',
  });
}

/** Warns about incomplete mutual TLS settings. They are not errors, because each is a step of a rolling migration. */
export function* clientAuthWarnings(config: NetworkConfig) {
  const { 'tls.server.need.client.auth': need, 'tls.server.authClient': checks, 'tls.server.mode': mode } = config;
  if (need === 'none' && checks) yield 'no client is asked for a certificate: set tls.server.need.client.auth=require';
  if (need !== 'require') return;
  if (!checks) yield 'clients are accepted with any certificate: set tls.server.authClient=true';
  if (mode !== 'enforcing') yield 'a client in plain text needs no certificate: set tls.server.mode=enforcing';
}

/**
 * Rejects a server certificate without a key and the reverse, either of which would turn TLS off.
 * @throws ConfigError CONFIG_INVALID
 */
export function rejectIncompleteKeyPair(config: NetworkConfig): void {
  const pair = ['tls.server.certPath', 'tls.server.keyPath'] as const;
  const key = pair.find((one) => config[one] !== undefined);
  const missing = pair.find((one) => config[one] === undefined);
  if (key !== undefined && missing !== undefined) {
    throw new ConfigError('CONFIG_INVALID', `${key} would have no effect alone`, { key, hint: `also set ${missing}` });
  }
}
