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
  for (const [key, paths] of Object.entries(pathsOf(map))) {
    const isFromFile = file?.map.get(key) === map.get(key);
    for (const lost of isFromFile ? (file?.lost ?? []) : []) {
      if (lost.key === key) rejectSwallowed(files, pathsOf, map, lost);
    }

    if (!map.has(key)) continue;
    for (const [index, path] of paths.entries()) {
      const own = contentOf(files, path);
      if (own === Content.Data) continue;
      const earlier = javaForms(path).find((other) => contentOf(files, other) > own);
      if (earlier !== undefined) throw otherReadingError(key, path, earlier, paths.with(index, earlier).join(','));
      rejectUnintended(key, path, file?.lost.find(({ swallowedBy }) => swallowedBy === key)?.key);
    }
  }
}

/** Values are trimmed of Unicode spaces, but the name of a directory may end in one. */
const untrimmable = (path: string): string => path.replace(/\s$/, '$&/');

/** A path inside another value stops the start, unless the path in effect has data or is set on purpose. */
function rejectSwallowed(files: Disk, pathsOf: DataPaths, map: ReadonlyMap<string, string>, lost: LostKey): void {
  const { key, swallowedValue, message, hint } = lost;
  if (!swallowedValue) return;
  const hasData = (path: string): boolean => contentOf(files, path) === Content.Data;
  const used = pathsOf(map)[key] ?? [];
  if (used.some(hasData)) return;

  const meant = pathsOf(new Map([...map, [key, swallowedValue]]))[key] ?? [];
  if (map.has(key) && !meant.some(hasData)) return;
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

/** RocketMQ reads its file as ISO 8859-1, and a JVM without a UTF-8 locale then writes `?` for each such character. */
function javaForms(path: string): string[] {
  const read = Buffer.from(path).toString('latin1');
  return [read, read.replace(/\P{ASCII}/gu, '?')];
}

const otherReadingError = (key: string, path: string, earlier: string, value: string): ConfigError =>
  new ConfigError(
    'CONFIG_INVALID',
    `${key} is ${JSON.stringify(path)}, which has no data, but ${JSON.stringify(earlier)} exists. RocketMQ reads ` +
      'the same line as that path, because it does not read UTF-8',
    {
      key,
      found: path,
      hint: `move the data to the first path, or write this line: ${formatProperties([[key, untrimmable(value)]]).trim()}`,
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
