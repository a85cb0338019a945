import type { Socket } from 'node:net';
import type * as tls from 'node:tls';
import { HostError, codeOf, errorFields, textOf } from '../errors';
import type { HostTlsServer, Logger, TlsPolicy, TlsServerOptions } from '../host';
import { PacedTlsInput, type TlsTurns } from './paced-tls-input';
import { selfSigned } from './self-signed';

/** Loaded lazily, so that programs without TLS start faster. */
export const tlsModule = (): typeof tls => process.getBuiltinModule('node:tls');

/** TLS handshake timeout. */
const HANDSHAKE_MS = 10_000;

/** Readable messages and fixes for OpenSSL errors caused by common configuration mistakes. */
const OPENSSL_ERRORS: Readonly<Record<string, readonly [text: string, hint: string]>> = {
  ERR_OSSL_BAD_DECRYPT: [
    'the password of the key is wrong or missing',
    'set tls.server.keyPassword, tls.client.keyPassword or tlsKeyPassword',
  ],
  ERR_OSSL_X509_KEY_VALUES_MISMATCH: [
    'the key belongs to another certificate',
    'compare: openssl pkey -pubout -in KEY; openssl x509 -pubkey -noout -in CERTIFICATE',
  ],
  ERR_OSSL_PEM_NO_START_LINE: ['the certificate is not PEM', 'convert it: openssl x509 -inform DER -in FILE'],
  ERR_OSSL_UNSUPPORTED: [
    'the key is not PEM',
    'convert it: openssl pkey -inform DER -in FILE, or openssl pkcs12 -nocerts -nodes -in FILE',
  ],
};

/** Wraps an error from loading `what`, and adds the fix if it is known. */
export function tlsError(what: string, cause: unknown): HostError {
  const [text, hint] = OPENSSL_ERRORS[codeOf(cause) ?? ''] ?? [textOf(cause)];
  return new HostError('NETWORK', `${what} for TLS cannot be used: ${text}`, { cause, hint });
}

/**
 * Node.js silently ignores CAs in other formats, and then rejects every peer.
 * @throws HostError NETWORK if `ca` is given and contains no PEM certificate
 */
export function checkAuthorities(ca: string | undefined): void {
  if (ca === undefined || /-----BEGIN [A-Z\d ]*CERTIFICATE-----/.test(ca)) return;
  throw new HostError('NETWORK', 'trustCertPath contains no PEM certificate', {
    hint: 'convert it: openssl x509 -inform DER -in FILE, or keytool -list -rfc -keystore FILE',
  });
}

type Certificate = NonNullable<HostTlsServer['certificate']>;

/** Performs TLS handshakes on accepted sockets. A new certificate applies only to new connections. */
export class TlsAcceptor {
  private server: tls.Server | undefined;
  private given: Certificate | undefined;
  private own: TlsServerOptions | undefined;
  /** Callbacks of pending handshakes, keyed by remote and local address. */
  private readonly waiting = new Map<string, (socket: Socket) => void>();

  constructor(
    private readonly log: Logger,
    private readonly policy?: TlsPolicy,
  ) {}

  take(socket: Socket, certificate: Certificate, deliver: (secure: Socket) => void, turns?: TlsTurns): void {
    const key = endsOf(socket);
    this.waiting.set(key, deliver);
    socket.once('close', () => this.waiting.delete(key));
    try {
      this.prepare(certificate);
    } catch (error) {
      this.given = certificate;
      this.log.error({ ...errorFields(error) }, 'the new certificate cannot be used; keeping the previous one');
    }
    if (this.server === undefined) socket.destroy();
    else this.server.emit('connection', turns === undefined ? socket : new PacedTlsInput(socket, turns));
  }

  /** @throws HostError NETWORK if the certificate or key is invalid, or they do not match */
  prepare(certificate: Certificate): void {
    if (this.given === certificate) return;
    let options = certificate;
    if (options === 'self-signed') {
      this.own ??= selfSigned();
      options = this.own;
    }
    this.server = makeTlsServer(options, this.log, (socket) => this.ready(socket), this.policy);
    this.given = certificate;
  }

  private ready(socket: tls.TLSSocket): void {
    const key = endsOf(socket);
    const deliver = this.waiting.get(key);
    this.waiting.delete(key);
    if (deliver === undefined) socket.destroy();
    else deliver(socket);
  }
}

const endsOf = (socket: Socket): string => `${socket.remoteAddress}:${socket.remotePort} ${socket.localAddress}`;

/**
 * Creates a TLS server that can either listen or receive sockets through `connection` events.
 * @throws HostError NETWORK if the certificate or key is invalid, or they do not match
 */
export function makeTlsServer(
  options: TlsServerOptions,
  log: Logger,
  accept: (socket: tls.TLSSocket) => void,
  policy?: TlsPolicy,
): tls.Server {
  const { cert, key, passphrase, ca, requireClientCertificate = false } = options;
  const { checkClientCertificate = requireClientCertificate } = options;
  const settings: tls.TlsOptions = {
    ...policy,
    cert,
    key,
    passphrase,
    ca,
    requestCert: requireClientCertificate || checkClientCertificate,
    rejectUnauthorized: requireClientCertificate && checkClientCertificate,
    // gRPC clients require ALPN to select HTTP/2. Other clients do not use ALPN.
    ALPNProtocols: ['h2'],
    pauseOnConnect: true,
    allowHalfOpen: true,
    handshakeTimeout: HANDSHAKE_MS,
  };

  const check = (socket: tls.TLSSocket): void => {
    PacedTlsInput.current?.secured(socket);
    const isKnown = Object.keys(socket.getPeerCertificate()).length > 0;
    if (isKnown ? !checkClientCertificate || socket.authorized : !requireClientCertificate) return accept(socket);
    log.info({ remote: socket.remoteAddress, error: socket.authorizationError }, 'client certificate rejected');
    socket.destroy();
  };

  checkAuthorities(ca);
  let server: tls.Server;
  try {
    server = tlsModule().createServer(settings, check);
  } catch (cause) {
    throw tlsError('certificate and key', cause);
  }

  server.on('tlsClientError', (error, socket) => {
    log.info(
      { remote: (PacedTlsInput.current?.socket ?? socket).remoteAddress, error: textOf(error) },
      'TLS handshake failed',
    );
    socket.destroy();
  });
  return server;
}
