import type { Files } from '@batonmq/host';
import { ConfigError } from './config-error';
import { FULL_WIDTH_SEPARATOR, fullWidthHint } from './full-width';
import { parseJsonLines } from './json-lines';
import type { KeySpec } from './key-spec';
import { findLostKeys, rejectLostSecurity, type LostKey } from './lost-keys';
import { entriesForJava, formatProperties, isMeantAsComment, parseLines, type ConfigEntry } from './properties';
import { mergedKeys } from './read-config';
import { invalidTextError, isValidText, readTextFile, type TextFile } from './read-text';
import type { AnySchema } from './schema';

const JSON_START = /^(?:\s|\/\/[^\n]*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*\{/;

/** RocketMQ's proxy reads JSON, so ours takes both: JSON if the name ends in `.json` or the content starts with `{`. */
export type ConfigFormat = 'properties' | 'properties or JSON';

/** The content of a configuration file. */
export interface LoadedConfig {
  /** Unparsed values by key. */
  readonly map: ReadonlyMap<string, string>;
  /** The line of each key, from 1. */
  readonly lines: ReadonlyMap<string, number>;
  /** The settings that do not take effect. The caller must report them. */
  readonly lost: readonly LostKey[];
  /** The values that RocketMQ reads from the same bytes. */
  readonly forJava: ReadonlyMap<string, string>;
}

/**
 * Loads a properties file in UTF-8. Comments may have any encoding.
 * @param schemas a file in which one of their security settings is lost is refused
 * @returns unparsed values by key
 * @throws ConfigError CONFIG_NOT_FOUND, CONFIG_UNREADABLE, CONFIG_INVALID
 */
export function loadConfigFile(
  files: Pick<Files, 'readAll'>,
  path: string,
  schemas: readonly AnySchema[] = [],
): Map<string, string> {
  return new Map(loadConfigLines(files, path, schemas).map);
}

/** Like {@link loadConfigFile}, with all that a server must report about the file. */
export function loadConfigLines(
  files: Pick<Files, 'readAll'>,
  path: string,
  schemas: readonly AnySchema[],
  format: ConfigFormat = 'properties',
): LoadedConfig {
  const file = readTextFile(files, path, `configuration file ${path}`);
  if (file === undefined) {
    throw new ConfigError('CONFIG_NOT_FOUND', `configuration file ${path} does not exist`, {
      hint: 'check the path given with -c',
    });
  }
  return readConfigText(file, path, schemas, format);
}

/** Like {@link loadConfigLines}, for a file that is not written yet. */
export function readConfigText(
  file: TextFile,
  path: string,
  schemas: readonly AnySchema[],
  format: ConfigFormat = 'properties',
): LoadedConfig {
  const known = mergedKeys(schemas);
  const isJson = format === 'properties or JSON' && (path.endsWith('.json') || JSON_START.test(file.text));
  const content = isJson ? parseJsonLines(file.text, path, known.keys()) : parseLines(file.text, path);
  const forJava = isJson ? content.entries : entriesForJava(file.bytes);
  for (const entry of content.entries) {
    if (!isMeantAsComment(entry.key)) checkEntry(entry, known.get(entry.key), forJava, path);
  }

  const lost = findLostKeys(content, known, path);
  rejectLostSecurity(lost);
  const lines = new Map(content.entries.map(({ key, line }) => [key, line]));
  return { map: valuesOf(content.entries), lines, lost, forJava: valuesOf(forJava) };
}

const valuesOf = (entries: readonly ConfigEntry[]): Map<string, string> =>
  new Map(entries.map(({ key, value }) => [key, value]));

function checkEntry(
  entry: ConfigEntry,
  spec: KeySpec<unknown> | undefined,
  forJava: readonly ConfigEntry[],
  path: string,
): void {
  const { key, written, line } = entry;
  if (!isValidText(key + written)) {
    const earlier = spec?.secret ? undefined : forJava.find((one) => one.line === line && one.key === key);
    throw invalidTextError(path, line, spec && earlier && earlier !== entry ? keepValueHint(earlier) : undefined);
  }

  // Otherwise every member would be an unknown key, and the server would start on its defaults.
  if (key.startsWith('{')) {
    throw new ConfigError('CONFIG_UNREADABLE', `${path}, line ${line}: expected key=value, found JSON`, {
      hint: 'only the proxy reads JSON; write each key as a line such as listenPort=10911',
    });
  }

  const hint = fullWidthHint(mistypedPart(entry, spec));
  if (hint !== undefined) {
    const name = /^[\w.-]*/.exec(key)?.[0];
    throw new ConfigError('CONFIG_UNREADABLE', `${path}, line ${line}: ${name} has a full-width separator`, { hint });
  }
}

const keepValueHint = ({ key, value }: ConfigEntry): string =>
  `to keep the value that RocketMQ and earlier builds have read, write: ${formatProperties([[key, value]]).trim()}`;

const AFTER_KEY = new RegExp(`^[\\w.-]+${FULL_WIDTH_SEPARATOR.source}`);
const ONLY_ASCII_BETWEEN = new RegExp(`^(?:[\\s -~]|${FULL_WIDTH_SEPARATOR.source})*$`);

/** The part of an entry in which a full-width separator must be a mistake, unlike in Chinese text or a password. */
function mistypedPart({ key, written }: ConfigEntry, spec: KeySpec<unknown> | undefined): string {
  if (spec === undefined) return AFTER_KEY.test(key) ? key : '';
  if (/^[＝：]/.test(written)) return written;
  return spec.secret !== true && ONLY_ASCII_BETWEEN.test(written) ? written : '';
}
