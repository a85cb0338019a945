import { execSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';

export const ROOT = resolve(import.meta.dirname, '../..');
/** What `release-pack` writes and `release-publish` reads. */
export const OUT = join(ROOT, 'dist/release');

/** The versions outside the workspace's manifests. The chart's `appVersion` is the tag of its image. */
export const VERSION_FIELDS = [
  { file: 'deploy/helm/batonmq/Chart.yaml', field: /(?<=^version: ).+/m },
  { file: 'deploy/helm/batonmq/Chart.yaml', field: /(?<=^appVersion: ).+/m },
  { file: 'deploy/docker/Dockerfile', field: /(?<=org\.opencontainers\.image\.version=")[^"]+/ },
  ...['jest', 'node-test', 'vitest'].map((runner) => ({
    file: `packages/testing/examples/${runner}/package.json`,
    field: /(?<="@batonmq\/\w+": "\^)[^"]+/g,
  })),
];

export const readJson = (...path) => JSON.parse(readFileSync(join(...path), 'utf8'));

/** Returns `{ directory, shortName, manifest }` of the public packages, each after those it depends on. */
export function publicPackages(root = ROOT) {
  const all = readdirSync(join(root, 'packages'))
    .map((name) => `packages/${name}`)
    .filter((directory) => existsSync(join(root, directory, 'package.json')))
    .map((directory) => ({
      directory,
      shortName: basename(directory),
      manifest: readJson(root, directory, 'package.json'),
    }))
    .filter(({ manifest }) => manifest.private !== true);
  const ordered = new Set();
  const add = (one) => {
    if (ordered.has(one)) return;
    const { dependencies, peerDependencies } = one.manifest;
    all.filter(({ manifest }) => manifest.name in { ...dependencies, ...peerDependencies }).forEach(add);
    ordered.add(one);
  };
  all.forEach(add);
  return [...ordered];
}

/** Returns the packages with those of `all` that they depend on, but without optional peers. */
export function withDependencies(packages, all) {
  const found = new Set(packages);
  for (const { manifest } of found) {
    for (const other of all) if (other.manifest.name in { ...manifest.dependencies }) found.add(other);
  }
  return [...found];
}

function editBuiltFiles(directory, edit) {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  for (const file of files.filter((name) => /\.([cm]?js|html)$/.test(name))) {
    const path = join(directory, file);
    writeFileSync(path, edit(readFileSync(path, 'utf8')));
  }
}

/**
 * Packs copies of the packages, with the given `manifest`. `readme` and `editCode(text)`, which is applied to each
 * built script and page, are optional. The clone is not changed.
 * @returns `{ name, version, filename, integrity }` for each, in the same order
 */
export function packInto(destination, packages) {
  const staging = mkdtempSync(join(tmpdir(), 'batonmq-pack-'));
  try {
    const folders = packages.map(({ directory, manifest, readme, editCode }) => {
      const copy = join(staging, directory);
      const filter = (path) => !['node_modules', 'out-tsc'].includes(basename(path));
      cpSync(join(ROOT, directory), copy, { recursive: true, filter });
      writeFileSync(join(copy, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
      if (readme !== undefined) writeFileSync(join(copy, 'README.md'), readme);
      if (editCode !== undefined) editBuiltFiles(join(copy, 'dist'), editCode);
      return `./${directory}`;
    });
    const command = `npm pack --json --pack-destination "${resolve(destination)}" ${folders.join(' ')}`;
    const report = Object.values(JSON.parse(String(execSync(command, { cwd: staging, maxBuffer: 1 << 28 }))));
    return packages.map(({ manifest }) => report.find(({ name }) => name === manifest.name));
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}
