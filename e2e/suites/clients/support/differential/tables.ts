import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import * as config from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import { isSystemTopic, isForbiddenToSend } from '@batonmq/message';
import { standardRequests } from '@batonmq/protocol';
import { proxyConfig, unusedProxyConfig } from '@batonmq/proxy';
import { RequestCode, ResponseCode, type HeaderShape } from '@batonmq/remoting';
import { freePorts } from '../../../../harness/free-ports';
import { javaClassPath, javaFlags } from '../../../../harness/java-programs';
import { E2E_ROOT } from '../../../../harness/paths';
import { mustRun } from '../../../../harness/run-command';

type Table<T> = Readonly<Record<string, T>>;

/** The output of Tables.java. */
export interface JavaTables {
  readonly keys: Table<Table<string>>;
  readonly requestCodes: Table<number>;
  readonly responseCodes: Table<number>;
  readonly requestHeaders: Table<readonly string[]>;
  readonly responseHeaders: Table<readonly string[]>;
  readonly reservedProperties: readonly string[];
  readonly systemTopics: readonly string[];
  readonly closedTopics: readonly string[];
  readonly systemGroups: readonly string[];
  readonly commands: Table<readonly { short?: string; long: string; hasValue: boolean }[]>;
}

/** Loads a module that holds a table, whether or not its package exports it. */
const built = <T>(name: string, path = 'index'): T =>
  createRequire(__filename)(join(dirname(require.resolve(`@batonmq/${name}/package.json`)), 'dist', path)) as T;

const { tieredKeys } = built<{ tieredKeys: config.AnySchema }>('broker-tiered');
const broker = [config.brokerConfig, tieredKeys];

/** RocketMQ's configuration classes, below org.apache.rocketmq, and the schemas that must have their keys. */
const SCHEMAS: Table<readonly config.AnySchema[]> = {
  'common.BrokerConfig': broker,
  'store.config.MessageStoreConfig': broker,
  'auth.config.AuthConfig': broker,
  'tieredstore.MessageStoreConfig': broker,
  'common.namesrv.NamesrvConfig': [config.namesrvConfig],
  'common.ControllerConfig': [config.controllerConfig],
  'common.JraftConfig': [config.controllerConfig],
  'remoting.netty.NettyServerConfig': [config.remotingServerConfig],
  'remoting.netty.NettyClientConfig': [config.remotingClientConfig],
  'proxy.config.ProxyConfig': [proxyConfig, unusedProxyConfig, config.monitoringConfig],
};

/** Every key of RocketMQ that BatonMQ accepts only with its default, and the remedy. */
export function rejectedKeys(): [key: string, remedy: string][] {
  const all = Object.values(SCHEMAS).flatMap((schemas) => schemas.flatMap(({ keys }) => Object.entries(keys)));
  return [...new Map(all.flatMap(([key, { remedy }]) => (remedy === undefined ? [] : [[key, remedy] as const])))];
}

/** Reads the tables from the jars of RocketMQ 5.5.1. */
export async function readJavaTables(directory: string): Promise<JavaTables> {
  const program = join(E2E_ROOT, 'programs/java', 'proxy-5.5.1', 'Tables.java');
  const output = join(directory, 'tables.json');
  const args = ['-cp', await javaClassPath('proxy-5.5.1'), program, output, ...Object.keys(SCHEMAS)];
  await mustRun('java', [...javaFlags(directory), ...args], { limitMs: 300_000 });
  return JSON.parse(readFileSync(output, 'utf8')) as JavaTables;
}

/**
 * One line per difference, as `<table> <subject>`. What BatonMQ only adds is no difference, unless it takes a name from
 * users.
 */
export async function tableDifferences(java: JavaTables, directory: string): Promise<string[]> {
  const { RESERVED_NAMES } = built<{ RESERVED_NAMES: ReadonlySet<string> }>('proxy', 'send/reserved-names');
  const codes = (table: string, theirs: Table<number>, ours: Table<number>): string[] =>
    Object.keys(theirs).flatMap((name) => (ours[name] === theirs[name] ? [] : `${table} ${name}`));
  return [
    ...keyDifferences(java),
    ...codes('request', java.requestCodes, RequestCode),
    ...codes('response', java.responseCodes, ResponseCode),
    ...headerDifferences(java),
    ...eitherOnly(java.reservedProperties, [...RESERVED_NAMES]).map((name) => `property ${name}`),
    ...java.systemTopics.filter((name) => !isSystemTopic(name)).map((name) => `topic ${name}`),
    ...java.closedTopics.filter((name) => !isForbiddenToSend(name)).map((name) => `topic ${name}`),
    ...eitherOnly(java.systemGroups, await systemGroups(directory)).map((name) => `group ${name}`),
    ...commandDifferences(java),
  ];
}

