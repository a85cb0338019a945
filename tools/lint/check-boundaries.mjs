// Tests the lint: plants one violation of each kind and fails unless all are reported.
// It works in a temporary copy of the workspace, so builds and tests can run in the clone at the same time.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { copyWorkspace } from './copy-workspace.mjs';
import plugin from './plugin.mjs';
import { ruleViolations, unformatted } from './violations.mjs';

const isPlanted = (name) => ruleViolations.some(({ rule }) => rule === `batonmq/${name}`);
for (const name of Object.keys(plugin.rules)) assert(isPlanted(name), `Add a violation of ${name} to violations.mjs.`);

const copy = realpathSync(mkdtempSync(join(tmpdir(), 'batonmq-lint-')));
process.on('exit', () => rmSync(copy, { recursive: true, force: true }));
copyWorkspace(copy);
const write = (file, text) => writeFileSync(join(copy, file), text);

// Each of these functions returns what to expect: a `part` of the lint fails, with a line that has `file` and `text`.

function plantRule({ file, code, rule, what }) {
  write(file, code);
  // oxlint prints `plugin(rule)`.
  const text = rule.replace(/\/?([^/]+)$/, '($1)');
  return { what: `${what} (${rule})`, part: 'rules', file, text };
}

function plantFormatting([extension, code]) {
  const file = `docs/lint-violation.${extension}`;
  write(file, code);
  // The space separates `.ts` from `.tsx`.
  return { what: `an unformatted .${extension} file`, part: 'formatting', file, text: `.${extension} ` };
}

function plantDependencies() {
  const file = 'packages/message/package.json';
  const manifest = JSON.parse(readFileSync(join(copy, file), 'utf8'));
  manifest.dependencies = { ...manifest.dependencies, tar: '0.0.1' };
  write(file, JSON.stringify(manifest));
  const imports = ["import 'ignore';", "import type {} from 'zod';", "import('semver');", "require('@swc/core');"];
  write('packages/message/src/lint-violation.ts', imports.join('\n'));
  return Object.entries({
    'an undeclared import': 'ignore is imported',
    'an undeclared import of types': 'zod is imported',
    'an undeclared dynamic import': 'semver is imported',
    'an undeclared require': '@swc/core is imported',
    'an unused dependency': 'tar is declared, but',
    'a version that is not installed': 'tar is declared as 0.0.1',
  }).map(([what, text]) => ({ what, part: 'dependencies', file, text }));
}

const expected = [
  ...ruleViolations.map(plantRule),
  ...Object.entries(unformatted).map(plantFormatting),
  ...plantDependencies(),
];
// Nx's variables would point it at the clone.
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('NX_')));
const args = ['tools/lint/lint.mjs', ...new Set(expected.map(({ file }) => file))];
const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: copy, env, encoding: 'utf8' });
const failures = stripVTControlCharacters(stdout)
  .replaceAll('\\', '/')
  .split(/^FAILED: /m);

function isReported({ part, file, text }) {
  const output = failures.find((failure) => failure.startsWith(`${part}\n`)) ?? '';
  return output.split('\n').some((line) => line.includes(file) && line.includes(text));
}

for (const violation of expected) console.log(`${isReported(violation) ? 'caught' : 'MISSED'}: ${violation.what}`);
if (status !== 1 || !expected.every(isReported)) {
  console.log(`The lint exited with code ${status}:\n${stdout}${stderr}`);
  process.exitCode = 1;
}
