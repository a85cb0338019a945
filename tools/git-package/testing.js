module.exports = require('batonmq/testing');
