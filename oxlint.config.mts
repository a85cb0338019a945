// Which lint rules apply to which files. If two overrides set the same rule for a file, the later one replaces the
// options of the earlier one.
import { defineConfig } from 'oxlint';
import { generalRules } from './tools/lint/config/general.mjs';
import { hostOnlyProperties, hostOnlyRules } from './tools/lint/config/host-only.mjs';
import { capabilityOverrides, moduleBoundaries } from './tools/lint/config/layers.mjs';

const SOURCES = 'packages/*/src/**/*.ts';
const SIMULATION = 'e2e/simulation/src/**/*.ts';
const SPECS = '**/*.spec.ts';

export default defineConfig({
  plugins: ['typescript'],
  jsPlugins: [
    './tools/lint/plugin.mjs',
    '@nx/oxlint/boundaries-plugin',
    '@stylistic/eslint-plugin',
    'eslint-plugin-regexp',
  ],
  options: { typeAware: true, reportUnusedDisableDirectives: 'error', respectEslintDisableDirectives: false },
  // Every rule is named, so that an upgrade of oxlint neither adds nor removes one.
  categories: { correctness: 'off' },
  env: { builtin: true, node: true },
  // The patterns of .gitignore apply too.
  ignorePatterns: ['**/*.gen.js', '**/*.gen.d.ts', 'packages/broker/src/capabilities/sql/syntax/sql.gen.ts'],
  overrides: [
    { files: ['**/*.{ts,tsx,mjs}'], rules: generalRules },
    {
      // One statement does one step.
      files: ['**/*.{ts,tsx,mjs}'],
      excludeFiles: ['**/*.gen.ts'],
      rules: {
        'batonmq/one-step': 'error',
        'one-var': ['error', 'never'],
        curly: ['error', 'multi-line', 'consistent'],
        // The formatter wraps code, but neither comments nor literals. A literal cannot always be split.
        '@stylistic/max-len': [
          'error',
          {
            code: 120,
            ignoreStrings: true,
            ignoreTemplateLiterals: true,
            ignoreRegExpLiterals: true,
            ignoreUrls: true,
          },
        ],
      },
    },
    {
      // These rules need types, which come from each project's tsconfig.json.
      files: ['packages/*/{src,test,ui}/**/*.{ts,tsx}', 'e2e/**/*.ts'],
      rules: {
        'typescript/no-floating-promises': 'error',
        'typescript/no-misused-promises': 'error',
        'typescript/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
      },
    },
    { files: ['**/*.ts'], excludeFiles: ['packages/host/src/sleep.ts'], rules: { 'batonmq/no-own-sleep': 'error' } },
    { files: ['**/*.{ts,tsx}'], rules: moduleBoundaries() },
    { files: ['packages/*/test/**/*.ts'], rules: moduleBoundaries('type:world') },
    {
      // The simulation's wire clients handle frames independently of the declarations.
      files: [SOURCES, SIMULATION],
      excludeFiles: [
        'packages/{remoting,protocol}/**',
        'e2e/simulation/src/clients/{wire-client,stale-route-sender}.ts',
        SPECS,
      ],
      rules: { 'batonmq/no-raw-header-fields': 'error' },
    },
    {
      // Only the transports know about CPU turns: docs/decisions/0036-quotas-instead-of-fairness.md.
      files: [SOURCES],
      excludeFiles: [
        'packages/{host,remoting,simulator}/**',
        'packages/broker-ha/src/{replication/{log-pump,master-link},classic/classic-client}.ts',
        'packages/launcher/src/pace-http-input.ts',
        'packages/proxy-node/src/grpc/**',
        'packages/raft/src/transport/**',
        SPECS,
      ],
      rules: { 'batonmq/no-turns': 'error' },
    },
    {
      files: [SOURCES],
      excludeFiles: ['packages/{host,simulator,testing}/**', SPECS],
      rules: { 'batonmq/no-blocking-sync': 'error' },
    },
    {
      // With text from a client, such a pattern can stop a server for minutes.
      files: [SOURCES],
      excludeFiles: [SPECS],
      rules: { 'regexp/no-super-linear-backtracking': 'error', 'regexp/no-super-linear-move': 'error' },
    },
    {
      // This code runs in the simulator.
      files: [SOURCES, SIMULATION],
      excludeFiles: ['packages/{host,mq*,batonmq,console,launcher,admin-node,proxy-node}/**', SPECS],
      rules: { ...hostOnlyRules, 'batonmq/no-own-recovery': 'error' },
    },
    {
      // These implement truncation and retention for everything else.
      files: ['packages/broker/src/state/*.ts', 'packages/broker-{store,tiered}/src/**/*.ts'],
      rules: { 'batonmq/no-own-recovery': 'off' },
    },
    {
      // State machines and their leaders do not even read the Host's clock.
      files: [
        'packages/broker*/src/**/*-leader.ts',
        'packages/broker/src/capabilities/timer/{*-timers,slot-delivery,timer-output}.ts',
        'packages/broker/src/capabilities/transaction/{open-transactions,transaction-check}.ts',
        'packages/broker/src/capabilities/pop/revive/*.ts',
      ],
      excludeFiles: [SPECS],
      rules: {
        'no-restricted-properties': [
          'error',
          ...hostOnlyProperties,
          { property: 'clock', message: "Take the time from the runtime: step's argument or LeaderLog.now()." },
        ],
      },
    },
    {
      // The AWS SDK has its own sockets and is loaded on demand. Simulations use another ObjectStore.
      files: ['packages/broker-tiered/src/s3/open-s3.ts'],
      rules: { 'batonmq/no-host-bypass': 'off' },
    },
    {
      // They only carry jobs to a worker thread and back. Simulations run the same jobs on their own thread.
      files: ['packages/broker-tiered/src/jobs/{job-thread,thread-runner}.ts'],
      rules: { 'no-restricted-imports': 'off', 'batonmq/no-host-bypass': 'off' },
    },
    ...capabilityOverrides,
    {
      files: ['e2e/{suites,harness}/**/*.ts'],
      excludeFiles: ['e2e/harness/test-process.ts'],
      rules: {
        'no-restricted-imports': [
          'error',
          { name: 'node:child_process', importNames: ['spawn', 'fork'], message: 'Use TestProcess of e2e/harness.' },
        ],
      },
    },
    {
      files: ['packages/console/ui/**/*.{ts,tsx}'],
      rules: {
        'batonmq/no-raw-html': 'error',
        'no-restricted-imports': [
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
      },
    },
  ],
});
