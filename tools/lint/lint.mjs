// Lints the workspace, or the files and directories that are named: node tools/lint/lint.mjs [--fix] [paths...]
// Unused exports, import cycles and the public API depend on other packages, so they are checked only without paths.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';

const ROOT = join(import.meta.dirname, '../..');
const { values, positionals } = parseArgs({ allowPositionals: true, options: { fix: { type: 'boolean' } } });
const paths = positionals.map((path) => relative(ROOT, path) || '.');

// A command is a list of arguments for Node.js, because the links in node_modules/.bin need a shell on Windows.
const build = ['tools/build/tsc.mjs', 'build'];
const oxfmt = ['node_modules/oxfmt/bin/oxfmt', ...paths];
const oxlint = ['node_modules/oxlint/bin/oxlint', '--format=unix', ...paths];
/** The boundary rule reads Nx's cached project graph, and is skipped without one. In a task of Nx, it is up to date. */
const refreshGraph = process.env.NX_TASK_TARGET_PROJECT ? [] : [['node_modules/nx/dist/bin/nx.js', 'show', 'projects']];

/** Returns the parts, which run concurrently. The commands of one part run in sequence. */
function selectParts() {
  // Formatting can make braces necessary, and the braces that a fix adds need formatting.
  if (values.fix) return { fixes: [oxfmt, ...refreshGraph, [...oxlint, '--fix'], oxfmt] };
  const local = {
    rules: [...refreshGraph, oxlint],
    formatting: [[...oxfmt, '--check']],
    dependencies: [['tools/lint/dependencies.mjs', ...paths]],
  };
  if (paths.length > 0) return local;
  return {
    ...local,
    // Some scripts import build output, which knip traces to its source only if it exists.
    'unused code and import cycles': [build, ['node_modules/knip/bin/knip.js', '--no-progress']],
    'public API': [build, ['tools/lint/api-report.mjs']],
  };
}

/** Collects the output of a command, so that it does not mix with that of other parts. */
async function run(command) {
  const child = spawn(process.execPath, command, { cwd: ROOT, stdio: ['ignore', 'pipe', 'pipe'] });
  const chunks = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => chunks.push(chunk));
  const [code] = await once(child, 'close');
  return { code, output: Buffer.concat(chunks).toString() };
}

let building;

/** Two parts wait for the same build. */
function buildOnce() {
  building ??= run(build);
  return building;
}

async function runPart([name, commands]) {
  for (const command of commands) {
    const { code, output } = await (command === build ? buildOnce() : run(command));
    if (code === 0) continue;
    console.log(`FAILED: ${name}\n${output}`);
    process.exitCode = 1;
    return;
  }
  console.log(`ok: ${name}`);
}

await Promise.all(Object.entries(selectParts()).map(runPart));
