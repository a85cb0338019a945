/**
 * `short` or `long` selects spec files; by default all run. BATONMQ_DEPTH multiplies the number of simulation seeds.
 */
const specs = process.env.BATONMQ_SPECS;
const long = '\\.long\\.spec\\.ts$';
const ignored = { short: [long], long: [`^(?!.*${long})`] };

/** CI collects the specs that skip a test for an ordinary user, and runs them again with all tools. */
const skippedFile = process.env.BATONMQ_SKIPPED_FILE;
const reporters = ['default', [`${__dirname}/tools/ci/skipped-reporter.cjs`, { file: skippedFile }]];

/** Tests run from source: the `@batonmq/source` condition of each package's exports points at src/index.ts. */
module.exports = {
  testEnvironment: `${__dirname}/tools/jest/environment.cjs`,
  setupFiles: [`${__dirname}/tools/jest/property-seed.cjs`],
  ...(skippedFile && { reporters }),
  // Only catches hangs: a loaded machine can be seven times slower. Tests do not need their own timeouts.
  testTimeout: 600_000,
  testMatch: ['**/src/**/*.spec.ts', '**/test/**/*.spec.ts'],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      {
        jsc: { parser: { syntax: 'typescript' }, target: 'es2022' },
        module: { type: 'commonjs' },
        sourceMaps: true,
      },
    ],
  },
  testEnvironmentOptions: { customExportConditions: ['@batonmq/source', 'node', 'require', 'default'] },
  moduleFileExtensions: ['ts', 'js', 'cjs', 'mjs', 'json', 'node'],
  testPathIgnorePatterns: ['/node_modules/', '/dist/', '/out-tsc/', ...(ignored[specs] ?? [])],
};
