import type { ConfigWarning } from '@batonmq/host';
import { withDefaultAddress } from '@batonmq/host/internals';
import { ConfigError } from './config-error';
import { fullWidthHint } from './full-width';
import { type KeySpec } from './key-spec';
import { anyMachine, type Defaults } from './machine-defaults';
import { nearestKey } from './nearest-key';
import { isMeantAsComment } from './properties';
import { type AnySchema, type ValuesOf } from './schema';
import { findSecuritySwitch } from './security-switches';

type EachValues<S> = S extends AnySchema ? ValuesOf<S> : never;
type Intersection<U> = (U extends unknown ? (value: U) => void : never) extends (value: infer I) => void ? I : never;
/** The type of the parsed values of several schemas together. */
export type ValuesOfAll<S extends readonly AnySchema[]> = Intersection<EachValues<S[number]>>;

/** These names are so long that they get abbreviated, which is more than a typo. */
const CREDENTIALS_KEY = /^(inner\w*(auth|cred)|initAuth)/i;
const MAX_UNKNOWN_KEYS_SHOWN = 5;
/** Lines that start with anything else, such as `//`, are meant as comments. */
const SETTING_START = /^([a-z]|-$)/i;

const COMMENT = /\s(#.*)/;
const QUOTED = /^["'“‘].*["'”’]$/;

const CAPPED_NUMBER = { kind: 'harmless', text: 'a number is read as the largest safe integer' } as const;
const DOUBTFUL_VALUE = { kind: 'doubtful', text: 'a value is probably not what was intended' } as const;
const COMMENT_IN_VALUE = { kind: 'doubtful', text: 'a comment has become part of a value' } as const;

/** The result of {@link readConfig}. */
export interface ConfigResult<T> {
  /** Every key of every schema. A key that several schemas have takes the type and the default of the first. */
  readonly values: T;
  /** One line per misspelt key or coerced value, plus one line for all other unknown keys. */
  readonly warnings: string[];
  /** One line per key that has a non-default value but no effect in BatonMQ, with the reason. */
  readonly hints: string[];
  /** The warnings and hints without any text from the configuration, for `host.diagnostics`. */
  readonly reportable: ConfigWarning[];
  /**
   * An error for the first unknown key that resembles a security setting. Callers that pass all schemas of the file
   * must throw it. With only some of the schemas, it may be a false positive.
   */
  readonly misspelt: ConfigError | undefined;
}

/**
 * Parses properties against one or more schemas. Unknown keys produce warnings that suggest the closest known key.
 *
 * @param source name of the file in messages
 * @param machine input for machine-dependent defaults; the default, {@link anyMachine}, is meant for tests
 * @param lines the line of each key in its file, for `reportable`
 * @throws ConfigError CONFIG_BAD_VALUE for an invalid value, where RocketMQ silently keeps the default
 * @example
 * const properties = loadConfigFile(host.files, 'broker.conf');
 * const { values, warnings } = readConfig(brokerConfig, properties, 'broker.conf', host.machine);
 */
export function readConfig<S extends AnySchema>(
  schema: S,
  properties: ReadonlyMap<string, string>,
  source: string,
  machine?: Defaults,
  lines?: ReadonlyMap<string, number | undefined>,
): ConfigResult<ValuesOf<S>>;
export function readConfig<const S extends readonly AnySchema[]>(
  schemas: S,
  properties: ReadonlyMap<string, string>,
  source: string,
  machine?: Defaults,
  lines?: ReadonlyMap<string, number | undefined>,
): ConfigResult<ValuesOfAll<S>>;
export function readConfig(
  schemas: AnySchema | readonly AnySchema[],
  properties: ReadonlyMap<string, string>,
  source: string,
  machine: Defaults = anyMachine,
  lines?: ReadonlyMap<string, number | undefined>,
): ConfigResult<unknown> {
  const known = mergedKeys('name' in schemas ? [schemas] : schemas);
  const values: Record<string, unknown> = {};
  for (const [key, spec] of known) values[key] = defaultOf(spec, machine);

  const warnings: string[] = [];
  const hints: string[] = [];
  const reportable: ConfigWarning[] = [];
  const unknownKeys: string[] = [];
  let misspelt: ConfigError | undefined;

  for (const [key, text] of properties) {
    const spec = known.get(key);
    const line = lines?.get(key);
    if (spec === undefined) {
      const nearest = nearestKey(key, known.keys());
      const securityKey = isSuperseded(key, properties) ? undefined : securityKeyIn(key, text);
      if (nearest !== undefined && known.get(nearest)?.securitySensitive) {
        misspelt ??= misspeltSecurityKeyError(withoutPassword(key), nearest, source);
      } else if (securityKey !== undefined) {
        misspelt ??= unknownSecurityKeyError(withoutPassword(securityKey), source);
      } else if (nearest === undefined) {
        unknownKeys.push(key);
        reportable.push({ kind: 'unknown', text: 'an unknown key is ignored', line });
      } else {
        warnings.push(`unknown key ${key} in ${source} is ignored; did you mean ${nearest}?`);
        // Nothing is lost if the key has no effect with its right spelling either, or was commented out.
        const kind = known.get(nearest)?.accepted !== undefined || isMeantAsComment(key) ? 'harmless' : 'misspelt';
        reportable.push({ kind, text: 'an unknown key that resembles a known one is ignored', key: nearest, line });
      }
      continue;
    }

    const { value, warning } = readValue(key, spec, text, source);
    if (warning !== undefined) {
      warnings.push(`${key} in ${source}: ${warning}`);
      const doubt = COMMENT.test(text) ? COMMENT_IN_VALUE : DOUBTFUL_VALUE;
      reportable.push({ ...(typeof value === 'number' ? CAPPED_NUMBER : doubt), key, line });
    }
    if (spec.accepted !== undefined && value !== values[key]) {
      hints.push(`${key} in ${source} has no effect: ${spec.reason ?? spec.doc}`);
      reportable.push({ kind: 'harmless', text: 'a key has no effect', key, line });
    }
    values[key] = value;
  }

  warnings.push(...unknownKeysWarning(unknownKeys, source));
  const marked = properties.has('brokerIP1') ? values : withDefaultAddress(values);
  return { values: marked, warnings, hints, reportable, misspelt };
}

/** The switch of early 5.x proxies often remains in a file that also has the present ones. */
function isSuperseded(key: string, properties: ReadonlyMap<string, string>): boolean {
  const isOn = (name: string): boolean => properties.get(name)?.trim().toLowerCase() === 'true';
  return key === 'enableACL' && isOn('authenticationEnabled') && isOn('authorizationEnabled');
}

function securityKeyIn(key: string, text: string): string | undefined {
  if (/^tls\./i.test(key) || CREDENTIALS_KEY.test(key)) return key;
  return SETTING_START.test(key) ? findSecuritySwitch(`${key}=${text}`) : undefined;
}

/** If the `=` was forgotten, the value is part of the key. */
const withoutPassword = (key: string): string => key.replace(/(password).+/i, '$1…');

const unknownSecurityKeyError = (key: string, source: string): ConfigError =>
  new ConfigError('CONFIG_INVALID', `the security setting ${key} would have no effect in ${source}`, {
    key,
    hint: securityHint(key),
  });

function securityHint(key: string): string {
  if (/^tls/i.test(key)) return 'remove it, or move it to tls.config.file if it is a valid key';
  return CREDENTIALS_KEY.test(key)
    ? 'write exactly innerClientAuthenticationCredentials, innerClientAcceptedCredentials or initAuthenticationUser'
    : 'write exactly aclEnable=true, authenticationEnabled=true or authorizationEnabled=true';
}

const misspeltSecurityKeyError = (key: string, nearest: string, source: string): ConfigError =>
  new ConfigError(
    'CONFIG_INVALID',
    `unknown key ${key} in ${source}: ignoring it would leave the security setting ${nearest} unset`,
    {
      key,
      hint: `did you mean ${nearest}?`,
    },
  );

/** Returns the default value of a key on the given machine. */
export function defaultOf<T>(spec: KeySpec<T>, machine: Defaults): T {
  return typeof spec.fallback === 'function' ? (spec.fallback as (machine: Defaults) => T)(machine) : spec.fallback;
}

/** Returns the default values of all keys of a schema. */
export function defaultsOf<S extends AnySchema>(schema: S, machine: Defaults = anyMachine): ValuesOf<S> {
  return readConfig(schema, new Map(), 'defaults', machine).values;
}

/**
 * Trims and parses the value of one key. Secrets are masked in errors.
 * @throws ConfigError CONFIG_BAD_VALUE
 */
export function readValue<T>(
  key: string,
  spec: KeySpec<T>,
  text: string,
  source: string,
): { value: T; warning?: string } {
  const trimmed = text.trim();
  const reading = spec.read(trimmed);
  if (reading.ok) {
    const warning = spec.secret === true ? undefined : syntaxInValue(trimmed);
    return warning === undefined ? reading : { ...reading, warning };
  }
  const found = trimmed === '' ? 'nothing' : `"${spec.secret === true ? '***' : trimmed.slice(0, 100)}"`;
  throw new ConfigError('CONFIG_BAD_VALUE', `${key} in ${source}: expected ${reading.expected}, found ${found}`, {
    key,
    expected: reading.expected,
    found: spec.secret === true ? '***' : trimmed,
    hint: fixFor(key, spec, trimmed),
  });
}

/** Such a value is kept, because existing stores and broker names may contain the comment or the quotes. */
function syntaxInValue(text: string): string | undefined {
  const comment = COMMENT.exec(text)?.[1];
  if (comment !== undefined) return `"${comment}" is part of the value; a comment needs its own line`;
  return QUOTED.test(text) ? 'the quotes are part of the value' : undefined;
}

function fixFor(key: string, spec: KeySpec<unknown>, text: string): string | undefined {
  if (text === '') return 'leave the key out to keep its default';
  if (spec.secret === true) return undefined;
  const bare = text.replace(/(#|(?<!:)\/\/).*/s, '').trim();
  if (spec.read(bare).ok) return `a comment needs its own line; write ${key}=${bare}`;
  const unquoted = bare.replace(/^["']|["']?[;,]?$/g, '');
  const guess = [unquoted, nearestKey(unquoted, spec.kind.split(' | '))].find((one) => one && spec.read(one).ok);
  return guess === undefined ? fullWidthHint(text) : `write ${key}=${guess}`;
}

/** The keys of several schemas. Of two keys with one name, the first counts. */
export function mergedKeys(schemas: readonly AnySchema[]): Map<string, KeySpec<unknown>> {
  const merged = new Map<string, KeySpec<unknown>>();
  for (const { keys } of schemas) {
    for (const [key, spec] of Object.entries<KeySpec<unknown>>(keys)) if (!merged.has(key)) merged.set(key, spec);
  }
  return merged;
}

/** Combines unrecognized keys into one warning: a wrong file or an XML license header yields dozens. */
function unknownKeysWarning(keys: readonly string[], source: string): string[] {
  if (keys.length === 0) return [];
  // Camel-case names are probably real keys, so they are always named.
  const shown = keys
    .filter((key, index) => index < MAX_UNKNOWN_KEYS_SHOWN || /^[a-z]+[A-Z]\w*$/.test(key))
    .map((key) => key.slice(0, 60));
  const more = keys.length - shown.length;
  const list = more === 0 ? shown.join(', ') : `${shown.join(', ')} and ${more} more`;
  return [
    keys.length === 1
      ? `unknown key ${list} in ${source} is ignored`
      : `unknown keys in ${source} are ignored: ${list}`,
  ];
}
