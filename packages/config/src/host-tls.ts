import {
  HostError,
  textOf,
  type Host,
  type HostTls,
  type TlsClientOptions,
  type TlsServerOptions,
} from '@batonmq/host';
import {
  hasLegacyEncryption,
  certificateExpiryMs,
  isCertificateOf,
  shellWord,
  type TlsPolicy,
  type HostTlsServer,
  EXPIRY_WARNING_MS,
} from '@batonmq/host/internals';
import { ConfigError } from './config-error';
import { readPem } from './read-text';
import { type NetworkConfig } from './schemas';
import {
  clientAuthWarnings,
  rejectIncompleteKeyPair,
  rejectIneffectiveNameCheck,
  rejectIneffectiveVerification,
  verifiesServers,
} from './tls-checks';
import { tlsPolicyOf } from './tls-policy';

/** Minimum interval between reloads, which are triggered by new connections. RocketMQ polls every 500 ms. */
const RELOAD_INTERVAL_MS = 500;

const DAY_MS = 24 * 3600_000;

/** When the first certificate of a file in use expires, in epoch milliseconds. */
interface Expiry {
  readonly file: string;
  readonly kind: 'certificate' | 'authority';
  readonly expiresMs: number;
}

type TlsHost = Pick<Host, 'files' | 'clock' | 'log'>;

/**
 * Provides a host's TLS options from the `tls.*` keys, and reloads certificates at runtime. A new key pair takes effect
 * once both files have changed; a renewed certificate for the same key and new CAs take effect immediately. Open
 * connections are not affected.
 * @source TlsHelper, FileWatchService
 */
export class ConfiguredTls implements HostTls {
  private currentServer: HostTlsServer;
  private currentClient: TlsClientOptions | undefined;

  /**
   * Checks the keys, and reads the files that they name.
   * @throws ConfigError CONFIG_INVALID if verification is requested but cannot be performed; HostError FILE_NOT_FOUND
   */
  static load(host: TlsHost, config: NetworkConfig): ConfiguredTls {
    const policy = tlsPolicyOf(config);
    rejectIneffectiveNameCheck(config);
    const paths = Object.entries(config).filter(([key, value]) => /^tls\..*Path$/.test(key) && value !== undefined);
    const isTest = config['tls.test.mode.enable'] ?? paths.length === 0;
    const hasCertificate = config['tls.server.certPath'] !== undefined && config['tls.server.keyPath'] !== undefined;
    if (isTest || !hasCertificate) rejectIneffectiveVerification(config);
    if (isTest && hasCertificate) {
      host.log.warn({}, 'tls.server.certPath is ignored in test mode: set tls.test.mode.enable=false');
    }
    if (isTest) return new ConfiguredTls(config, policy);
    rejectIncompleteKeyPair(config);
    for (const gap of clientAuthWarnings(config)) host.log.warn({}, gap);
    const serverFiles = new CertificateFiles(host, config, 'server');
    const clientFiles = new CertificateFiles(host, config, 'client');
    serverFiles.load();
    clientFiles.load();
    return new ConfiguredTls(config, policy, serverFiles, clientFiles);
  }

  /** In test mode there are no files. */
  private constructor(
    private readonly config: NetworkConfig,
    private readonly policy: TlsPolicy | undefined,
    private readonly serverFiles?: CertificateFiles,
    private readonly clientFiles?: CertificateFiles,
  ) {
    this.currentServer = this.serverFrom(this.serverFiles?.content);
    this.currentClient = this.clientFrom(this.clientFiles?.content);
  }

  /** The server's TLS settings, reloaded first if the certificate files have changed. */
  server(): HostTlsServer {
    if (this.serverFiles?.reloadIfChanged() === true) this.currentServer = this.serverFrom(this.serverFiles.content);
    return this.currentServer;
  }

  client(): TlsClientOptions | undefined {
    if (this.clientFiles?.reloadIfChanged() === true) this.currentClient = this.clientFrom(this.clientFiles.content);
    return this.currentClient;
  }

  /** One entry per file in use. Like a new connection, this reloads changed files and logs those that expire soon. */
  expiries(): Expiry[] {
    this.server();
    this.client();
    const all = [this.serverFiles, this.clientFiles].flatMap((files) => files?.expiries ?? []);
    return [...new Map(all.map((one) => [`${one.kind} ${one.file}`, one])).values()];
  }

  private serverFrom(files: CertificateContent | undefined): HostTlsServer {
    const { config, policy } = this;
    const mode = config['tls.server.mode'];
    if (files === undefined) return { mode, policy, certificate: 'self-signed' };
    if (files.cert === undefined || files.key === undefined) return { mode, policy, certificate: undefined };
    const need = config['tls.server.need.client.auth'];
    const certificate: TlsServerOptions = {
      ...files,
      cert: files.cert,
      key: files.key,
      requireClientCertificate: need === 'require',
      checkClientCertificate: need !== 'none' && config['tls.server.authClient'],
    };
    return { mode, policy, certificate };
  }

  private clientFrom(files: CertificateContent | undefined): TlsClientOptions | undefined {
    if (!this.config['tls.enable']) return undefined;
    const rejectUnauthorized = verifiesServers(this.config);
    const checkHostName = this.config['tls.client.checkHostName'];
    return { ...files, ...this.policy, rejectUnauthorized, checkHostName };
  }
}

