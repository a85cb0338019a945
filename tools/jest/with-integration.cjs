const { basename, join } = require('node:path');
const fullPreset = require('../../jest.preset.cjs');

// The path is computed, because Nx would otherwise see a dependency of each package on the integration tests.
const integrationConfig = join(__dirname, '../../e2e/integration/jest.config.cjs');
const { displayName, rootDir, testMatch, setupFilesAfterEnv } = require(integrationConfig);
const { testTimeout, ...preset } = fullPreset;

/**
 * Returns the Jest configuration for the package in `directory`: its own specs, and those in
 * `e2e/integration/<package>`.
 */
module.exports = function withIntegration(directory) {
  const name = basename(directory);
  const own = { ...preset, displayName: name, rootDir: directory };
  // Nx runs the integration tests as a project of their own, because a change to any package can affect them.
  if (process.env.NX_TASK_TARGET_PROJECT !== undefined) return { ...own, testTimeout };
  const integration = { ...preset, displayName, rootDir, testMatch, setupFilesAfterEnv, roots: [`<rootDir>/${name}`] };
  return { testTimeout, projects: [own, integration] };
};
