// Measures the impact of failovers on clients with default settings. Run `npm run build` first; see --help.
import { transparentFailover } from '../../dist/transparent-failover/command.js';
import { Namespaces } from '../../harness/network.mjs';

const BROKERS = 3;

/** One network namespace per broker; undefined if namespaces cannot be created. */
function machines() {
  try {
    return new Namespaces(BROKERS);
  } catch {
    return undefined;
  }
}

process.exitCode = await transparentFailover(process.argv.slice(2), machines);
