// Compares each package's dependencies with what its published code imports:
//   node tools/lint/dependencies.mjs [paths...]
// With paths, it checks only the packages whose package.json is among them or below them.
// Imports of types count, because the published declarations need them.
import { existsSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { relative } from 'node:path';
import { Visitor, parseSync } from 'oxc-parser';
import semver from 'semver';
import { packageFolders } from '../support/package-folders.mjs';
import { sourceFiles } from '../support/source-files.mjs';

/** A package may declare these without importing them. */
const NOT_IMPORTED = [
  // The apps are spawned.
  '@batonmq/mqnamesrv',
  '@batonmq/mqbroker',
  '@batonmq/mqproxy',
  // It is loaded by a name that is not a literal.
  'classic-level',
  // Packages declare the optional peers that they only pass on.
  '@batonmq/otlp',
  '@batonmq/controller-etcd',
  '@aws-sdk/client-s3',
  // It is a peer of the OpenTelemetry SDK.
  '@opentelemetry/api',
  // It is a peer of the ASN.1 packages.
  'asn1js',
];

const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));
const publishedCode = sourceFiles()
  .filter((file) => /^packages\/[^/]+\/(src|bin)\/.*\.[cm]?[jt]s$/.test(file))
  .filter((file) => !file.endsWith('.spec.ts'));

function packagesImportedBy(file) {
  const text = readFileSync(file, 'utf8');
  const specifiers = [];
  const addSource = ({ source }) => specifiers.push(source);
  const visitor = new Visitor({
    ImportDeclaration: addSource,
    ImportExpression: addSource,
    ExportAllDeclaration: addSource,
    ExportNamedDeclaration: addSource,
    TSImportType: addSource,
    TSExternalModuleReference: ({ expression }) => specifiers.push(expression),
    CallExpression({ callee, arguments: [first] }) {
      if (/^require(\.resolve)?$/.test(text.slice(callee.start, callee.end))) specifiers.push(first);
    },
  });
  visitor.visit(parseSync(file, text).program);
  const modules = specifiers.filter((node) => node?.type === 'Literal').map(({ value }) => value);
  return modules
    .filter((name) => !name.startsWith('.') && !isBuiltin(name))
    .map((name) => name.match(/^(@[^/]+\/)?[^/]+/)[0]);
}

/** Returns undefined for an optional dependency that is not installed. */
function installedVersion(directory, name) {
  const manifest = [directory, '.'].map((parent) => `${parent}/node_modules/${name}/package.json`).find(existsSync);
  return manifest && readJson(manifest).version;
}

function* problemsOf(directory) {
  const manifest = readJson(`${directory}/package.json`);
  const declared = { ...manifest.dependencies, ...manifest.peerDependencies, ...manifest.optionalDependencies };
  const files = publishedCode.filter((file) => file.startsWith(`${directory}/`));
  const imported = new Set(files.flatMap(packagesImportedBy));
  for (const name of imported) {
    if (name !== manifest.name && !(name in declared)) yield `${name} is imported, but not declared.`;
  }
  for (const [name, range] of Object.entries(declared)) {
    if (!imported.has(name) && !NOT_IMPORTED.includes(name)) yield `${name} is declared, but not imported.`;
    const version = installedVersion(directory, name);
    if (version !== undefined && !semver.satisfies(version, range, { includePrerelease: true })) {
      yield `${name} is declared as ${range}, but ${version} is installed.`;
    }
  }
}

const paths = process.argv.slice(2);
const isSelected = (file) => paths.length === 0 || paths.some((path) => !relative(path, file).startsWith('..'));
for (const name of packageFolders()) {
  const manifest = `packages/${name}/package.json`;
  if (!isSelected(manifest)) continue;
  for (const problem of problemsOf(`packages/${name}`)) {
    console.error(`${manifest}: ${problem}`);
    process.exitCode = 1;
  }
}
