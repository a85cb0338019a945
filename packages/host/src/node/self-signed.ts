import type { KeyObject } from 'node:crypto';
import type { TlsServerOptions } from '../host';
import { cryptoModule } from './lazy-modules';

export interface KeyPair {
  readonly privateKey: KeyObject;
  readonly publicKey: KeyObject;
}

/** Generates an ECDSA P-256 key pair. */
export const newKeyPair = (): KeyPair => cryptoModule().generateKeyPairSync('ec', { namedCurve: 'P-256' });

/** Whether the first certificate of a PEM chain matches the key. False if either cannot be parsed. */
export function isCertificateOf({
  cert,
  key,
  passphrase,
}: Pick<TlsServerOptions, 'cert' | 'key' | 'passphrase'>): boolean {
  try {
    const { X509Certificate, createPrivateKey } = cryptoModule();
    return new X509Certificate(cert).checkPrivateKey(createPrivateKey({ key, ...(passphrase && { passphrase }) }));
  } catch {
    return false;
  }
}

/** The earliest expiry of the certificates in PEM text, in epoch milliseconds; undefined if none can be parsed. */
export function certificateExpiryMs(pem: string): number | undefined {
  const times = pem.split(/(?=-----BEGIN )/).flatMap((block) => {
    try {
      return Date.parse(new (cryptoModule().X509Certificate)(block).validTo);
    } catch {
      return [];
    }
  });
  return times.length === 0 ? undefined : Math.min(...times);
}

/**
 * Generates a self-signed PEM certificate for `localhost`, valid for `days`. It protects against passive eavesdropping
 * but does not authenticate the server.
 * @param addresses IP addresses for which it is valid too
 * @source RFC 5280, 4.1
 */
export function selfSigned(
  { privateKey, publicKey } = newKeyPair(),
  days = 3650,
  addresses: readonly string[] = [],
): TlsServerOptions {
  // Loaded lazily: most processes never need the ASN.1 library.
  // oxlint-disable-next-line typescript/no-require-imports
  const { signCertificate } = require('./sign-certificate') as typeof import('./sign-certificate');
  return {
    cert: signCertificate(privateKey, publicKey, days, addresses),
    key: String(privateKey.export({ type: 'pkcs8', format: 'pem' })),
  };
}
