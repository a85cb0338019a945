module.exports = { ...require('../../jest.preset.cjs'), displayName: 'broker-lite-topics', rootDir: __dirname };
