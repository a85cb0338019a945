module.exports = require('../../e2e/integration/with-integration.cjs')(__dirname);
