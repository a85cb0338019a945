import type { Files } from '@batonmq/host';
import { ConfigError } from './config-error';
import type { LoadedConfig } from './load-config-file';
import type { LostKey } from './lost-keys';
import { formatProperties } from './properties';

type Disk = Pick<Files, 'stat' | 'list'>;

/** The files and directories in which a server with these unparsed values keeps its state, by key. */
export type DataPaths = (map: ReadonlyMap<string, string>) => Readonly<Record<string, readonly string[]>>;

/** What a shell or a template would have replaced, or what escapes have made of a Windows path. */
const UNINTENDED: readonly (readonly [RegExp, what: string, hint: string])[] = [
  [/^['‘’]|['‘’]$|["“”]/, 'quotes', 'remove them'],
  [/\s#/, 'a comment', 'a comment needs its own line'],
  [/^~/, 'a leading ~', 'write the full path'],
  [/\$\{|(^|\/)\$[a-z_]|^%\w+%/i, 'a variable', 'variables are not expanded; write the full path'],
  [/\p{Cc}/u, 'a control character', 'a backslash starts an escape; write / or \\\\'],
  [/\p{Cf}/u, 'an invisible character', 'type the line again instead of pasting it'],
  [/^[a-z]:[^\\/]/i, 'no separator after its drive', 'a backslash starts an escape; write / or \\\\'],
];

/** The encodings in which a file may have been saved while it was read as ISO 8859-1. */
const EARLIER_ENCODINGS = ['utf-8', 'gb18030', 'big5', 'shift_jis', 'euc-kr'];

/**
 * Keeps a server from starting with empty state because its path was misread, now or earlier.
 * @param map the values in effect, which flags may have changed
 * @param file what they were loaded from
 * @throws ConfigError CONFIG_INVALID
 */
export function rejectMisreadPaths(
  files: Disk,
  pathsOf: DataPaths,
  map: ReadonlyMap<string, string>,
  file?: LoadedConfig,
): void {
  const overrides = [...map].filter(([key, value]) => file?.map.get(key) !== value);
  const javaValues = [...(file?.forJava ?? [])].map(([key, value]) => [key, untrimmable(value)] as const);
  const forJava = pathsOf(new Map([...javaValues, ...overrides]));

  for (const [key, paths] of Object.entries(pathsOf(map))) {
    const isFromFile = file?.map.get(key) === map.get(key);
    for (const lost of isFromFile ? (file?.lost ?? []) : []) {
      if (lost.key === key) rejectSwallowed(files, pathsOf, map, lost);
    }

    if (!map.has(key)) continue;
    for (const [index, path] of paths.entries()) {
      const own = contentOf(files, path);
      if (own === Content.Data) continue;
      const others = [forJava[key]?.[index] ?? path, ...garbledForms(files, path)];
      const earlier = others.find((other) => contentOf(files, other) > own);
      if (earlier !== undefined) {
        const isKeyHidden = file?.map.has(key) === true && !file.forJava.has(key);
        throw otherReadingError(key, path, earlier, paths.with(index, earlier).join(','), isKeyHidden);
      }
      rejectUnintended(key, path, file?.lost.find(({ swallowedBy }) => swallowedBy === key)?.key);
    }
  }
}

/** Values are trimmed of Unicode spaces, but the name of a directory may end in one. */
const untrimmable = (path: string): string => path.replace(/\s$/, '$&/');

/** A line that may be a comment on purpose stops the start only if the data is where it says. */
function rejectSwallowed(files: Disk, pathsOf: DataPaths, map: ReadonlyMap<string, string>, lost: LostKey): void {
  const { key, swallowedValue, message, hint } = lost;
  if (!swallowedValue) return;
  const hasData = (path: string): boolean => contentOf(files, path) === Content.Data;
  const used = pathsOf(map)[key] ?? [];
  if (used.some(hasData)) return;

  const meant = pathsOf(new Map([...map, [key, swallowedValue]]))[key] ?? [];
  const isOnlyLine = !lost.mayBeComment && !map.has(key);
  if (!isOnlyLine && !meant.some(hasData)) return;
  const found = used.join(',');
  const expected = meant.join(',');
  throw new ConfigError(
    'CONFIG_INVALID',
    `${message}, so ${JSON.stringify(found)}, which has no data, would be used instead of ${JSON.stringify(expected)}`,
    { key, found, hint },
  );
}

/** An empty directory counts for less than a store, because the operator may have created it for the server. */
const Content = { Missing: 0, Empty: 1, Data: 2 } as const;

function contentOf(files: Disk, path: string): number {
  try {
    const kind = files.stat(path)?.kind;
    if (kind === undefined) return Content.Missing;
    const isEmpty = kind === 'directory' && files.list(path).every((name) => name === 'lost+found');
    return isEmpty ? Content.Empty : Content.Data;
  } catch {
    // The server reports its own path if it cannot use it, and has never used another that it cannot read.
    return Content.Missing;
  }
}

/**
 * The paths that RocketMQ or an earlier build made of the same text. The file may have been converted since, so its
 * present bytes do not tell. A JVM without a UTF-8 locale writes `?` for each byte.
 */
function garbledForms(files: Disk, path: string): string[] {
  if (!/\P{ASCII}/u.test(path)) return [];
  let parents = [''];
  for (const name of path.split('/')) {
    const marks = Buffer.from(name)
      .toString('latin1')
      .replace(/\P{ASCII}/gu, '?');
    const formsIn = (parent: string): string[] =>
      marks === name
        ? [name]
        : [name, ...namesIn(files, parent).filter((one) => one === marks || isGarbled(one, name))];
    parents = parents.flatMap((parent) => formsIn(parent).map((one) => `${parent}${one}/`));
  }
  return parents.map((one) => one.slice(0, -1));
}

function namesIn(files: Disk, directory: string): string[] {
  try {
    return files.list(directory || '.');
  } catch {
    return [];
  }
}

function isGarbled(found: string, name: string): boolean {
  if (!/[\x80-\xff]/.test(found) || /[\u0100-\uffff]/.test(found)) return false;
  const bytes = Buffer.from(found, 'latin1');
  return EARLIER_ENCODINGS.some((encoding) => new TextDecoder(encoding).decode(bytes) === name);
}

const otherReadingError = (
  key: string,
  path: string,
  earlier: string,
  value: string,
  isKeyHidden: boolean,
): ConfigError =>
  new ConfigError(
    'CONFIG_INVALID',
    `${key} is ${JSON.stringify(path)}, which has no data, but ${JSON.stringify(earlier)} exists. RocketMQ or an ` +
      'earlier build has read the same line as that path, because of the encoding of the file or an invisible character',
    {
      key,
      found: path,
      hint: `${isKeyHidden ? 'if that data belongs to another server, remove the byte order mark or the invisible character next to the key; otherwise ' : ''}move the data to the first path, or save the file as UTF-8 without a byte order mark, with this line: ${formatProperties([[key, untrimmable(value)]]).trim()}`,
    },
  );

function rejectUnintended(key: string, path: string, swallowedKey: string | undefined): void {
  const [, what, hint] = swallowedKey
    ? [undefined, `the key ${swallowedKey} in it`, 'start a new line with that key']
    : (UNINTENDED.find(([pattern]) => pattern.test(path)) ?? []);
  if (what === undefined) return;
  throw new ConfigError('CONFIG_INVALID', `${key} has ${what}, so nothing is created at ${JSON.stringify(path)}`, {
    key,
    found: path,
    hint,
  });
}
