const preset = require('../jest.preset.cjs');

/**
 * Suites import the built packages, as a user would: no `@batonmq/source` condition here. One Jest runs one suite at a
 * time, because many suites need two cores.
 */
module.exports = {
  ...preset,
  displayName: 'e2e',
  rootDir: __dirname,
  setupFilesAfterEnv: ['<rootDir>/harness/jest/error-logs.ts'],
  testMatch: ['<rootDir>/{harness,suites}/**/*.spec.ts', '<rootDir>/suites/*/*.e2e.ts'],
  testEnvironmentOptions: { customExportConditions: ['node', 'require', 'default'] },
  modulePathIgnorePatterns: ['<rootDir>/.cache/'],
  maxWorkers: 1,
  testTimeout: 7_200_000, // only catches hangs: on a slow machine, a dozen JVMs need more than half an hour
};
