module.exports = {
  ...require('../../jest.preset.cjs'),
  displayName: 'simulation',
  rootDir: __dirname,
  testEnvironment: '<rootDir>/test/environment.cjs',
  setupFilesAfterEnv: ['<rootDir>/test/error-logs.ts'],
  // Jest leaves one core of two idle otherwise; the seeds are split for two.
  maxWorkers: 2,
  // A worker does not free all the memory of the specs that it has run, and slows down as it grows.
  workerIdleMemoryLimit: '512MB',
};
