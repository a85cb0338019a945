module.exports = {
  ...require('../../jest.preset.cjs'),
  displayName: 'integration',
  rootDir: __dirname,
  testMatch: ['**/*.spec.ts'],
  setupFilesAfterEnv: ['<rootDir>/support/error-logs.ts'],
  // Jest leaves one core of two idle otherwise.
  maxWorkers: 2,
  // A worker does not free all the memory of the specs that it has run, and slows down as it grows.
  workerIdleMemoryLimit: '512MB',
};
