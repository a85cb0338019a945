module.exports = require('batonmq/client');
