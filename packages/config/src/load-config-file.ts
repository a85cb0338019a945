import { parse as parseJson5 } from 'json5';
import { type Files, textOf } from '@batonmq/host';
import { ConfigError } from './config-error';
import { propertyEntries, type ConfigEntry } from './properties';
import { type AnySchema } from './schema';

const JSON_START = /^(?:\s|\/\/[^\n]*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*\{/;

/**
 * Loads a properties file, or a JSON object (the format of RocketMQ's proxy) if the name ends in `.json` or the content
 * starts with `{` after any comments. Properties that are not valid UTF-8 are decoded as ISO 8859-1, which
 * RocketMQ wrote before 5.x. Like fastjson, the JSON parser accepts comments, single quotes and trailing commas.
 * @param schemas JSON keys are matched to their keys, ignoring case, `_` and `-`
 * @returns unparsed values by key
 * @throws ConfigError CONFIG_NOT_FOUND, CONFIG_UNREADABLE
 */
export function loadConfigFile(
  files: Pick<Files, 'readAll' | 'stat'>,
  path: string,
  schemas: readonly AnySchema[] = [],
): Map<string, string> {
  return loadConfigLines(files, path, schemas).map;
}

/** Like {@link loadConfigFile}, and also returns the line of each key, from 1. */
export function loadConfigLines(
  files: Pick<Files, 'readAll' | 'stat'>,
  path: string,
  schemas: readonly AnySchema[],
): { map: Map<string, string>; lines: Map<string, number | undefined> } {
  const entries = parseFile(readBytes(files, path), path, schemas);
  return {
    map: new Map(entries.map(({ key, value }) => [key, value])),
    lines: new Map(entries.map(({ key, line }) => [key, line])),
  };
}

function parseFile(bytes: Buffer, path: string, schemas: readonly AnySchema[]): ConfigEntry[] {
  if (bytes.includes(0)) {
    throw new ConfigError('CONFIG_UNREADABLE', `configuration file ${path} is not text: it contains a zero byte`, {
      hint: 'it must be a properties file in UTF-8',
    });
  }
  const utf8 = bytes.toString('utf8');
  if (path.endsWith('.json') || JSON_START.test(utf8)) return parseObject(utf8, path, schemas);
  return propertyEntries(utf8.includes('\uFFFD') ? bytes.toString('latin1') : utf8, path);
}

function readBytes(files: Pick<Files, 'readAll' | 'stat'>, path: string): Buffer {
  let bytes: Buffer | undefined;
  try {
    if (files.stat(path)?.kind === 'directory') throw new Error('it is a directory');
    bytes = files.readAll(path);
  } catch (cause) {
    throw new ConfigError('CONFIG_UNREADABLE', `configuration file ${path} cannot be read: ${textOf(cause)}`, {
      cause,
    });
  }
  if (bytes !== undefined) return bytes;
  throw new ConfigError('CONFIG_NOT_FOUND', `configuration file ${path} does not exist`, {
    hint: 'check the path given with -c',
  });
}

function parseObject(text: string, path: string, schemas: readonly AnySchema[]): ConfigEntry[] {
  let value: unknown;
  try {
    value = parseJson5(text);
  } catch (cause) {
    throw new ConfigError('CONFIG_UNREADABLE', `configuration file ${path} is not JSON: ${textOf(cause)}`, { cause });
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new ConfigError('CONFIG_UNREADABLE', `configuration file ${path} is not a JSON object`, {
      hint: '{"namesrvAddr": "host:port"}',
    });
  }
  const known = new Map(schemas.flatMap(({ keys }) => Object.keys(keys).map((key) => [normalized(key), key])));
  const lines = memberLines(text);
  return Object.entries(value)
    .filter(([, one]) => one !== null)
    .map(([key, one]) => ({
      key: known.get(normalized(key)) ?? key,
      value: typeof one === 'string' ? one : JSON.stringify(one),
      line: lines.get(key),
    }));
}

/** The parser gives no positions, so this finds the last line in which each name stands before a colon. */
function memberLines(text: string): Map<string, number> {
  const lines = new Map<string, number>();
  for (const [index, line] of text.split('\n').entries()) {
    for (const [, name = ''] of line.matchAll(/(?:^|[{,])\s*["']?([\w.-]+)["']?\s*:/g)) lines.set(name, index + 1);
  }
  return lines;
}

const normalized = (key: string): string => key.toLowerCase().replace(/[_-]/g, '');
