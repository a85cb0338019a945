const { runInContext } = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');

/** Tests may replace the methods of these objects, but not the objects themselves. */
const FREQUENT_GLOBALS = 'Array, BigInt, Buffer, JSON, Map, Math, Number, Object, Promise, Set, String, Symbol';

/**
 * Jest's environment for Node.js, with fast access to frequent globals. In a `vm` context, each read of a global calls
 * into Node.js, and V8 cannot optimize it. A constant of the same name hides the global and has neither cost.
 */
module.exports = class Environment extends TestEnvironment {
  async setup() {
    await super.setup();
    runInContext(`const { ${FREQUENT_GLOBALS} } = globalThis;`, this.getVmContext());
  }
};
