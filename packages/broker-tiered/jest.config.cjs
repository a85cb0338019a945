module.exports = require('../../jest.with-integration.cjs')(__dirname);
