module.exports = require('batonmq');
