import type { ClientOptions } from '@batonmq/admin/internals';
import type { EnvironmentSettings } from '@batonmq/config';
import { BatonError, nodeHost, silentLog, type TlsClientOptions } from '@batonmq/host';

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
  const tls = given.size > 0 ? await tlsOf(given) : undefined;
  return { ...(credentials ? { credentials } : {}), ...(tls && { tls }) };
}

async function readUser(path: string): Promise<AccessFlags> {
  const text = nodeHost(silentLog).files.readAll(path)?.toString();
  if (text === undefined) return {};
  // The failsafe schema keeps a numeric password as text. Parser messages would quote the password.
  const document = (await import('yaml')).parseDocument(text, { schema: 'failsafe' });
  if (document.errors.length === 0) return (document.toJS() ?? {}) as AccessFlags;
  throw new BatonError('BAD_CONFIG', `${path} is not valid YAML`, {
    hint: 'expected accessKey: ... and secretKey: ...',
  });
}

async function tlsOf(given: ReadonlyMap<string, string>): Promise<TlsClientOptions | undefined> {
  // Loaded lazily to speed up startup without TLS.
  const { ConfiguredTls, readNetworkConfig } = await import('@batonmq/config');
  const host = nodeHost(silentLog);
  // The file may be shared with a server whose private key the operator cannot read.
  return ConfiguredTls.load(host, {
    ...readNetworkConfig(host, given, 'the command line or JAVA_OPT'),
    ...NO_SERVER,
  }).client();
}

const NO_SERVER = {
  'tls.server.certPath': undefined,
  'tls.server.keyPath': undefined,
  'tls.server.trustCertPath': undefined,
  'tls.server.need.client.auth': 'none',
  'tls.server.authClient': false,
} as const;
