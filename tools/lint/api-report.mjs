// Compares what each package promises with its api.txt: node tools/lint/api-report.mjs [--write] [directories...]
// That is its stable exports, and its types that any package's stable exports name. A package without either has no
// api.txt. Directories replace the workspace's packages, for tests. Reads the build output. The reports are API
// Extractor's; they are not Markdown files, because they are no documentation.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { CompilerState, Extractor, ExtractorConfig, ExtractorLogLevel } from '@microsoft/api-extractor';
import { packageFolders } from '../support/package-folders.mjs';
import { stableExports } from '../support/stable-exports.mjs';

const { values, positionals } = parseArgs({ allowPositionals: true, options: { write: { type: 'boolean' } } });
const directories = positionals.length > 0 ? positionals : packageFolders().map((name) => `packages/${name}`);
const compilerOptions = {
  module: 'nodenext',
  lib: ['esnext'],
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

const packages = directories.map((directory) => ({ directory: resolve(directory), entries: entriesOf(directory) }));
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
  return { specifier, declarations: `${reachableIn(declarations).trim()}\n` };
}

const STABLE = stableExports();
/** Stable only as a value to pass on, so its members may name any type (docs/operations/stability.md). */
const OPAQUE = 'Capability';

/** The reports of a package's entry points, by its directory. A report takes long, so each is made on demand. */
const reports = new Map();

function reportsIn(directory) {
  const { entries } = packages.find((one) => one.directory === directory);
  if (!reports.has(directory)) reports.set(directory, entries.map(reportOf));
  return reports.get(directory);
}

/** The name under which a declaration is exported; undefined if it is not. */
function exportedNameOf(block) {
  if (block.startsWith('export { ')) return block.match(/(\w+) \}/)[1];
  return /^(export|declare namespace) /.test(block) ? nameOf(block) : undefined;
}

/** The declarations of some exports, and of what they refer to. @param {'all' | string[]} names */
function partOf(declarations, names) {
  if (names === 'all') return declarations;
  return reachableIn(declarations, (block) => names.includes(exportedNameOf(block)), OPAQUE);
}

function isExported(directory, name) {
  const blocks = reportsIn(directory).flatMap(({ declarations }) => declarations.split(DECLARATION));
  // A type whose name a global also has is declared as `Name_2`, and then exported as `Name`.
  return blocks.some((block) => exportedNameOf(block) === name || block.startsWith(`export { ${name} as `));
}

/** The names that a package exports from `/internals`. */
function internalsOf(directory) {
  const { exports } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  const path = exports['./internals']?.types;
  const lists = path === undefined ? [] : readFileSync(join(directory, path), 'utf8').match(/\{[^}]*\}/g);
  return new Set(lists?.join().match(/\w+/g));
}

/** The exports that the stable API includes or names, by the directory of their package. */
const promised = new Map();

/**
 * Adds some exports to `promised`, and the types of other packages that they name.
 * @param {'all' | string[]} names exports of the package in `directory`
 * @returns the types that they need but that users cannot import. A private alias is allowed, because it only
 * abbreviates other types
 */
function promise(directory, names) {
  const earlier = promised.get(directory) ?? [];
  promised.set(directory, names === 'all' || earlier === 'all' ? 'all' : [...earlier, ...names]);

  const internals = internalsOf(directory);
  const blocks = reportsIn(directory).flatMap(({ declarations }) => partOf(declarations, names).split(DECLARATION));
  const hidden = blocks.flatMap((block) => {
    const [, name, from, path] = block.match(/^import (?:type )?\{ (\w+).* from '@batonmq\/([\w-]+)(.*)'/) ?? [];
    if (path === '/internals') return [`${name} of ${from}`];
    if (name !== undefined) return promise(resolve(directory, '..', from), [name]);
    if (block.startsWith('import ')) return [];

    const declared = nameOf(block);
    const needsExport = internals.has(declared) || /^(?:abstract|class|interface) /.test(block);
    return needsExport && !isExported(directory, declared) ? [`${declared} of ${basename(directory)}`] : [];
  });
  return [...new Set(hidden)];
}

function fail(message) {
  console.error(message);
  process.exitCode = 1;
}

/** Reports what keeps a package from fulfilling the promise of docs/operations/stability.md. */
function checkStableExports(directory) {
  const names = STABLE.get(basename(directory));
  if (names === undefined) return;

  const label = relative('.', directory);
  const missing = names === 'all' ? [] : names.filter((name) => !isExported(directory, name));
  for (const name of missing) fail(`${label}: ${name} is promised to be stable, but is not exported.`);
  for (const type of promise(directory, names)) {
    fail(`${label}: the stable API needs ${type}. Export it, or mark the member @internal.`);
  }
}

/** The text of a package's api.txt; empty if it promises nothing. */
function recordOf(directory) {
  const names = promised.get(directory);
  if (names === undefined) return '';

  const opaqueMembers = new RegExp(`^export interface ${OPAQUE}\\b[^]*?^\\}`, 'm');
  const opaque = `export interface ${OPAQUE} {\n    // Its members are not stable.\n}`;
  const records = reportsIn(directory).flatMap(({ specifier, declarations }) => {
    const part = partOf(declarations, names).replace(opaqueMembers, opaque).trim();
    return part === '' ? [] : [`// The stable API of ${specifier}. Written by \`npm run fix\`.\n\n${part}\n`];
  });
  return records.join('\n');
}

function checkRecord(directory) {
  const file = relative('.', join(directory, 'api.txt'));
  const written = existsSync(file) ? readFileSync(file, 'utf8').replaceAll('\r\n', '\n') : '';
  const current = recordOf(directory);
  if (written === current) return;
  if (values.write) return current === '' ? rmSync(file) : writeFileSync(file, current);

  writeFileSync(join(scratch, 'written'), written);
  writeFileSync(join(scratch, 'current'), current);
  spawnSync('git', ['--no-pager', 'diff', '--no-index', 'written', 'current'], { cwd: scratch, stdio: 'inherit' });
  fail(`${file} does not match the package's stable API. If the change is intended, run: npm run fix`);
}

// One package's record depends on the stable exports of all the others.
for (const { directory } of packages) checkStableExports(directory);
for (const { directory } of packages) checkRecord(directory);
