import { supportsCipherSuite, type TlsPolicy } from '@batonmq/host/internals';
import { ConfigError } from './config-error';
import { type NetworkConfig } from './schemas';

const VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const;
const KNOWN_VERSION = /^(TLSv1(\.[123])?|SSLv3|SSLv2Hello)$/;

const itemsOf = (list: string | undefined): string[] | undefined => list?.split(/[\s,:]+/).filter(Boolean);

/**
 * Translates `tls.protocols` and `tls.ciphers`. As in Java, a version is disabled if none of its suites is listed.
 * @returns undefined if neither key is set
 * @throws ConfigError CONFIG_BAD_VALUE for an unknown name, CONFIG_INVALID if no version remains
 */
export function tlsPolicyOf(config: NetworkConfig): TlsPolicy | undefined {
  const protocols = itemsOf(config['tls.protocols']);
  const ciphers = itemsOf(config['tls.ciphers'])?.map(openSslName);
  if (protocols === undefined && ciphers === undefined) return undefined;
  const unknown = protocols?.find((name) => !KNOWN_VERSION.test(name));
  if (unknown !== undefined) throw badItem('tls.protocols', VERSIONS.join(' or '), unknown);
  const withSuites = ciphers?.map((name) => (name.startsWith('TLS_') ? 'TLSv1.3' : 'TLSv1.2')) ?? VERSIONS;
  const [minVersion, maxVersion] = VERSIONS.filter(
    (one) => withSuites.includes(one) && (protocols?.includes(one) ?? true),
  );
  if (minVersion === undefined) {
    throw new ConfigError('CONFIG_INVALID', 'tls.protocols and tls.ciphers allow neither TLS 1.2 nor TLS 1.3', {
      key: 'tls.protocols',
      hint: 'set tls.protocols=TLSv1.2,TLSv1.3',
    });
  }
  return { minVersion, maxVersion: maxVersion ?? minVersion, ...(ciphers && { ciphers: ciphers.join(':') }) };
}

/** TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 becomes ECDHE-RSA-AES128-GCM-SHA256. TLS 1.3 names are the same in both. */
function openSslName(given: string): string {
  let name = given.toUpperCase();
  if (name.includes('_WITH_')) {
    name = name
      .replace(/^TLS_(RSA_)?|WITH_|CBC_|(?<=POLY1305)_SHA256/g, '')
      .replace('AES_', 'AES')
      .replaceAll('_', '-');
  }
  if (!supportsCipherSuite(name)) throw badItem('tls.ciphers', 'a cipher suite that Node.js supports', given);
  return name;
}

const badItem = (key: string, expected: string, found: string): ConfigError =>
  new ConfigError('CONFIG_BAD_VALUE', `${key}: expected ${expected}, found "${found}"`, {
    key,
    expected,
    found,
    hint: 'remove it from the list',
  });