const eitherOnly = (one: readonly string[], other: readonly string[]): string[] =>
  [...one, ...other].filter((name) => one.includes(name) !== other.includes(name));

function* keyDifferences({ keys }: JavaTables): Generator<string> {
  for (const [className, schemas] of Object.entries(SCHEMAS)) {
    for (const [key, text] of Object.entries(keys[className] ?? {})) {
      const spec = schemas.map((schema) => schema.keys[key]).find(Boolean);
      const theirs = spec?.read(text);
      // The default of a key without effect does not matter, and that of others may depend on the machine.
      const isComparable = spec?.accepted === undefined && typeof spec?.fallback !== 'function';
      if (spec === undefined) yield `key ${key}`;
      else if (isComparable && !(theirs?.ok && theirs.value === spec.fallback)) yield `default ${key}`;
    }
  }
}

/** Fields of RpcRequestHeader and TopicRequestHeader, which every request may have. */
const COMMON_FIELDS = ['ns', 'nsd', 'bname', 'oway', 'lo'];

function* headerDifferences({ requestCodes, requestHeaders, responseHeaders }: JavaTables): Generator<string> {
  const missing = (theirs: readonly string[] = [], shape: HeaderShape): string[] => {
    const ours = Object.entries(shape).map(([key, { wireName = key }]) => wireName);
    return theirs.filter((field) => !ours.includes(field) && !COMMON_FIELDS.includes(field));
  };
  for (const [name, code] of Object.entries(requestCodes)) {
    const type = standardRequests.get(code);
    if (type === undefined) {
      yield `request ${name}`;
      continue;
    }
    for (const field of missing(requestHeaders[code], type.header.shape)) yield `field ${name}.${field}`;
    for (const field of missing(responseHeaders[code], type.response.header.shape)) {
      yield `responseField ${name}.${field}`;
    }
  }
}

interface CommandRegistry {
  allEntries(): readonly { name: string; load(): { flags: Table<{ definition: string }> } }[];
}

function* commandDifferences({ commands }: JavaTables): Generator<string> {
  const entries = built<CommandRegistry>('mqadmin', 'cli/command-registry').allEntries();
  const { TWO_LETTERS } = built<{ TWO_LETTERS: Table<string> }>('mqadmin', 'cli/two-letter-options');
  for (const [name, options] of Object.entries(commands)) {
    const flags = entries.find((entry) => entry.name === name)?.load().flags;
    if (flags === undefined) {
      yield `command ${name}`;
      continue;
    }
    const ours = ['-n, --namesrvAddr <list>', ...Object.values(flags).map(({ definition }) => definition)];
    for (const { short, long, hasValue } of options) {
      const definition = ours.find((one) => one.split(/,? /).includes(`--${long}`));
      // The parser translates two-letter options to their long form.
      const hasShort =
        short === undefined || definition?.startsWith(`-${short},`) || TWO_LETTERS[`-${short}`] === `--${long}`;
      // A value in square brackets is optional.
      const hasSameValue = definition?.includes('[') || definition?.includes('<') === hasValue;
      if (!hasShort || !hasSameValue) yield `option ${name} --${long}`;
    }
  }
}

interface StandaloneBroker {
  readonly core: { readonly groups: { keys(): Iterable<string> } };
  start(): Promise<void>;
  stop(): Promise<void>;
}

async function systemGroups(directory: string): Promise<string[]> {
  const { Broker, delayLevels } = built<{ Broker: new (...args: unknown[]) => StandaloneBroker; delayLevels: unknown }>(
    'broker',
  );
  const listenPort = String((await freePorts(4)) + 2);
  const keys = new Map(
    Object.entries({ listenPort, bindAddress: '127.0.0.1', storePathRootDir: join(directory, 'ours') }),
  );
  const { values } = config.readConfig([config.brokerConfig, config.remotingServerConfig], keys, 'test');
  const started = new Broker(nodeHost(silentLog), values, [delayLevels]);
  await started.start();
  const names = [...started.core.groups.keys()];
  await started.stop();
  return names;
}
