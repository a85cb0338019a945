import { readdirSync } from 'node:fs';
import nx from '@nx/eslint-plugin';
import js from '@eslint/js';
import tseslint from 'typescript-eslint';
import prettier from 'eslint-config-prettier';
import regexp from 'eslint-plugin-regexp';
import * as jsonc from 'jsonc-eslint-parser';
import { noBlockingSync } from './tools/lint/blocking-syncs.mjs';
import { plainCode } from './tools/lint/plain-code.mjs';

const nodeBuiltins = [
  { group: ['node:*'], message: 'Only host and the apps may use Node.js built-ins; use the Host.' },
];
const rawHeaderFields = {
  selector: "Identifier[name='extFields'], Literal[value='extFields']",
  message: 'Declare the field in @batonmq/protocol: docs/decisions/0025-request-declarations.md.',
};
const ownRecovery = {
  selector:
    "CallExpression > MemberExpression.callee:matches([property.name=/^(on|before)Truncate$/], [property.name='hold']:matches([object.name='retention'], [object.property.name='retention']))",
  message: 'Use core.state, which handles truncation and retention: docs/architecture.md, "Derived state".',
};
/** A rule of its own, because the options of `no-restricted-syntax` replace each other between the blocks below. */
const noTurns = {
  create: (context) => ({
    ':matches(Identifier[name=/[tT]imeShares$/], Literal[value="timeShares"])': (node) =>
      context.report({
        node,
        message: 'Only transports take turns. Use TaskScheduler or yieldToEventLoop in a long loop.',
      }),
  }),
};
const bareBuiltins = [
  'fs',
  'fs/promises',
  'net',
  'tls',
  'dns',
  'timers',
  'timers/promises',
  'os',
  'path',
  'worker_threads',
  'child_process',
  'crypto',
  'zlib',
  'http',
  'https',
  'cluster',
  'stream',
  'events',
  'util',
  'perf_hooks',
  'buffer',
];

/** Bans direct access to time, randomness and I/O in code that runs in the simulator (docs/decisions/0001-host.md). */
const hostOnlyRules = {
  'no-restricted-imports': ['error', { patterns: nodeBuiltins, paths: bareBuiltins }],
  'no-restricted-globals': [
    'error',
    'setTimeout',
    'setInterval',
    'setImmediate',
    'clearTimeout',
    'clearInterval',
    'clearImmediate',
    // Jest's fake timers replace it. A resolved promise does the same.
    'queueMicrotask',
    'performance',
    'fetch',
    'process',
    'crypto',
  ],
  'no-restricted-properties': [
    'error',
    { object: 'Date', property: 'now', message: 'Use host.clock.' },
    { object: 'Math', property: 'random', message: 'Use host.random.' },
    { object: 'AbortSignal', property: 'timeout', message: 'A hidden timer: use host.timers.' },
  ],
  'no-restricted-syntax': [
    'error',
    rawHeaderFields,
    {
      selector: 'NewExpression[callee.name="LRUCache"] Property[key.name=/^(ttl|fetchMethod)/]',
      message: 'These options use the real clock and timers. Keep a time from host.clock in the entry.',
    },
    ownRecovery,
    { selector: "MemberExpression[object.name='globalThis']", message: 'Bypasses the Host.' },
    { selector: 'ImportExpression', message: 'Bypasses the import rules.' },
    { selector: "CallExpression[callee.name='Date']", message: 'Use host.clock.' },
    { selector: "CallExpression[callee.name='require']", message: 'Bypasses the import rules.' },
    { selector: "NewExpression[callee.name='Date'][arguments.length=0]", message: 'Use host.clock.' },
  ],
};

/** What every app may import. */
const libraries = ['ground', 'testkit', 'engine', 'service', 'consensus', 'capability', 'capabilities', 'runtime'].map(
  (layer) => `type:${layer}`,
);

/** Allowed dependencies between layers (CONTRIBUTING.md). @param more extra tags that tests may import */
const moduleBoundaries = (...more) => [
  'error',
  {
    // The e2e areas share these folders and dependencies of their parent project.
    allow: [
      '../harness/**',
      '../../harness/**',
      '../support/**',
      '../examples/**',
      'rocketmq-client-nodejs',
      'playwright-core',
      'axe-core',
      '@opentelemetry/api',
      '@opentelemetry/core',
      '@opentelemetry/sdk-trace',
      'yaml',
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
        sourceTag: 'type:capabilities',
        onlyDependOnLibsWithTags: ['type:ground', 'type:engine', 'type:capability', 'service:broker'],
      },
      {
        sourceTag: 'type:runtime',
        onlyDependOnLibsWithTags: [
          'type:ground',
          'type:testkit',
          'type:engine',
          'type:service',
          'type:runtime',
          ...more,
        ],
      },
      { sourceTag: 'type:app', onlyDependOnLibsWithTags: [...libraries, ...more] },
      // mqbrokercontainer, and mqproxy in local mode, run the program of mqbroker.
      { sourceTag: 'type:broker-app', onlyDependOnLibsWithTags: [...libraries, 'app:mqbroker', ...more] },
      {
        sourceTag: 'type:cluster-app',
        onlyDependOnLibsWithTags: [...libraries, 'type:app', 'type:broker-app', ...more],
      },
      { sourceTag: 'type:testkit', onlyDependOnLibsWithTags: ['type:ground'] },
      { sourceTag: 'type:world', onlyDependOnLibsWithTags: ['*'] },
    ],
  },
];

