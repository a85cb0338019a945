// Copies built packages with their dependencies out of the workspace, in the layout that they have there.
import { cpSync, existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { ROOT, readJson } from '../release/workspace.mjs';

const isOurs = (name) => /^(@batonmq\/|batonmq$)/.test(name);

/** Finds an installed package as Node.js does, but without resolving workspace links. */
function locate(name, from) {
  const path = join(from, 'node_modules', name);
  if (existsSync(path)) return path;
  return from === ROOT ? undefined : locate(name, dirname(from));
}

/**
 * Returns the directories of the packages and all their runtime dependencies, with the optional peers of ours.
 * @param {string[]} directories in the workspace's `node_modules`
 * @returns {Set<string>}
 */
function withDependencies(directories) {
  const found = new Set(directories);
  for (const directory of found) {
    const manifest = readJson(directory, 'package.json');
    const { dependencies = {}, optionalDependencies = {}, peerDependencies = {}, peerDependenciesMeta } = manifest;
    const peers = Object.keys(peerDependencies).filter(
      (name) => isOurs(manifest.name) || !peerDependenciesMeta?.[name]?.optional,
    );
    for (const name of [...Object.keys({ ...dependencies, ...optionalDependencies }), ...peers]) {
      const path = locate(name, directory);
      if (path !== undefined) found.add(path);
      else if (!(name in optionalDependencies)) throw new Error(`${name} is not installed: run npm ci`);
    }
  }
  return found;
}

/**
 * Fills `node_modules` in the destination.
 * @param {string[]} names the packages that are run or imported
 * @param {string} destination
 * @param {RegExp} omitted the names of the files to leave out
 */
export function copyPackages(names, destination, omitted) {
  const filter = (path) => basename(path) !== 'node_modules' && !omitted.test(basename(path));
  for (const directory of withDependencies(names.map((name) => join(ROOT, 'node_modules', name)))) {
    const { name, files } = readJson(directory, 'package.json');
    const entries = isOurs(name) ? ['package.json', ...files.filter((entry) => !/^(!|src$)/.test(entry))] : ['.'];
    for (const entry of entries) {
      const copy = join(destination, relative(ROOT, directory), entry);
      cpSync(join(realpathSync(directory), entry), copy, { recursive: true, filter });
    }
  }
}
