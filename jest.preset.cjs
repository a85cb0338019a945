/**
 * `short` or `long` selects spec files; by default all run. BATONMQ_DEPTH multiplies the number of simulation seeds.
 */
const specs = process.env.BATONMQ_SPECS;
const long = '\\.long\\.spec\\.ts$';
const ignored = { short: [long], long: [`^(?!.*${long})`] };

/** CI collects the specs that skip a test for an ordinary user, and runs them again with all tools. */
const skippedFile = process.env.BATONMQ_SKIPPED_FILE;
const reporters = ['default', [`${__dirname}/tools/ci/skipped-reporter.cjs`, { file: skippedFile }]];

/**
 * The libraries that are or import ES modules, which Jest loads only with an experimental flag. They are compiled to
 * CommonJS instead, so that `jest` works however it is started.
 */
const ES_MODULES = [
  '@exodus/bytes',
  '@fastify/cookie',
  '@opentelemetry/otlp-grpc-exporter-base',
  '@peculiar',
  'asn1js',
  'commander',
  'cookie',
  'fast-check',
  'pure-rand',
];

/** Tests run from source: the `@batonmq/source` condition of each package's exports points at src/index.ts. */
module.exports = {
  testEnvironment: `${__dirname}/tools/jest/environment.cjs`,
  setupFiles: [`${__dirname}/tools/jest/property-seed.cjs`],
  ...(skippedFile && { reporters }),
  // Only catches hangs: a loaded machine can be seven times slower. Tests do not need their own timeouts.
  testTimeout: 600_000,
  testMatch: ['**/src/**/*.spec.ts', '**/test/**/*.spec.ts'],
  transform: {
    '\\.(ts|[cm]?js)$': [
      '@swc/jest',
      {
        jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
        module: { type: 'commonjs' },
        sourceMaps: true,
      },
    ],
  },
  transformIgnorePatterns: [`^(?!.*/node_modules/(${ES_MODULES.join('|')})/).*\\.[cm]?js$`],
  testEnvironmentOptions: { customExportConditions: ['@batonmq/source', 'node', 'require', 'default'] },
  moduleFileExtensions: ['ts', 'js', 'cjs', 'mjs', 'json', 'node'],
  testPathIgnorePatterns: ['/node_modules/', '/dist/', '/out-tsc/', ...(ignored[specs] ?? [])],
};
