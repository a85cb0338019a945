const Environment = require('../../../tools/jest/environment.cjs');

/** In CPU time. The search's specs are synchronous, so this is as long as the timeout of a test. */
const MAX_BLOCKED_MS = 600_000;

/** All specs of a process share one watchdog. */
let setStallReport;

/** Ends a test that blocks its thread, where Jest's timeout cannot fire, and names it. Its seed is fixed. */
module.exports = class WatchedEnvironment extends Environment {
  async setup() {
    await super.setup();
    const { startStallWatchdog } = await import('../bin/stall-watchdog.mjs');
    setStallReport ??= startStallWatchdog(MAX_BLOCKED_MS);
  }

  handleTestEvent({ name, test }) {
    if (name === 'test_start') setStallReport(`one event does not end in "${test.name}"`);
  }
};
