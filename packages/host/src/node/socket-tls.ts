import type { HostTls, HostTlsServer, TlsServerOptions } from '../host';

/** Most HTTP/2 clients use TLS by default, so an unconfigured host accepts both TLS and plaintext. */
const DEFAULT_TLS: HostTlsServer = { mode: 'permissive', certificate: 'self-signed' };

/**
 * Combines the host's TLS mode and client verification with a listener's own certificate. The combined
 * object is cached until either input changes.
 */
export function socketTls(host: HostTls | undefined, own?: () => TlsServerOptions): Pick<HostTls, 'server'> {
  let last: { rules: HostTlsServer; shown: TlsServerOptions; both: HostTlsServer } | undefined;
  return {
    server() {
      const rules = host?.server() ?? DEFAULT_TLS;
      const shown = own?.();
      if (shown === undefined) {
        return rules.certificate === undefined ? { ...rules, certificate: 'self-signed' } : rules;
      }
      if (last?.rules !== rules || last.shown !== shown) {
        const checks = typeof rules.certificate === 'object' ? rules.certificate : {};
        last = {
          rules,
          shown,
          both: {
            ...rules,
            certificate: { ...checks, cert: shown.cert, key: shown.key, passphrase: shown.passphrase ?? '' },
          },
        };
      }
      return last.both;
    },
  };
}
