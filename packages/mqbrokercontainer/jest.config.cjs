module.exports = { ...require('../../jest.preset.cjs'), displayName: 'mqbrokercontainer', rootDir: __dirname };
