// Compiles with TypeScript 7: node tools/build/tsc.mjs build|typecheck [project directories...]
// Without directories it compiles all workspaces in one process. (`tsc` on the PATH is TypeScript 6, whose API Nx
// and the lint tools need.)
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { inlineDecoder } from './inline-decoder.mjs';
import { entryPoints, makeExportsPlain } from './plain-exports.mjs';

const ROOT = join(import.meta.dirname, '../..');
const [mode, ...directories] = process.argv.slice(2);
const named = directories.map((directory) => relative(ROOT, directory));
// A package's own script starts in the package's directory.
process.chdir(ROOT);

const config = { build: 'tsconfig.lib.json', typecheck: 'tsconfig.json' }[mode];
if (config === undefined) throw new Error(`expected "build" or "typecheck", found "${mode}"`);

const expand = (pattern) =>
  pattern.endsWith('/*') ? readdirSync(pattern.slice(0, -2)).map((name) => pattern.replace('*', name)) : [pattern];
const { workspaces } = JSON.parse(readFileSync('package.json', 'utf8'));
const toConfig = (project) => `${project}/${config}`;
const configs = named.length > 0 ? named.map(toConfig) : workspaces.flatMap(expand).map(toConfig).filter(existsSync);
const tsc = (...args) =>
  spawnSync(process.execPath, ['node_modules/typescript-7/bin/tsc', ...args], { stdio: 'inherit' }).status ?? 1;
process.exitCode = tsc('--build', ...configs);
entryPoints().forEach(makeExportsPlain);
inlineDecoder();
// These import the packages' build output, so they are checked once it is complete.
if (mode === 'typecheck' && named.length === 0) {
  for (const project of ['tools', 'examples/compose', 'examples/outbox']) {
    process.exitCode ||= tsc('--project', project);
  }
}
