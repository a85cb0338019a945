// Writes the tarballs of some packages, and of the BatonMQ packages that they depend on, to vendor/batonmq in the
// current directory: node tools/release/tarballs.mjs <package>... Needs a build. See docs/start/install.md.
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, packInto, publicPackages, readJson, withDependencies } from './workspace.mjs';

const VENDOR = 'vendor/batonmq';

function fail(text) {
  console.error(text);
  process.exit(1);
}

/** A package manager fetches each of these from the registry, unless it is given a tarball. */
function projectDependencies() {
  if (!existsSync('package.json')) return {};
  const { dependencies, devDependencies, optionalDependencies } = readJson('package.json');
  return { ...dependencies, ...devDependencies, ...optionalDependencies };
}

const all = publicPackages();
const usage = `usage: node tarballs.mjs <package>...\npackages: ${all.map(({ shortName }) => shortName).join(' ')}`;
const wanted = process.argv
  .slice(2)
  .map(
    (name) =>
      all.find(({ shortName, manifest }) => [shortName, manifest.name].includes(name)) ??
      fail(`there is no package ${name}\n${usage}`),
  );
if (wanted.length === 0) fail(usage);
const packages = withDependencies(wanted, all);
const omitted = all.filter((one) => one.manifest.name in projectDependencies() && !packages.includes(one));
if (omitted.length > 0) {
  const names = omitted.map(({ shortName }) => shortName).join(' ');
  fail(`package.json also depends on BatonMQ packages that would have no tarball; add these names: ${names}`);
}
if (!packages.every(({ directory, manifest }) => existsSync(join(ROOT, directory, manifest.main)))) {
  fail(`the packages are not built: run "npm ci" and "npm run build" in ${ROOT}`);
}

/**
 * npm and pnpm look up a dependency in the registry even if the project has its tarball, but take a peer from the
 * project. So BatonMQ's packages become peers of each other. npm also looks up optional peers that the project lacks.
 */
function withoutLookups(manifest) {
  const isIn = (list, name) => list.some((one) => one.manifest.name === name);
  const dependencies = { ...manifest.dependencies };
  const peerDependencies = { ...manifest.peerDependencies };
  const peerDependenciesMeta = { ...manifest.peerDependenciesMeta };
  for (const [name, range] of Object.entries({ ...dependencies, ...peerDependencies })) {
    if (!isIn(all, name)) continue;
    delete dependencies[name];
    if (isIn(packages, name)) peerDependencies[name] = range;
    else for (const table of [peerDependencies, peerDependenciesMeta]) delete table[name];
  }
  return { ...manifest, dependencies, peerDependencies, peerDependenciesMeta };
}

mkdirSync(VENDOR, { recursive: true });
// Tarballs of an earlier version would be installed together with the new ones.
for (const file of readdirSync(VENDOR)) if (/^batonmq-.*\.tgz$/.test(file)) rmSync(join(VENDOR, file));
const tarballs = packInto(
  VENDOR,
  packages.map((one) => ({ ...one, manifest: withoutLookups(one.manifest) })),
);
console.log(
  `${tarballs.length} tarballs are in ${VENDOR}; install them as ${join(ROOT, 'docs/start/install.md')} describes`,
);
