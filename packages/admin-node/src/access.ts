import type { ClientOptions } from '@batonmq/admin/internals';
import type { EnvironmentSettings } from '@batonmq/config';
import { nodeHost, silentLog, type TlsClientOptions } from '@batonmq/host';
import { readToolsFile } from './tools-file';

/** Credentials and TLS options for a secured cluster. */
export type Access = Pick<ClientOptions, 'credentials' | 'tls'>;

export interface AccessFlags {
  readonly accessKey?: string;
  readonly secretKey?: string;
  readonly tls?: boolean;
  readonly tlsConfig?: string;
}

type Environment = Pick<EnvironmentSettings, 'machine' | 'keys'>;

/**
 * Reads RocketMQ's environment variables and `-D` options. The parser is loaded only if needed, to speed up startup.
 * @throws ConfigError for a security option that cannot take effect
 */
export async function environmentOf(env = process.env): Promise<Environment> {
  if (!Object.keys(env).some((name) => /JAVA_.*OPT/.test(name))) return { machine: {}, keys: new Map() };
  return (await import('@batonmq/config')).readEnvironment(env);
}

/**
 * Reads flags, falling back to the environment and then to `$ROCKETMQ_HOME/conf/tools.yml`.
 * @throws ConfigError if a TLS file is missing or invalid; BatonError BAD_CONFIG if tools.yml is
 */
export async function accessOf(flags: AccessFlags, { machine, keys }: Environment): Promise<Access> {
  const accessKey = flags.accessKey ?? process.env['MQADMIN_ACCESS_KEY'];
  const secretKey = flags.secretKey ?? process.env['MQADMIN_SECRET_KEY'];
  const home = machine.rocketmqHome ?? process.env['ROCKETMQ_HOME'];
  const user = accessKey || secretKey || !home ? { accessKey, secretKey } : await readUser(`${home}/conf/tools.yml`);
  const credentials = user.accessKey && user.secretKey && { accessKey: user.accessKey, secretKey: user.secretKey };
  const given = new Map([...keys].map(([key, { value }]) => [key, value]));
  const file = flags.tlsConfig ?? process.env['MQADMIN_TLS_CONFIG'];
  if (file) given.set('tls.config.file', file);
  if (flags.tls === true || file) given.set('tls.enable', 'true');
  const tls = given.size > 0 ? await tlsOf(given, flags.tls === true) : undefined;
  return { ...(credentials ? { credentials } : {}), ...(tls && { tls }) };
}

async function readUser(path: string): Promise<AccessFlags> {
  const { files } = nodeHost(silentLog);
  return files.stat(path) === undefined ? {} : readToolsFile(files, path);
}

/** @param isByFlag whether `--tls` asks for it. RocketMQ's `-Dtls.enable=true` alone verifies nothing */
async function tlsOf(given: ReadonlyMap<string, string>, isByFlag: boolean): Promise<TlsClientOptions | undefined> {
  // Loaded lazily to speed up startup without TLS.
  const { ConfiguredTls, loadNetworkConfig } = await import('@batonmq/config');
  const host = nodeHost(silentLog);
  const { values, lost } = loadNetworkConfig(host, given, 'the command line or JAVA_OPT');
  for (const { message, hint } of lost) process.stderr.write(`${message}; ${hint}\n`);
  // The file may be shared with a server whose private key the operator cannot read.
  const config = { ...values, ...NO_SERVER };
  const isConfigured =
    host.files.stat(config['tls.config.file']) !== undefined || TRUST_KEYS.some((key) => given.has(key));
  if (isConfigured || !isByFlag) return ConfiguredTls.load(host, config).client();

  const options = ConfiguredTls.load(host, { ...config, 'tls.client.authServer': true }).client();
  const checkHostName = config['tls.client.checkHostName'] || !given.has('tls.client.checkHostName');
  return { ...options, ca: systemAuthorities(), checkHostName, rejectionHint: SELF_SIGNED_HINT };
}

const TRUST_KEYS = ['tls.client.authServer', 'tls.client.trustCertPath', 'tls.test.mode.enable'];

const SELF_SIGNED_HINT =
  "--tls verifies the server with the system's authorities. For a self-signed certificate or your own authority, " +
  'pass --tlsConfig with a file that has tls.client.trustCertPath=<certificate>, or tls.client.authServer=false to accept any';

function systemAuthorities(): string {
  // Loaded on first use, so that commands without TLS start faster.
  const { getCACertificates } = process.getBuiltinModule('node:tls');
  return [...getCACertificates('default'), ...getCACertificates('system')].join('\n');
}

const NO_SERVER = {
  'tls.server.certPath': undefined,
  'tls.server.keyPath': undefined,
  'tls.server.trustCertPath': undefined,
  'tls.server.need.client.auth': 'none',
  'tls.server.authClient': false,
} as const;
