module.exports = require('batonmq/admin');
