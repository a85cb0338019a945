const { existsSync } = require('node:fs');
const { dirname, join } = require('node:path');

/** The nearest directory above a spec that has a Jest configuration. */
module.exports = function projectOf(path) {
  const directory = dirname(path);
  if (directory === path) throw new Error('expected a jest.config.cjs above the spec, found none');
  return existsSync(join(directory, 'jest.config.cjs')) ? directory : projectOf(directory);
};