interface CertificateContent {
  readonly cert?: string;
  readonly key?: string;
  readonly passphrase?: string;
  readonly ca?: string;
}

const isMatchingPair = ({ cert = '', key = '', passphrase = '' }: CertificateContent): boolean =>
  isCertificateOf({ cert, key, passphrase });

/** RocketMQ's TLS guide encrypts keys with PBE-SHA1-RC4-128. */
const legacyKeyError = (path: string): ConfigError =>
  new ConfigError('CONFIG_INVALID', 'the TLS key is encrypted with an obsolete algorithm', {
    found: path,
    hint: `replace it with the output of: openssl pkcs8 -provider legacy -provider default -topk8 -v2 aes256 -in ${shellWord(path)} -out ${shellWord(`${path}.new`)}`,
  });

/** The current contents of the certificate, private key and CA files. */
class CertificateFiles {
  content: CertificateContent = {};
  expiries: readonly Expiry[] = [];
  private lastCheckMs = 0;
  private warnedMs = -Infinity;
  private problem = '';
  private checkedKey: string | undefined;

  constructor(
    private readonly host: TlsHost,
    private readonly config: NetworkConfig,
    private readonly side: 'server' | 'client',
  ) {}

  load(): void {
    this.lastCheckMs = this.host.clock.monotonicMs();
    this.content = this.read();
    this.readExpiries();
  }

  /** @returns whether `content` changed */
  reloadIfChanged(): boolean {
    const now = this.host.clock.monotonicMs();
    if (now - this.lastCheckMs < RELOAD_INTERVAL_MS) return false;
    this.lastCheckMs = now;
    this.warnOfExpiry(now);

    const { cert, key, ca } = this.content;
    try {
      const next = this.read();
      this.problem = '';

      // If only one file changed, a rotation is in progress, unless the new certificate matches the old key. RocketMQ
      // keeps the old certificate in that case too.
      const isPairNew = next.cert !== cert && (next.key !== key || isMatchingPair(next));
      if (!isPairNew && next.ca === ca) return false;

      this.content = isPairNew ? next : { ...this.content, ...(next.ca === undefined ? {} : { ca: next.ca }) };
      this.host.log.info(
        { side: this.side, certificate: isPairNew, authorities: next.ca !== ca },
        'reloaded TLS files',
      );
      this.readExpiries();
      return true;
    } catch (error) {
      const problem = textOf(error);
      if (problem !== this.problem) {
        this.host.log.warn({ error: problem }, 'failed to reload TLS files; keeping the previous ones');
      }
      this.problem = problem;
      return false;
    }
  }

  private readExpiries(): void {
    const expiryOf = (kind: Expiry['kind'], key: 'certPath' | 'trustCertPath', pem: string | undefined): Expiry[] => {
      const expiresMs = pem === undefined ? undefined : certificateExpiryMs(pem);
      return expiresMs === undefined ? [] : [{ file: this.config[`tls.${this.side}.${key}`] ?? '', kind, expiresMs }];
    };
    const { cert, ca } = this.content;
    this.expiries = [...expiryOf('certificate', 'certPath', cert), ...expiryOf('authority', 'trustCertPath', ca)];
    this.warnedMs = -Infinity;
    this.warnOfExpiry(this.lastCheckMs);
  }

  private warnOfExpiry(now: number): void {
    if (now - this.warnedMs < DAY_MS) return;
    this.warnedMs = now;
    const { clock, log } = this.host;
    for (const { file, kind, expiresMs } of this.expiries) {
      const leftMs = expiresMs - clock.wallMs();
      if (leftMs > EXPIRY_WARNING_MS) continue;
      const fields = { file, until: new Date(expiresMs).toISOString() };
      const subject = kind === 'authority' ? 'a trusted certificate authority' : 'the TLS certificate';
      if (leftMs > 0) log.warn(fields, `${subject} expires soon: renew it`);
      else log.error(fields, `${subject} has expired: new connections that rely on it fail`);
    }
  }

  private read(): CertificateContent {
    const { config, side } = this;
    const [cert, key, ca] = (['certPath', 'keyPath', 'trustCertPath'] as const).map((name) =>
      this.readFile(`tls.${side}.${name}`, config[`tls.${side}.${name}`]),
    );
    const passphrase = config[`tls.${side}.keyPassword`];
    // Key derivation is slow, so an unchanged key is not checked again.
    if (key !== undefined && key !== this.checkedKey && hasLegacyEncryption(key, passphrase)) {
      throw legacyKeyError(config[`tls.${side}.keyPath`] ?? '');
    }
    this.checkedKey = key;
    return {
      ...(cert === undefined ? {} : { cert }),
      ...(key === undefined ? {} : { key }),
      ...(ca === undefined ? {} : { ca }),
      ...(passphrase === undefined ? {} : { passphrase }),
    };
  }

  private readFile(key: string, path: string | undefined): string | undefined {
    if (path === undefined) return undefined;
    const pem = readPem(this.host.files, path);
    if (pem !== undefined) return pem;
    throw new HostError('FILE_NOT_FOUND', `${key}: there is no file ${path}`);
  }
}
