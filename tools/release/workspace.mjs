import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const ROOT = resolve(import.meta.dirname, '../..');
/** What `release:pack` writes and `release:publish` reads. */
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

/** Returns `{ directory, manifest }` of the public packages, each after those it depends on. */
export function publicPackages(root = ROOT) {
  const all = readdirSync(join(root, 'packages'))
    .map((name) => `packages/${name}`)
    .filter((directory) => existsSync(join(root, directory, 'package.json')))
    .map((directory) => ({ directory, manifest: readJson(root, directory, 'package.json') }))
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
