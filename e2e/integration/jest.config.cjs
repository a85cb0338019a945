module.exports = {
  ...require('../../jest.preset.cjs'),
  displayName: 'integration',
  rootDir: __dirname,
  testMatch: ['**/*.spec.ts'],
  setupFilesAfterEnv: ['<rootDir>/support/error-logs.ts'],
  // Jest leaves one core of two idle otherwise.
  maxWorkers: 2,
};
