// Runs StrykerJS on one package. See "Mutation testing" in CONTRIBUTING.md.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { reportText } from './report.mjs';
import { createSandbox } from './sandbox.mjs';
import { TARGETS } from './targets.mjs';

const STRYKER = '@stryker-mutator/core@10.3.0';
/** Besides the long specs, these take seconds for each test or read the sources as text. */
const UNSUITABLE_SPEC = /(?:\.long|fuzz|readme|mutants)\.spec\.ts$/;
const USAGE = `Usage: npx nx mutate tools -- PACKAGE [FILE...] [--specs REGEXP] [--minutes 30] [--mutant-ms 500]

  PACKAGE      ${Object.keys(TARGETS).join(', ')}
  FILE         a pattern in the package's src, without .ts; by default those of tools/mutation/targets.mjs
  --specs      runs only the specs whose path matches
  --minutes    mutants that are left after this time are not tried
  --mutant-ms  a mutant survives if the tests that fit into this time pass`;

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    specs: { type: 'string', default: '' },
    minutes: { type: 'string', default: '30' },
    'mutant-ms': { type: 'string', default: '500' },
    help: { type: 'boolean' },
  },
});
const [name, ...files] = positionals;
const minutes = Number(values.minutes);
const mutantMs = Number(values['mutant-ms']);
if (values.help) {
  console.log(USAGE);
  process.exit(0);
}
if (!Object.hasOwn(TARGETS, name) || !(minutes > 0 && mutantMs > 0)) fail(USAGE);

process.chdir(fileURLToPath(new URL('../..', import.meta.url)));
const directory = `packages/${name}`;
const sandbox = `coverage/mutation/${name}`;
const specs = readdirSync(directory, { recursive: true, encoding: 'utf8' })
  .filter((file) => /^(?:src|test)\/.*\.spec\.ts$/.test(file) && !UNSUITABLE_SPEC.test(file))
  .map((file) => join(directory, file))
  .filter((file) => new RegExp(values.specs).test(file));
const patterns = files.length > 0 ? files : TARGETS[name];

const config = {
  plugins: [fileURLToPath(new URL('stryker-plugins.mjs', import.meta.url))],
  testRunner: 'loaded-specs',
  testRunnerNodeArgs: ['--conditions=@batonmq/source'],
  loadedSpecs: { directory, specs, mutantMs, deadline: Date.now() + minutes * 60_000 },
  warnings: { unknownOptions: false },
  mutate: [...patterns.map((pattern) => `${directory}/src/${pattern}.ts`), '!**/*.spec.ts'],
  mutator: { excludedMutations: ['StringLiteral', 'ObjectLiteral', 'ArrayDeclaration', 'OptionalChaining', 'Regex'] },
  ignorers: ['texts'],
  ignoreStatic: true,
  inPlace: true,
  disableTypeChecks: false,
  concurrency: 1,
  // Tests that a mutant has interrupted leave timers and memory behind.
  maxTestRunnerReuse: 400,
  timeoutFactor: 0,
  timeoutMS: 10_000 + mutantMs,
  dryRunTimeoutMinutes: minutes,
  reporters: ['progress-append-only', 'json'],
  jsonReporter: { fileName: 'report.json' },
};
createSandbox(sandbox, name);
process.chdir(sandbox);
writeFileSync('stryker.json', JSON.stringify(config));

const stryker = ['--yes', '--package', STRYKER, 'stryker', 'run', 'stryker.json'];
const { status } = spawnSync('npx', stryker, { stdio: 'inherit' });
if (status !== 0) process.exit(1);
process.stdout.write(reportText(JSON.parse(readFileSync(config.jsonReporter.fileName, 'utf8'))));
