import { existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Files } from '@batonmq/host';

/** Contents by relative path. */
export type FileSet = Map<string, Buffer>;

/** Larger files are preallocated and almost empty, so they are committed with gzip. */
const MAX_PLAIN_BYTES = 32 << 10;

const FIXTURES = join(__dirname, 'fixtures');

export const fixtureDirectory = (name: string): string => join(FIXTURES, name);

/** The committed fixtures whose names match. */
export const fixtureNames = (pattern: RegExp): string[] => readdirSync(FIXTURES).filter((name) => pattern.test(name));

export function readFixture(directory: string): FileSet {
  const set: FileSet = new Map();
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
    if (!statSync(join(directory, name)).isFile()) continue;
    const path = name.replaceAll(sep, '/');
    const bytes = readFileSync(join(directory, name));
    set.set(path.replace(/\.gz$/, ''), path.endsWith('.gz') ? gunzipSync(bytes) : bytes);
  }
  return set;
}

/** Leaves an existing fixture alone, because it may be released. */
export function writeNewFixture(directory: string, set: FileSet): void {
  if (existsSync(directory)) return;
  for (const [name, bytes] of set) {
    const path = join(directory, name);
    mkdirSync(dirname(path), { recursive: true });
    if (bytes.length > MAX_PLAIN_BYTES) writeFileSync(`${path}.gz`, gzipSync(bytes));
    else writeFileSync(path, bytes);
  }
}

/** Copies a directory of a simulated disk. */
export function copyFromDisk(files: Files, root: string, prefix = ''): FileSet {
  const entries = files.list(`${root}/${prefix}`).flatMap((name): [string, Buffer][] => {
    const path = `${root}/${prefix}${name}`;
    if (files.stat(path)?.kind === 'directory') return [...copyFromDisk(files, root, `${prefix}${name}/`)];
    return [[prefix + name, Buffer.from(files.readAll(path) as Buffer)]];
  });
  return new Map(entries);
}

export function copyToDisk(files: Files, root: string, set: FileSet): void {
  for (const [name, bytes] of set) {
    const path = `${root}/${name}`;
    files.makeDirs(path.slice(0, path.lastIndexOf('/')));
    files.replace(path, bytes);
  }
}
