module.exports = {
  ...require('../../jest.preset.cjs'),
  displayName: 'launcher',
  rootDir: __dirname,
  setupFilesAfterEnv: ['<rootDir>/test/errors-of-node.cjs'],
};
