import { Properties, type PropertiesNode } from 'properties-file/parser';
import { ConfigError } from './config-error';
import { LINE_END } from './read-text';

const CONTROLS: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t', '\f': '\\f' };

/**
 * Parses Java properties text: `#` and `!` comments, escapes, continuation lines, and `=`, `:` or whitespace as
 * separator. The last entry of a key wins. Unlike in Java, values are trimmed:
 * RocketMQ silently misreads a number or `true` followed by a space.
 *
 * @param source name of the input in error messages
 * @throws ConfigError CONFIG_UNREADABLE for a malformed `\uXXXX` escape, which Java also rejects
 * @source java.util.Properties.load
 */
export function parseProperties(text: string, source = 'properties'): Map<string, string> {
  return new Map(parseLines(text, source).entries.map(({ key, value }) => [key, value]));
}

/** A setting in a file. Lines count from 1. */
export interface ConfigEntry {
  readonly key: string;
  readonly value: string;
  /** The value as it stands in the file, with its escapes. */
  readonly written: string;
  readonly line: number;
  readonly lastLine: number;
}

/** The content of a configuration file in its order, with repeated keys. */
export interface ConfigLines {
  readonly entries: readonly ConfigEntry[];
  readonly comments: readonly { readonly text: string; readonly line: number }[];
}

/** Like {@link parseProperties}, but keeps the lines, repeated keys and comments. */
export function parseLines(text: string, source: string): ConfigLines {
  const nodes = nodesOf(text);
  const lines = text.split(LINE_END);
  if (nodes !== undefined) return linesOf(nodes, lines);

  const line = lines.findIndex((one) => nodesOf(one) === undefined) + 1;
  throw new ConfigError('CONFIG_UNREADABLE', `${source}, line ${line}: \\u is not followed by four hex digits`, {
    hint: 'write a literal backslash as \\\\',
  });
}

/** @returns undefined for a malformed escape, of which the parser gives no position */
function nodesOf(text: string): readonly PropertiesNode[] | undefined {
  try {
    return new Properties(text).nodes;
  } catch {
    return undefined;
  }
}

function linesOf(nodes: readonly PropertiesNode[], lines: readonly string[]): ConfigLines {
  const entries = nodes
    .filter((node) => node.type === 'property')
    .map(({ key, value, escapedValue, startingLineNumber, endingLineNumber }) => ({
      key,
      value: value.trim(),
      written: escapedValue,
      line: startingLineNumber,
      lastLine: endingLineNumber,
    }))
    .filter(({ key, written }) => key !== '' || written !== '');
  const comments = [
    ...nodes.filter((node) => node.type === 'comment').map(({ lineNumber }) => lineNumber),
    ...entries.filter(({ key }) => isMeantAsComment(key)).map(({ lastLine }) => lastLine),
  ];
  return { entries, comments: comments.map((line) => ({ text: lines[line - 1] ?? '', line })) };
}

/** Whether an entry is a comment that Java reads as an unknown key: of another language, or after a Unicode space. */
export const isMeantAsComment = (key: string): boolean => /^\s*(\/\/|;|#)/.test(key);

/**
 * Formats entries as `key=value` lines sorted by key, readable by {@link parseProperties} and by Java. Non-ASCII
 * characters are escaped as `\uXXXX`, because Java reads ISO 8859-1. Undefined values are omitted.
 */
export function formatProperties(properties: Iterable<readonly [string, unknown]>): string {
  return [...properties]
    .filter(([, value]) => value !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : Number(a > b)))
    .map(([key, value]) => `${escaped(key, /[\\ =:#!]/g)}=${escaped(String(value), /\\|^[ #!]/g)}\n`)
    .join('');
}

function escaped(text: string, special: RegExp): string {
  return text.replace(special, '\\$&').replace(/[^ -~]/g, (char) => {
    return CONTROLS[char] ?? `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}
