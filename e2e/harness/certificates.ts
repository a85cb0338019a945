import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TlsClientOptions } from '@batonmq/host';

/**
 * Writes `name.key` and `name.crt` into the directory: a key and its certificate, signed by `authority` there or by
 * itself.
 * @param altNames for example `IP:127.0.0.1`
 */
export function createCertificate(directory: string, name: string, authority?: string, altNames?: string): void {
  const file = (which: string): string => join(directory, which);
  const signed = authority === undefined ? [] : ['-CA', file(`${authority}.crt`), '-CAkey', file(`${authority}.key`)];
  const kind = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', '-subj', `/CN=${name}`];
  if (altNames !== undefined) kind.push('-addext', `subjectAltName=${altNames}`);
  execFileSync('openssl', [...kind, '-keyout', file(`${name}.key`), '-out', file(`${name}.crt`), ...signed], {
    stdio: 'ignore',
  });
}

/** Creates certificates and returns the keys that enforce mutual TLS, for BatonMQ and RocketMQ. */
export function strictTls(directory: string): Record<string, string> {
  createCertificate(directory, 'authority');
  createCertificate(directory, 'node', 'authority');
  const keys: Record<string, string> = {
    'tls.enable': 'true',
    'tls.test.mode.enable': 'false',
    'tls.server.mode': 'enforcing',
    'tls.server.need.client.auth': 'require',
    'tls.server.authClient': 'true',
    'tls.client.authServer': 'true',
  };
  for (const side of ['server', 'client']) {
    keys[`tls.${side}.certPath`] = join(directory, 'node.crt');
    keys[`tls.${side}.keyPath`] = join(directory, 'node.key');
    keys[`tls.${side}.trustCertPath`] = join(directory, 'authority.crt');
  }
  return keys;
}

/** Client options that present the named certificate and do not verify the server. */
export function clientTlsOptions(directory: string, name: string): TlsClientOptions {
  const read = (kind: string): string => readFileSync(join(directory, `${name}.${kind}`), 'latin1');
  return { cert: read('crt'), key: read('key'), rejectUnauthorized: false };
}
