import type { Files } from '@batonmq/host';
import { ConfigError } from './config-error';
import { FULL_WIDTH_SEPARATOR, fullWidthHint } from './full-width';
import { parseJsonLines } from './json-lines';
import type { KeySpec } from './key-spec';
import { findLostKeys, rejectGluedSettings, rejectLostSecurity, type LostKey } from './lost-keys';
import { isMeantAsComment, parseLines, type ConfigEntry } from './properties';
import { mergedKeys } from './read-config';
import { invalidTextError, isValidText, readTextFile } from './read-text';
import type { AnySchema } from './schema';

/** Spaces that Java does not know, including those without a width. Text from web pages and input methods has them. */
const UNICODE_SPACE = /[\u00a0\u1680\u2000-\u200d\u202f\u205f\u2060\u3000\ufeff]/;

/** RocketMQ makes a directory of such bytes, which the converted file no longer names. */
const GARBLED_PATH_HINT = 'if RocketMQ has used this path, also rename its directory, whose name is garbled';

/** RocketMQ's proxy reads JSON, so ours takes both: JSON if the name ends in `.json`. */
export type ConfigFormat = 'properties' | 'properties or JSON';

/** The content of a configuration file. */
export interface LoadedConfig {
  /** Unparsed values by key. */
  readonly map: ReadonlyMap<string, string>;
  /** The line of each key, from 1. */
  readonly lines: ReadonlyMap<string, number>;
  /** The settings that do not take effect. The caller must report them. */
  readonly lost: readonly LostKey[];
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
  const text = readTextFile(files, path, `configuration file ${path}`);
  if (text === undefined) {
    throw new ConfigError('CONFIG_NOT_FOUND', `configuration file ${path} does not exist`, {
      hint: 'check the path given with -c',
    });
  }
  return readConfigText(text, path, schemas, format);
}

/** Like {@link loadConfigLines}, for a file that is not written yet. */
export function readConfigText(
  text: string,
  path: string,
  schemas: readonly AnySchema[],
  format: ConfigFormat = 'properties',
): LoadedConfig {
  const known = mergedKeys(schemas);
  const isJson = format === 'properties or JSON' && path.toLowerCase().endsWith('.json');
  const content = isJson ? parseJsonLines(text, path, known.keys()) : parseLines(text, path);
  for (const entry of content.entries) {
    if (!isMeantAsComment(entry.key)) checkEntry(entry, known.get(entry.key), path);
  }

  rejectGluedSettings(content, known, path);
  const lost = findLostKeys(content, known, path);
  rejectLostSecurity(lost);
  const lines = new Map(content.entries.map(({ key, line }) => [key, line]));
  return { map: new Map(content.entries.map(({ key, value }) => [key, value])), lines, lost };
}

function checkEntry(entry: ConfigEntry, spec: KeySpec<unknown> | undefined, path: string): void {
  const { key, value, written, line } = entry;
  if (!isValidText(key + written)) throw invalidTextError(path, line, /Path/.test(key) ? GARBLED_PATH_HINT : undefined);

  const afterKey = spec === undefined ? '' : (/^[^ -~]+(?= *[=:])/.exec(written)?.[0] ?? '');
  const isBlankOrComment = /^(#|$)/.test(key.trim() + value);
  if (UNICODE_SPACE.test(key + afterKey) && !isBlankOrComment) {
    throw new ConfigError('CONFIG_UNREADABLE', `${path}, line ${line}: the key has a Unicode space next to it`, {
      hint: 'it may be invisible; type the line again with ordinary spaces',
    });
  }

  // Otherwise every member would be an unknown key, and the server would start on its defaults.
  if (key.startsWith('{')) {
    throw new ConfigError('CONFIG_UNREADABLE', `${path}, line ${line}: expected key=value, found JSON`, {
      hint: 'only the proxy reads JSON, from a file whose name ends in .json; otherwise write each key as a line such as listenPort=10911',
    });
  }

  const hint = fullWidthHint(mistypedPart(entry, spec));
  if (hint !== undefined) {
    const name = /^[\w.-]*/.exec(key)?.[0];
    throw new ConfigError('CONFIG_UNREADABLE', `${path}, line ${line}: ${name} has a full-width separator`, { hint });
  }
}

const AFTER_KEY = new RegExp(`^[\\w.-]+${FULL_WIDTH_SEPARATOR.source}`);
const ONLY_ASCII_BETWEEN = new RegExp(`^(?:[\\s -~]|${FULL_WIDTH_SEPARATOR.source})*$`);

/** The part of an entry in which a full-width separator must be a mistake, unlike in Chinese text or a password. */
function mistypedPart({ key, written }: ConfigEntry, spec: KeySpec<unknown> | undefined): string {
  if (spec === undefined) return AFTER_KEY.test(key) ? key : '';
  if (/^[＝：]/.test(written)) return written;
  return spec.secret !== true && ONLY_ASCII_BETWEEN.test(written) ? written : '';
}
