// By default fast-check takes its seed from the clock, so the same commit could pass once and fail the next time.
// The factory runs only in the specs that import fast-check.
const { jest: runtime } = require('@jest/globals');

runtime.doMock('fast-check', () => {
  const seed = process.env.BATONMQ_PROPERTY_SEED ?? '1';
  if (!/^\d+$/.test(seed)) throw new Error(`BATONMQ_PROPERTY_SEED: expected a whole number, found "${seed}"`);
  /** @type {any} */
  const fastCheck = runtime.requireActual('fast-check');
  fastCheck.configureGlobal({ seed: Number(seed) });
  return fastCheck;
});
