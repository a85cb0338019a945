import { ConfigError } from './config-error';
import { accessConfig, networkConfig } from './schemas';
import { findSecuritySwitch } from './security-switches';

type Variables = Readonly<Record<string, string | undefined>>;

/** The settings that RocketMQ takes from environment variables and Java system properties. */
export interface EnvironmentSettings {
  /** Overrides for the machine defaults. */
  readonly machine: {
    homeDir?: string;
    rocketmqHome?: string;
    namesrvAddr?: string;
    proxyHome?: string;
    proxyConfigPath?: string;
  };
  /** Configuration keys, each with its unparsed value and the variable that sets it. */
  readonly keys: ReadonlyMap<string, Setting>;
  /** The default of `bindAddress`, from `BATONMQ_BIND_ADDRESS`. The container image sets it. */
  readonly bindAddress?: string | undefined;
  /** Subdirectory of the log directory, from `-DbrokerLogDir`. */
  readonly logSubdirectory: string;
  /** Names the options that have no effect. Never contains property values. */
  readonly warnings: readonly string[];
}

interface Setting {
  readonly value: string;
  readonly variable: string;
}

/** In increasing precedence. */
const VARIABLES = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', 'JAVA_OPT', 'JAVA_OPT_EXT', '_JAVA_OPTIONS'];
/** The others apply to every JVM on a machine, so their unrelated options are not reported. */
const ROCKETMQ_VARIABLES = ['JAVA_OPT', 'JAVA_OPT_EXT'];
/** RocketMQ does not read these, but Compose files often set them by mistake. */
const MISTAKEN_VARIABLES = ['JAVA_OPTS', 'JAVA_OPTIONS', 'JAVA_OPTS_EXT'];
const UNSUPPORTED_VARIABLES = ['ROCKETMQ_ZONE_MODE', 'ROCKETMQ_SERIALIZE_TYPE'];
const JVM_SECURITY = /^(javax\.net\.ssl\.|jdk\.(tls|certpath)\.|java\.security\.(?!egd$))/;
const DISK_RATIOS = ['diskSpaceWarningLevelRatio', 'diskSpaceCleanForciblyRatio'];

/**
 * Reads RocketMQ's environment variables and the `-D` options that its start scripts would pass to Java.
 * @throws ConfigError CONFIG_INVALID for a security option that cannot take effect; CONFIG_BAD_VALUE
 * @example
 * readEnvironment({ JAVA_OPT: '-Duser.home=/data' }).machine; // { homeDir: '/data' }
 */
export function readEnvironment(env: Variables): EnvironmentSettings {
  const { properties, ignored } = parseOptions(env);
  const take = (name: string): Setting | undefined => {
    const setting = properties.get(name);
    properties.delete(name);
    return setting;
  };

  const proxyHome = take('RMQ_PROXY_HOME')?.value;
  const machine = Object.entries({
    homeDir: take('user.home')?.value,
    rocketmqHome: take('rocketmq.home.dir')?.value ?? env['ROCKETMQ_HOME'],
    namesrvAddr: take('rocketmq.namesrv.addr')?.value ?? env['NAMESRV_ADDR'],
    proxyHome: env['RMQ_PROXY_HOME'] || proxyHome,
    proxyConfigPath: take('com.rocketmq.proxy.configPath')?.value,
  }).filter(([, value]) => value);
  const logSubdirectory = take('brokerLogDir')?.value ?? '';

  const keys = new Map<string, Setting>();
  const zone = take('rocketmq.zone') ?? { value: env['ROCKETMQ_ZONE'] ?? '', variable: 'ROCKETMQ_ZONE' };
  if (zone.value.trim() !== '') keys.set('zoneName', zone);
  for (const key of DISK_RATIOS) {
    const setting = take(`rocketmq.broker.${key}`);
    if (setting !== undefined) keys.set(key, asPercent(key, setting));
  }

  for (const [name, setting] of properties) {
    if (name.startsWith('tls.') && name in networkConfig.keys) {
      keys.set(name, setting);
    } else {
      rejectSecurityOption(name, setting);
      if (ROCKETMQ_VARIABLES.includes(setting.variable) || name.includes('rocketmq')) {
        ignored.push(`-D${name} in ${setting.variable}`);
      }
    }
  }

  ignored.push(...MISTAKEN_VARIABLES.flatMap((variable) => misplacedOptions(variable, env[variable] ?? '')));
  ignored.push(...UNSUPPORTED_VARIABLES.filter((name) => env[name]));
  const warnings = ignored.length === 0 ? [] : [`these settings have no effect: ${ignored.join(', ')}`];
  const bindAddress = env['BATONMQ_BIND_ADDRESS'] || undefined;
  return { machine: Object.fromEntries(machine), keys, bindAddress, logSubdirectory, warnings };
}