/** Capability folders of `broker`. Neither the core nor another capability may import them. */
const brokerCapabilities = readdirSync(new URL('packages/broker/src/capabilities', import.meta.url));
const restrictedFolders = (folders) => ({
  'no-restricted-imports': [
    'error',
    {
      paths: bareBuiltins,
      patterns: [
        ...nodeBuiltins,
        {
          regex: `^(\\.\\.?/)+(${folders.join('|')})/`,
          message: 'Do not import capabilities; they register with the core: docs/decisions/0011-capabilities.md.',
        },
      ],
    },
  ],
});

/** A few files load only their own projects. For the whole workspace, tools/lint/lint.mjs asks for shared programs. */
const typeInformation = process.env.BATONMQ_LINT_ALL
  ? { project: ['tsconfig.lint.json', 'packages/console/tsconfig.ui.json'] }
  : { projectService: true };

export default [
  {
    ignores: [
      '**/dist',
      '**/node_modules',
      '**/out-tsc',
      '**/jest.config.cjs',
      '**/*.gen.js',
      '**/*.gen.d.ts',
      '.nx',
      'e2e/.cache',
    ],
  },
  ...[js.configs.recommended, ...tseslint.configs.recommended].map((config) => ({
    ...config,
    files: ['**/*.{ts,tsx,mjs}'],
  })),
  { ...prettier, files: ['**/*.{ts,tsx,mjs}'] },
  plainCode,
  {
    files: ['**/*.{ts,tsx,mjs}'],
    rules: {
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
    },
  },
  {
    files: ['packages/*/{src,test,ui}/**/*.{ts,tsx}', 'e2e/**/*.ts'],
    languageOptions: { parserOptions: { ...typeInformation, tsconfigRootDir: import.meta.dirname } },
    rules: {
      '@typescript-eslint/no-floating-promises': 'error',
      '@typescript-eslint/no-misused-promises': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
    },
  },
  {
    files: ['**/*.mjs'],
    languageOptions: {
      globals: {
        process: 'readonly',
        console: 'readonly',
        Buffer: 'readonly',
        URL: 'readonly',
        setTimeout: 'readonly',
        setInterval: 'readonly',
        clearTimeout: 'readonly',
        clearInterval: 'readonly',
        setImmediate: 'readonly',
        performance: 'readonly',
      },
    },
  },
  {
    files: ['**/*.{ts,tsx}'],
    plugins: { '@nx': nx },
    rules: {
      '@nx/enforce-module-boundaries': moduleBoundaries(),
    },
  },
  {
    files: ['packages/*/test/**/*.ts'],
    plugins: { '@nx': nx },
    rules: { '@nx/enforce-module-boundaries': moduleBoundaries('type:world') },
  },
  {
    files: ['packages/*/src/**/*.ts'],
    ignores: ['**/*.spec.ts'],
    rules: { 'no-restricted-syntax': ['error', rawHeaderFields] },
  },
  {
    // Only the transports know about CPU turns: docs/decisions/0036-quotas-instead-of-fairness.md.
    files: ['packages/*/src/**/*.ts'],
    ignores: [
      'packages/{host,remoting,simulator}/**',
      'packages/broker-ha/src/{replication/{log-pump,master-link},classic/classic-client}.ts',
      'packages/launcher/src/pace-http-input.ts',
      'packages/proxy-node/src/grpc/**',
      'packages/raft/src/transport/**',
      '**/*.spec.ts',
    ],
    plugins: { batonmq: { rules: { 'no-turns': noTurns } } },
    rules: { 'batonmq/no-turns': 'error' },
  },
  {
    files: ['packages/*/src/**/*.ts'],
    ignores: ['packages/{host,simulator,testing}/**', '**/*.spec.ts'],
    plugins: { disk: { rules: { 'no-blocking-sync': noBlockingSync } } },
    rules: { 'disk/no-blocking-sync': 'error' },
  },
  {
    // With text from a client, such a pattern can stop a server for minutes.
    files: ['packages/*/src/**/*.ts'],
    ignores: ['**/*.spec.ts'],
    plugins: { regexp },
    rules: { 'regexp/no-super-linear-backtracking': 'error', 'regexp/no-super-linear-move': 'error' },
  },
  {
    files: ['packages/*/src/**/*.ts', 'e2e/simulation/src/**/*.ts'],
    ignores: [
      'packages/host/**',
      'packages/mq*/**',
      'packages/batonmq/**',
      'packages/console/**',
      'packages/launcher/**',
      'packages/{admin,proxy}-node/**',
      '**/*.spec.ts',
    ],
    rules: hostOnlyRules,
  },
  {
    files: ['e2e/*/*.e2e.ts', 'e2e/harness/**/*.ts'],
    ignores: ['e2e/harness/test-process.ts'],
    rules: {
      'no-restricted-imports': [
        'error',
        { name: 'node:child_process', importNames: ['spawn', 'fork'], message: 'Use TestProcess of e2e/harness.' },
      ],
    },
  },
  {
    // The simulation's wire clients handle frames independently of the declarations.
    files: [
      'packages/{remoting,protocol}/src/**/*.ts',
      'e2e/simulation/src/clients/{wire-client,stale-route-sender}.ts',
    ],
    ignores: ['**/*.spec.ts'],
    rules: { 'no-restricted-syntax': hostOnlyRules['no-restricted-syntax'].filter((one) => one !== rawHeaderFields) },
  },
  {
    files: ['packages/broker/src/state/*.ts', 'packages/broker-{store,tiered}/src/**/*.ts'],
    ignores: ['**/*.spec.ts'],
    rules: { 'no-restricted-syntax': hostOnlyRules['no-restricted-syntax'].filter((one) => one !== ownRecovery) },
  },
  {
    // State machines and their leaders.
    files: [
      'packages/broker*/src/**/*-leader.ts',
      'packages/broker/src/capabilities/timer/{*-timers,slot-delivery,timer-output}.ts',
      'packages/broker/src/capabilities/transaction/{open-transactions,transaction-check}.ts',
      'packages/broker-pop/src/revive/*.ts',
    ],
    ignores: ['**/*.spec.ts'],
    rules: {
      'no-restricted-properties': [
        ...hostOnlyRules['no-restricted-properties'],
        { property: 'clock', message: "Take the time from the runtime: step's argument or LeaderLog.now()." },
      ],
    },
  },
  {
    // The AWS SDK has its own sockets and is loaded on demand. Simulations use another ObjectStore.
    files: ['packages/broker-tiered/src/s3/open-s3.ts'],
    rules: { 'no-restricted-syntax': ['error', rawHeaderFields] },
  },
  {
    // They only carry jobs to a worker thread and back. Simulations run the same jobs on their own thread.
    files: ['packages/broker-tiered/src/jobs/{job-thread,thread-runner}.ts'],
    rules: { 'no-restricted-imports': 'off', 'no-restricted-syntax': ['error', rawHeaderFields] },
  },
  {
    files: ['packages/broker/src/**/*.ts'],
    // The entry points export the capabilities, and the fallback composes two of them.
    ignores: ['packages/broker/src/{index,internals,fallback}.ts', '**/*.spec.ts'],
    rules: restrictedFolders(['capabilities']),
  },
  ...brokerCapabilities.map((own) => ({
    files: [`packages/broker/src/capabilities/${own}/**/*.ts`],
    ignores: ['**/*.spec.ts'],
    rules: restrictedFolders(['capabilities', ...brokerCapabilities.filter((other) => other !== own)]),
  })),
  {
    files: ['packages/console/ui/**/*.{ts,tsx}'],
    rules: {
      '@typescript-eslint/no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex: '^(node:|@batonmq/|(\\.\\./)+src/)',
              allowTypeImports: true,
              message: 'The UI runs in a browser, and shares only types with the server.',
            },
          ],
        },
      ],
      'no-restricted-syntax': [
        'error',
        {
          selector: ':matches(Identifier, JSXIdentifier)[name=/^(dangerouslySet|inner|outer|insertAdjacent).*HTML$/]',
          message: 'Never render data as HTML.',
        },
      ],
    },
  },
  {
    files: ['packages/*/package.json'],
    plugins: { '@nx': nx },
    languageOptions: { parser: jsonc },
    rules: {
      '@nx/dependency-checks': [
        'error',
        {
          // The apps are spawned, not imported; classic-level is loaded by a name that is not a literal.
          // Packages declare the optional peers that they only pass on. @opentelemetry/api is the SDK's peer.
          ignoredDependencies: [
            '@batonmq/mqnamesrv',
            '@batonmq/mqbroker',
            '@batonmq/mqproxy',
            'classic-level',
            '@batonmq/otlp',
            '@batonmq/controller-etcd',
            '@aws-sdk/client-s3',
            '@opentelemetry/api',
          ],
          ignoredFiles: [
            '{projectRoot}/**/*.spec.ts',
            '{projectRoot}/test/**',
            '{projectRoot}/jest.config.*',
            // The console's UI is bundled at build time.
            '{projectRoot}/ui/**',
            '{projectRoot}/scripts/{build-ui,help-pages}.mjs',
          ],
        },
      ],
    },
  },
];
