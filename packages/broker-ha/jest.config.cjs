module.exports = require('../../tools/jest/with-integration.cjs')(__dirname);
