const { availableParallelism } = require('node:os');
const preset = require('../../jest.preset.cjs');

/**
 * The short specs of all packages, for `npm test`. They form one project, because Jest resolves and compiles the shared
 * sources again for each project.
 */
module.exports = {
  ...preset,
  rootDir: '../..',
  roots: ['<rootDir>/packages', '<rootDir>/e2e/simulation'],
  testPathIgnorePatterns: [...preset.testPathIgnorePatterns, '\\.long\\.spec\\.ts$'],
  setupFilesAfterEnv: ['<rootDir>/tools/jest/project-setup.cjs'],
  maxWorkers: Math.min(4, availableParallelism()),
  // A worker does not free all the memory of the specs that it has run.
  workerIdleMemoryLimit: '512MB',
};
