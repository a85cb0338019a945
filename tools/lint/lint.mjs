// ESLint over the workspace, or over the files that are named: node tools/lint/lint.mjs [--fix] [files...]
// Uses one process, which is four times faster than one per project. The boundary rules read Nx's cached project graph,
// so it is refreshed first.
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

const require = createRequire(import.meta.url);
const root = fileURLToPath(new URL('../..', import.meta.url));
const node = (args, stdio, variables = {}) => {
  const env = { NX_DAEMON: 'false', NX_ISOLATE_PLUGINS: 'false', ...process.env, ...variables };
  return spawnSync(process.execPath, args, { cwd: root, stdio, env }).status ?? 1;
};

const graph = node(['tools/build/nx.mjs', 'show', 'projects'], ['ignore', 'ignore', 'inherit']);
const eslint = require.resolve('eslint/package.json').replace('package.json', 'bin/eslint.js');
const args = process.argv.slice(2);
const hasFiles = args.some((arg) => !arg.startsWith('--'));
// The types of the whole workspace need about 2 GB, which is the default heap limit on a small machine.
const lintAll = () => node(['--max-old-space-size=3072', eslint, ...args, '.'], 'inherit', { BATONMQ_LINT_ALL: '1' });
process.exitCode = graph || (hasFiles ? node([eslint, ...args], 'inherit') : lintAll());
