// Publishes all packages to a loopback registry, then tests them from an empty project: installs and imports them, runs
// each program with npx, and starts sample deployments. Needs a build (npm run build).
import { execFile } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { fileURLToPath } from 'node:url';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { openRegistry } from './registry.mjs';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const VERSION = '99.0.0';
const directory = mkdtempSync(join(tmpdir(), 'batonmq-publishing-'));
const registry = await openRegistry();
const problems = [];

const runFile = promisify(execFile);
const run = (command, args, cwd, env = {}) =>
  runFile(command, args, { cwd, env: { ...process.env, ...env }, maxBuffer: 1 << 28 }).catch((error) => {
    throw new Error(`${command} ${args.join(' ')}:\n${error.stdout}\n${error.stderr}`);
  });

/** Copies the built working tree, so versions can be changed. */
async function copyOfTheTree() {
  const copy = join(directory, 'release');
  const { stdout } = await run('git', ['ls-files', '-co', '--exclude-standard'], ROOT);
  for (const file of stdout.split('\n').filter((file) => file !== '' && existsSync(join(ROOT, file))))
    cpSync(join(ROOT, file), join(copy, file));
  for (const name of readdirSync(join(copy, 'packages')))
    if (existsSync(join(ROOT, 'packages', name, 'dist')))
      cpSync(join(ROOT, 'packages', name, 'dist'), join(copy, 'packages', name, 'dist'), { recursive: true });
  symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'));
  return copy;
}

async function publishAll(copy) {
  const nx = (...args) => run(process.execPath, ['tools/nx.mjs', 'release', ...args], copy);
  await nx('version', VERSION);
  appendFileSync(join(copy, '.npmrc'), `${registry.url.slice(5)}:_authToken=any\n`);
  await nx('publish', `--registry=${registry.url}`);
}

/** Checks a tarball for stray files, and its types and entry points in every module resolution mode. */
async function checkArchive(name, archive) {
  const tarball = new Uint8Array(archive).buffer;
  const { messages, pkg } = await publint({ pack: { tarball }, strict: true });
  problems.push(...messages.map((message) => `${name}: ${formatMessage(message, pkg)}`));
  const unpacked = createPackageFromTarballData(new Uint8Array(archive));
  const files = unpacked.listFiles().map((file) => file.split('/').at(-1));
  problems.push(
    ...['README.md', 'LICENSE'].filter((file) => !files.includes(file)).map((file) => `${name} lacks ${file}`),
  );
  const stray = unpacked.listFiles().filter((file) => /tsbuildinfo|\.spec\./.test(file));
  problems.push(...stray.map((file) => `${name}: ${file} does not belong there`));
  const types = await checkPackage(unpacked);
  // node10 resolution ignores `exports` and finds only the main entry.
  const real = ('problems' in types ? types.problems : []).filter(
    (one) => !('resolutionKind' in one && one.resolutionKind === 'node10'),
  );
  problems.push(...real.map((problem) => `${name}: types: ${JSON.stringify(problem)}`));
}

/** Creates an empty project that uses the loopback registry. */
function emptyProject(name) {
  const folder = join(directory, name);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'stranger', private: true }));
  writeFileSync(join(folder, '.npmrc'), `@batonmq:registry=${registry.url}\n`);
  return folder;
}

/** Clients and admin tools must not need install scripts. */
async function checkScripts() {
  const folder = emptyProject('clients');
  const wanted = ['@batonmq/client', '@batonmq/mqadmin'].map((name) => `${name}@${VERSION}`);
  await run(
    'npm',
    ['install', '--package-lock-only', '--no-audit', '--no-fund', '--prefer-offline', ...wanted],
    folder,
  );
  const { packages } = JSON.parse(readFileSync(join(folder, 'package-lock.json'), 'utf8'));
  for (const [path, { hasInstallScript }] of Object.entries(packages))
    if (hasInstallScript) problems.push(`client or mqadmin bring ${path}, which has an install script`);
}

async function useAsThirdParty(manifests) {
  const folder = emptyProject('sample-apps');
  cpSync(join(ROOT, 'tools/publishing/sample-apps'), folder, { recursive: true });
  const scoped = ({ name }) => name.startsWith('@');
  const wanted = manifests.map((one) => (scoped(one) ? `${one.name}@${VERSION}` : one.dist.tarball));
  await run('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', ...wanted], folder);
  const names = manifests.map(({ name }) => name);
  const each = (line) => names.map(line).join('\n');
  const complain = (what, name) => `if (Object.keys(${what}).length === 0) throw new Error('${name} exports nothing');`;
  writeFileSync(
    join(folder, 'all.cjs'),
    each((name) => complain(`require('${name}')`, name)),
  );
  writeFileSync(
    join(folder, 'all.mjs'),
    each((name, i) => `import * as p${i} from '${name}';\n${complain(`p${i}`, name)}`),
  );
  await run(process.execPath, ['all.cjs'], folder);
  await run(process.execPath, ['all.mjs'], folder);
  for (const bin of manifests.flatMap(({ bin }) => Object.keys(bin ?? {}))) {
    const { stdout } = await run('npx', ['--no', bin, '--help'], folder);
    if (!/usage|options|commands/i.test(stdout))
      problems.push(`npx ${bin} --help says ${JSON.stringify(stdout.slice(0, 200))}`);
  }
  process.stdout.write((await run(process.execPath, ['try.mjs'], folder)).stdout);
}

try {
  mkdirSync(join(directory, 'release'));
  const copy = await copyOfTheTree();
  await publishAll(copy);
  const expected = readdirSync(join(ROOT, 'packages'))
    .map((name) => JSON.parse(readFileSync(join(ROOT, 'packages', name, 'package.json'), 'utf8')))
    .filter((manifest) => manifest.private !== true);
  const manifests = expected.flatMap(({ name }) => {
    const manifest = registry.packages.get(name)?.versions[VERSION];
    if (manifest === undefined) problems.push(`${name} was not published`);
    else if (!manifest.description || !manifest.license) problems.push(`${name} has no description, or no license`);
    return manifest ?? [];
  });
  for (const [path, archive] of registry.archives) await checkArchive(path.split('/-/')[0], archive);
  await checkScripts();
  await useAsThirdParty(manifests);
  for (const problem of problems) console.log(problem);
  console.log(`${manifests.length} packages published, installed and used; ${problems.length} problems`);
} finally {
  registry.close();
  rmSync(directory, { recursive: true, force: true });
}
process.exit(problems.length === 0 ? 0 : 1);
