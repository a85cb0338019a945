// Compares each package's public API with its api.txt: node tools/lint/api-report.mjs [--write] [package
// directories...]
// Reads the build output. The reports are API Extractor's; they are not Markdown files, because they are no
// documentation.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { CompilerState, Extractor, ExtractorConfig, ExtractorLogLevel } from '@microsoft/api-extractor';
import { packageFolders } from '../support/package-folders.mjs';
import { stableExports } from '../support/stable-exports.mjs';

const { values, positionals } = parseArgs({ allowPositionals: true, options: { write: { type: 'boolean' } } });
const directories = positionals.length > 0 ? positionals : packageFolders().map((name) => `packages/${name}`);
const compilerOptions = {
  module: 'nodenext',
  lib: ['es2023'],
  // A package may use Node.js globals, such as AbortSignal, without importing anything that declares them.
  types: ['node'],
  typeRoots: [fileURLToPath(new URL('../../node_modules/@types', import.meta.url))],
  strict: true,
  skipLibCheck: true,
};
const scratch = mkdtempSync(join(tmpdir(), 'batonmq-api-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));

/** Returns API Extractor's configuration for each entry point of a package, except `internals`. */
function entriesOf(directory) {
  const manifest = resolve(directory, 'package.json');
  const { name, exports } = JSON.parse(readFileSync(manifest, 'utf8'));
  const silent = { default: { logLevel: ExtractorLogLevel.None } };
  return Object.entries(exports)
    .filter(([path, { types }]) => types !== undefined && path !== './internals')
    .map(([path, { types }]) => ({
      specifier: name + path.slice(1),
      config: ExtractorConfig.prepare({
        configObjectFullPath: undefined,
        packageJsonFullPath: manifest,
        configObject: {
          projectFolder: resolve(directory),
          mainEntryPointFilePath: resolve(directory, types),
          newlineKind: 'lf',
          compiler: { overrideTsconfig: { compilerOptions }, skipLibCheck: true },
          apiReport: {
            enabled: true,
            reportFileName: 'report',
            reportVariants: ['public'],
            reportFolder: scratch,
            reportTempFolder: join(scratch, 'new'),
            // Types that are reachable but not exported, such as that of `admin.topics`, are part of the API too.
            includeForgottenExports: true,
          },
          messages: { extractorMessageReporting: silent, tsdocMessageReporting: silent },
        },
      }),
    }));
}

const packages = directories.map((directory) => ({ directory, entries: entriesOf(directory) }));
const configs = packages.flatMap(({ entries }) => entries.map(({ config }) => config));
// One program for all packages is much faster than one for each.
const compilerState = CompilerState.create(configs[0], {
  additionalEntryPoints: configs.map(({ mainEntryPointFilePath }) => mainEntryPointFilePath),
});

const DECLARATION = /^(?=(?:import|export|declare|abstract|class|interface|type|const|function) )/m;
const nameOf = (block) =>
  block.match(
    block.startsWith('import ') ? /(\w+)(?: \})? from / : /^(?:export )?(?:declare |abstract )?\w+ (\w+)/,
  )?.[1];

/**
 * Keeps the exports and what they refer to. API Extractor also lists what is referred to only by `@internal` members,
 * or by the constructors of classes that are not exported: most of the store and of the broker.
 * @param opaque the name of a type whose references are not followed
 */
function reachableIn(declarations, isRoot = (block) => /^(export|declare namespace) /.test(block), opaque = '') {
  const isHiddenClass = (block) => /^class /.test(block) && !declarations.includes(`export { ${nameOf(block)} `);
  const blocks = declarations
    .split(DECLARATION)
    .map((block) => (isHiddenClass(block) ? block.replace(/^ +(protected )?constructor\([^]*?\);\n/m, '') : block));
  // `export * as Name` is reported as `declare namespace Name`.
  const kept = new Set(blocks.filter(isRoot));
  for (const block of kept) {
    if (nameOf(block) === opaque) continue;
    // Not the names of members and parameters.
    const words = new Set(block.match(/\b\w+\b(?!\??[:(])/g));
    if (!block.startsWith('import ')) for (const other of blocks) if (words.has(nameOf(other))) kept.add(other);
  }
  return blocks.filter((block) => kept.has(block)).join('');
}

function reportOf({ specifier, config }) {
  const { succeeded } = Extractor.invoke(config, {
    compilerState,
    localBuild: true,
    messageCallback: (message) => {
      message.handled = message.logLevel !== ExtractorLogLevel.Error;
    },
  });
  if (!succeeded) throw new Error(`API Extractor failed for ${specifier}; see its errors above`);
  const [report] = readdirSync(join(scratch, 'new'));
  const markdown = readFileSync(join(scratch, 'new', report), 'utf8');
  const declarations = markdown
    .slice(markdown.indexOf('```ts') + '```ts'.length, markdown.lastIndexOf('```'))
    // Without these notes, a change of comments alone does not change the report.
    .replace(/^ *\/\/ (@public|\(undocumented\)|\(No @packageDocumentation).*\n/gm, '');
  return `// The public API of ${specifier}. Written by \`npm run api\`.\n\n${reachableIn(declarations).trim()}\n`;
}

const STABLE = stableExports();
/** Stable only as a value to pass on, so its members may name any type (docs/operations/upgrade.md). */
const OPAQUE = 'Capability';

const reports = new Map(
  packages.map(({ directory, entries }) => [resolve(directory), entries.map(reportOf).join('\n')]),
);

/** The new report of a package, or the recorded one if it is not among those to check. */
const reportIn = (directory) => reports.get(directory) ?? readFileSync(join(directory, 'api.txt'), 'utf8');

/** The names that a package exports from `/internals`. */
function internalsOf(directory) {
  const { exports } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  const path = exports['./internals']?.types;
  const lists = path === undefined ? [] : readFileSync(join(directory, path), 'utf8').match(/\{[^}]*\}/g);
  return new Set(lists?.join().match(/\w+/g));
}

const isExported = (directory, name) => new RegExp(`^export (\\{ |[a-z ]+ )${name}\\b`, 'm').test(reportIn(directory));

/**
 * The types that some exports need but that users cannot import, directly or through the public types of other
 * packages. A private alias is allowed, because it only abbreviates other types.
 * @param {'all' | string[]} names exports of the package in `directory`
 */
function hiddenTypesOf(directory, names) {
  const internals = internalsOf(directory);
  const report = reportIn(directory);
  const declarations = names === 'all' ? report : reachableIn(report, (one) => names.includes(nameOf(one)), OPAQUE);
  const hidden = declarations.split(DECLARATION).flatMap((block) => {
    const [, name, from, path] = block.match(/^import (?:type )?\{ (\w+).* from '@batonmq\/([\w-]+)(.*)'/) ?? [];
    if (path === '/internals') return [`${name} of ${from}`];
    if (name !== undefined) return hiddenTypesOf(resolve(directory, '..', from), [name]);
    if (block.startsWith('import ')) return [];

    const declared = nameOf(block);
    const needsExport = internals.has(declared) || /^(?:abstract|class|interface) /.test(block);
    return needsExport && !isExported(directory, declared) ? [`${declared} of ${basename(directory)}`] : [];
  });
  return [...new Set(hidden)];
}

/** Says what keeps a package from fulfilling the promise of docs/operations/upgrade.md. */
function stabilityProblemsOf(directory) {
  const names = STABLE.get(basename(directory)) ?? [];
  const missing = names === 'all' ? [] : names.filter((name) => !isExported(directory, name));
  return [
    ...missing.map((name) => `${name} is promised to be stable, but is not exported.`),
    ...hiddenTypesOf(directory, names).map(
      (type) => `the stable API needs ${type}. Export it, or mark the member @internal.`,
    ),
  ];
}

for (const { directory } of packages) {
  const file = join(directory, 'api.txt');
  const report = reportIn(resolve(directory));
  for (const problem of stabilityProblemsOf(resolve(directory))) {
    console.error(`${directory}: ${problem}`);
    process.exitCode = 1;
  }
  if (existsSync(file) && readFileSync(file, 'utf8').replaceAll('\r\n', '\n') === report) continue;
  if (values.write) {
    writeFileSync(file, report);
    continue;
  }
  writeFileSync(join(scratch, 'api.txt'), report);
  spawnSync('git', ['--no-pager', 'diff', '--no-index', file, join(scratch, 'api.txt')], { stdio: 'inherit' });
  console.error(`${file} does not match the package's API. If the change is intended, run: npm run api`);
  process.exitCode = 1;
}