function parseOptions(env: Variables): { properties: Map<string, Setting>; ignored: string[] } {
  const properties = new Map<string, Setting>();
  const ignored: string[] = [];
  for (const variable of VARIABLES) {
    // Compose files and `set` on Windows keep quotes around the whole value.
    const text = (env[variable] ?? '').replace(/^(["'])(\s*-[^"']*\s-[^"']*)\1$/, '$2');
    for (const word of text.match(/(?:"[^"]*"|-D[^\s=]+='[^']*'|\S)+/g) ?? []) {
      const option = unquoted(word);
      const [, name, value = ''] = /^-D([^=]+)(?:=(.*))?$/s.exec(option) ?? [];
      if (ROCKETMQ_VARIABLES.includes(variable) && !isKnownKey(name)) rejectMalformedSwitch(option, variable);
      if (name !== undefined) {
        properties.set(name, { value: unquoted(value), variable });
      } else if (/^(@|-XX:VMOptionsFile=)/.test(option)) {
        throw new ConfigError('CONFIG_INVALID', `${option} in ${variable}: option files are not read`, {
          hint: `put its -D options into ${variable}`,
        });
      } else if (ROCKETMQ_VARIABLES.includes(variable) && option.startsWith('-')) {
        ignored.push(`${option.split('=')[0]} in ${variable}`);
      }
    }
  }
  return { properties, ignored };
}

const isKnownKey = (name = ''): boolean => [networkConfig, accessConfig].some(({ keys }) => Object.hasOwn(keys, name));

const ineffective = (name: string, variable: string, hint: string): ConfigError =>
  new ConfigError('CONFIG_INVALID', `the security setting -D${name} in ${variable} would have no effect`, {
    key: name,
    hint,
  });

/** Catches a missing `-D`, a missing space before it, and variants of the name. */
function rejectMalformedSwitch(option: string, variable: string): void {
  const name = findSecuritySwitch(option);
  if (name === undefined) return;
  const hint = /^tls/i.test(name)
    ? `write it as a separate word that starts with -D${name.toLowerCase()}=`
    : 'enable access control in the configuration file';
  throw ineffective(name, variable, hint);
}

/** Lists the options that are meant for RocketMQ. The others may belong to another program. */
function misplacedOptions(variable: string, text: string): string[] {
  return [...text.matchAll(/-D([^\s=]+)/g)].flatMap(([option, name = '']) => {
    if (name.startsWith('tls.') && isKnownKey(name)) throw ineffective(name, variable, 'move it to JAVA_OPT_EXT');
    return name === 'user.home' || name.includes('rocketmq') ? [`${option} in ${variable}`] : [];
  });
}

const unquoted = (text: string): string => text.replace(/^(["'])(.*)\1$/s, '$2');

/** The system properties are fractions; the configuration keys are percentages. */
function asPercent(key: string, { value, variable }: Setting): Setting {
  const ratio = Number(value);
  if (ratio > 0 && ratio <= 1) return { value: String(Math.round(ratio * 100)), variable };
  const expected = 'a fraction such as 0.85';
  throw new ConfigError(
    'CONFIG_BAD_VALUE',
    `-Drocketmq.broker.${key} in ${variable}: expected ${expected}, found "${value}"`,
    { key, expected, found: value },
  );
}

function rejectSecurityOption(name: string, { value, variable }: Setting): void {
  const reject = (hint: string): never => {
    throw ineffective(name, variable, hint);
  };
  if (Object.hasOwn(accessConfig.keys, name) || name === 'useTLS') reject(`set ${name} in the configuration file`);
  if (name.startsWith('rocketmq.acl.') && !/^\/?conf\/plain_acl\.yml$/.test(value)) {
    reject('remove it and move the accounts to $ROCKETMQ_HOME/conf/plain_acl.yml');
  }
  if (/^tls/i.test(name) || (JVM_SECURITY.test(name) && ROCKETMQ_VARIABLES.includes(variable))) {
    reject(
      'replace it with keys such as tls.server.certPath, tls.server.keyPath and tls.client.trustCertPath; see docs/operations/tls.md',
    );
  }
}
