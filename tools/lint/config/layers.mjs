// What may import what: the layers of CONTRIBUTING.md, and the capabilities inside the broker.
import { readFileSync, readdirSync } from 'node:fs';
import { hostOnlyImports } from './host-only.mjs';

/** What every app may import. */
const libraries = ['ground', 'testkit', 'engine', 'service', 'consensus', 'capability', 'runtime'].map(
  (layer) => `type:${layer}`,
);

const boundaryOptions = (more) => ({
  // The e2e areas share these folders and dependencies of their parent project.
  allow: [
    '../../harness/**',
    '../../../harness/**',
    '../../../../harness/**',
    '../examples/**',
    '@grpc/grpc-js',
    'rocketmq-client-nodejs',
    'playwright-core',
    'axe-core',
    '@opentelemetry/api',
    '@opentelemetry/core',
    '@opentelemetry/sdk-trace',
    'yaml',
    'pg',
  ],
  // mqbroker and batonmq load these on demand, but others always need them.
  checkDynamicDependenciesExceptions: ['@batonmq/proxy-node', '@batonmq/console'],
  banTransitiveDependencies: true,
  depConstraints: [
    { sourceTag: 'type:ground', onlyDependOnLibsWithTags: ['type:ground', 'type:testkit'] },
    { sourceTag: 'type:engine', onlyDependOnLibsWithTags: ['type:ground', 'type:testkit'] },
    { sourceTag: 'type:service', onlyDependOnLibsWithTags: ['type:ground', 'type:testkit', 'type:engine'] },
    {
      sourceTag: 'type:consensus',
      onlyDependOnLibsWithTags: ['type:ground', 'type:testkit', 'type:engine', 'service:controller'],
    },
    {
      sourceTag: 'type:capability',
      onlyDependOnLibsWithTags: ['type:ground', 'type:testkit', 'type:engine', 'service:broker', ...more],
    },
    {
      sourceTag: 'type:runtime',
      onlyDependOnLibsWithTags: ['type:ground', 'type:testkit', 'type:engine', 'type:service', 'type:runtime', ...more],
    },
    { sourceTag: 'type:app', onlyDependOnLibsWithTags: [...libraries, ...more] },
    // mqbrokercontainer, and mqproxy in local mode, run the program of mqbroker.
    { sourceTag: 'type:broker-app', onlyDependOnLibsWithTags: [...libraries, 'app:mqbroker', ...more] },
    {
      sourceTag: 'type:cluster-app',
      onlyDependOnLibsWithTags: [...libraries, 'type:app', 'type:broker-app', 'world:testing', ...more],
    },
    { sourceTag: 'type:testkit', onlyDependOnLibsWithTags: ['type:ground'] },
    { sourceTag: 'type:world', onlyDependOnLibsWithTags: ['*'] },
  ],
});

/** The allowed dependencies between layers. @param more extra tags that tests may import */
export const moduleBoundaries = (...more) => ({ '@nx/enforce-module-boundaries': ['error', boundaryOptions(more)] });

const brokerSource = new URL('../../../packages/broker/src/', import.meta.url);
const brokerCapabilities = readdirSync(new URL('capabilities', brokerSource), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name);
const message = 'Do not import capabilities; they register with the core: docs/decisions/0011-capabilities.md.';

/** The broker's entry points and the standard list would lead to all capabilities. */
const restrictedFolders = (folders) =>
  hostOnlyImports(
    { regex: `^(\\.\\.?/)+(${folders.join('|')})/`, message },
    { regex: '^(\\.\\.?/)*(\\.\\.?|(index|internals|standard-list)(\\.js)?)$', message },
  );

/** The names that an entry point of the broker exports from the capabilities. */
function capabilityExportsOf(entryPoint) {
  const source = readFileSync(new URL(entryPoint, brokerSource), 'utf8');
  const lists = source.match(/(?<=\{)[^}]*(?=\} from '\.\/capabilities\/)/g);
  return lists.join().replaceAll('type ', '').match(/\w+/g);
}

/** Neither the core of `broker` nor another capability may import a capability's folder. */
export const capabilityOverrides = [
  {
    files: ['packages/broker/src/**/*.ts'],
    // The entry points export the capabilities, their order is that of the list, and the fallback composes two of them.
    excludeFiles: ['packages/broker/src/{index,internals,capability-order,fallback}.ts', '**/*.spec.ts'],
    rules: restrictedFolders(['capabilities']),
  },
  ...brokerCapabilities.map((own) => ({
    files: [`packages/broker/src/capabilities/${own}/**/*.ts`],
    excludeFiles: ['**/*.spec.ts'],
    rules: restrictedFolders(['capabilities', ...brokerCapabilities.filter((other) => other !== own)]),
  })),
  {
    files: ['packages/broker-tiered/src/**/*.ts'],
    // These two may import Node.js modules, and import nothing of the broker.
    excludeFiles: ['packages/broker-tiered/src/jobs/{job-thread,thread-runner}.ts', '**/*.spec.ts'],
    rules: hostOnlyImports(
      { group: ['@batonmq/broker'], importNames: capabilityExportsOf('index.ts'), message },
      { group: ['@batonmq/broker/internals'], importNames: capabilityExportsOf('internals.ts'), message },
    ),
  },
];
