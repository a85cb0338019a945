import { consoleLog, nodeHost, parseAddress, type Host, type Logger, type TlsClientOptions } from '@batonmq/host';
import { withChildLoggers } from '@batonmq/host/internals';
import type { Credentials } from '@batonmq/remoting';
import * as v from 'valibot';
import { ClientError } from '../errors';
import { durationMs, optionsOf } from '../validation';

/** Called as `log.warn(fields, message)`. `console` and pino loggers fit. */
export type ClientLogger = Omit<Logger, 'child'>;

/** Options common to all clients. Only `nameServers` is required. */
export interface ClientOptions {
  /** `host:port;host:port`, or a list of addresses. */
  readonly nameServers: string | readonly string[];
  /** Default: `error` and `warning` events go to standard error, unless they have a listener. */
  readonly log?: ClientLogger;
  /** Enables TLS to name servers and brokers. */
  readonly tls?: TlsClientOptions;
  /** Signs every request, for clusters with access control. A function is called per request, so keys can rotate. */
  readonly credentials?: Credentials | (() => Credentials);
  /** How long `stop` waits for pending sends or running handlers. Default 10,000. */
  readonly stopTimeoutMs?: number;
  /** The I/O implementation. Default: Node.js; tests pass a simulated host. */
  readonly host?: Host;
}

const keyPair = v.object({ accessKey: v.string(), secretKey: v.string() });

const tlsVersion = v.picklist(['TLSv1.2', 'TLSv1.3']);
/** Node.js checks the certificates and keys. */
const tlsOptions = optionsOf({
  cert: v.unknown(),
  key: v.unknown(),
  passphrase: v.unknown(),
  ca: v.unknown(),
  rejectUnauthorized: v.boolean(),
  checkHostName: v.boolean(),
  rejectionHint: v.string(),
  ciphers: v.string(),
  minVersion: tlsVersion,
  maxVersion: tlsVersion,
} satisfies Record<keyof TlsClientOptions, v.GenericSchema>);

export const clientOptions = {
  nameServers: v.union([v.string(), v.array(v.string())]),
  log: v.object({ debug: v.function(), info: v.function(), warn: v.function(), error: v.function() }),
  tls: tlsOptions,
  // A custom message, because the default one would quote the secret.
  credentials: v.custom(
    (value) => typeof value === 'function' || v.is(keyPair, value),
    'expected { accessKey, secretKey }, or a function that returns them',
  ),
  stopTimeoutMs: durationMs,
  host: v.object({}),
};

/** @throws ClientError BAD_OPTION if the function returns anything else, such as a promise */
export function credentialsOf(source: Credentials | (() => Credentials)): Credentials {
  if (typeof source !== 'function') return source;
  const credentials = source();
  if (v.is(keyPair, credentials)) return credentials;
  throw new ClientError('BAD_OPTION', 'the credentials function must return { accessKey, secretKey } synchronously');
}

/** Rejects URLs and lists with another separator, which would otherwise pass as host names. */
const HOST = /^[^\s,;/]+$/;

/** @throws ClientError NO_NAME_SERVER, BAD_OPTION */
export function checkNameServers(addresses: readonly string[], isRequired: boolean): void {
  if (isRequired && addresses.length === 0) {
    throw new ClientError('NO_NAME_SERVER', 'no name server address is given', { hint: 'host:port;host:port' });
  }
  const invalid = addresses.find((address) => !HOST.test(parseAddress(address)?.host ?? ''));
  if (invalid !== undefined) {
    throw new ClientError('BAD_OPTION', `the name server "${invalid}" is not host:port`, {
      hint: 'separate several with semicolons: 10.0.0.1:9876;10.0.0.2:9876',
    });
  }
}

export function hostOf({ host, log }: Pick<ClientOptions, 'host' | 'log'>): Host {
  if (log === undefined) return host ?? nodeHost(consoleLog('warn'));
  const logger = withChildLoggers(ignoringErrors(log));
  return host === undefined ? nodeHost(logger) : { ...host, log: logger };
}

/** A logger can throw, for example after its transport has ended. That must not interrupt consumption. */
function ignoringErrors(log: ClientLogger): ClientLogger {
  const at =
    (level: keyof ClientLogger): ClientLogger['warn'] =>
    (fields, message) => {
      try {
        log[level](fields, message);
      } catch {
        // There is nowhere left to report it.
      }
    };
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
}
