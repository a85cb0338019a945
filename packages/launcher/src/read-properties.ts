import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import {
  ConfigError,
  monitoringConfig,
  networkConfig,
  readConfig,
  readEnvironment,
  loadConfigLines,
  readValue,
  type AnySchema,
  type KeySpec,
  type Defaults,
  type EnvironmentSettings,
} from '@batonmq/config';
import type { ConfigWarning, Host } from '@batonmq/host';
import type { Program, Properties } from './launch';
import type { Flags } from './read-flags';
import { isSupervised } from './supervisor/supervised';

/** A program's own schemas and those common to all programs. */
export const schemasOf = (program: Program): AnySchema[] => [...program.schemas, networkConfig, monitoringConfig];

const specOf = (program: Program, key: string): KeySpec<unknown> | undefined =>
  schemasOf(program).find(({ keys }) => Object.hasOwn(keys, key))?.keys[key];

/**
 * Merges the configuration file, `-D` options and flags, in increasing precedence.
 * @throws ConfigError if the file cannot be read, or a `-D` option contradicts a security setting
 */
export function readProperties(
  program: Program,
  host: Host,
  flags: Flags,
  environment: EnvironmentSettings,
): Properties {
  const machine: Defaults = { ...host.machine, cores: availableParallelism(), ...environment.machine };
  const required = flags.configFile ?? program.defaultFile?.(host.files, machine, flags);
  const file = required ?? program.storedAt?.(machine);
  const isLoaded = file !== undefined && (required !== undefined || host.files.stat(file) !== undefined);
  const source = isLoaded ? file : 'the command line';

  const loaded = isLoaded ? loadConfigLines(host.files, file, schemasOf(program), program.format) : undefined;
  const map = new Map(loaded?.map);
  // A supervised child shares the output of its supervisor, which has printed this line.
  if (isLoaded && !isSupervised()) process.stdout.write(`load config properties file OK, ${file}\n`);

  for (const [key, { value, variable }] of environment.keys) {
    const spec = specOf(program, key);
    if (spec === undefined) continue;

    const parsed = readValue(key, spec, value, variable).value;
    const other = flags.keys?.get(key) ?? map.get(key);
    if (spec.securitySensitive && other !== undefined && readValue(key, spec, other, source).value !== parsed) {
      const place = flags.keys?.has(key) ? 'the command line' : source;
      throw new ConfigError('CONFIG_INVALID', `${key} has different values in ${variable} and ${place}`, {
        key,
        hint: 'set it in one place only',
      });
    }
    map.set(key, value);
  }

  if (flags.namesrvAddr !== undefined) map.set('namesrvAddr', flags.namesrvAddr);
  for (const [key, value] of flags.keys ?? []) map.set(key, value);
  if (environment.bindAddress !== undefined && !map.get('bindAddress')) map.set('bindAddress', environment.bindAddress);
  const { servesMessages } = program;
  return { map, loaded, source, file: file === undefined ? undefined : resolve(file), machine, servesMessages };
}

/**
 * Returns one line for each key or argument that has no effect.
 * @throws ConfigError CONFIG_BAD_VALUE; CONFIG_INVALID if one of them is a security setting
 */
export function configWarnings(program: Program, { map, source, machine, loaded }: Properties, flags: Flags): string[] {
  const { warnings, hints, misspelt } = readConfig(schemasOf(program), map, source, machine);
  if (misspelt !== undefined) throw misspelt;
  const lost = loaded?.lost.map(({ message, hint }) => `${message}; ${hint}`) ?? [];
  return [...lost, ...warnings, ...hints, ...(flags.strayArguments ?? []).map((word) => strayWarning(program, word))];
}

/** The warnings about a program's file, arguments and environment, as its status reports them. */
export function reportableWarnings(
  program: Program,
  { map, source, machine, loaded }: Properties,
  { strayArguments = [] }: Flags,
  environment: EnvironmentSettings,
): ConfigWarning[] {
  const warnings: ConfigWarning[] = loaded?.lost.map(({ reportable }) => reportable) ?? [];
  if (strayArguments.length > 0) warnings.push({ kind: 'unknown', text: 'a command-line argument is ignored' });
  if (environment.warnings.length > 0) {
    warnings.push({ kind: 'harmless', text: 'a setting in the environment has no effect' });
  }
  return [...warnings, ...readConfig(schemasOf(program), map, source, machine, loaded?.lines).reportable];
}

/**
 * Reads a configuration file as the program would with `-c file` in the given environment.
 * @returns also one warning for each key that has no effect
 * @throws ConfigError
 */
export function loadProperties(
  program: Program,
  host: Host,
  file: string,
  env: NodeJS.ProcessEnv,
): { properties: Properties; warnings: string[] } {
  const flags = { configFile: file };
  const properties = readProperties(program, host, flags, readEnvironment(env));
  return { properties, warnings: configWarnings(program, properties, flags) };
}

/** RocketMQ ignores such arguments, and many published command lines end in `autoCreateTopicEnable=true`. */
function strayWarning(program: Program, word: string): string {
  const [key = '', value] = word.split('=');
  if (value === undefined) return `the argument ${word} is ignored`;
  const hint = `use --property ${key}=... or the configuration file`;
  const spec = specOf(program, key);
  const isSecurity =
    spec === undefined
      ? readConfig(schemasOf(program), new Map([[key, value]]), '').misspelt !== undefined
      : spec.securitySensitive;
  if (!isSecurity) return `the argument ${key}=... is ignored, as in RocketMQ (${hint})`;
  throw new ConfigError('CONFIG_INVALID', `the security setting ${key} would have no effect as an argument`, {
    key,
    hint,
  });
}
