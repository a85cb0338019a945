module.exports = { ...require('../../jest.preset.cjs'), displayName: 'admin-node', rootDir: __dirname };
