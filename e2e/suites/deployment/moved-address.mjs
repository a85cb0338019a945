// Fails a machine so that keepalived moves its address. Used by deployment/floating-addresses; needs a build.
import { moveAddress } from '../../dist/moved-address.js';
import { Namespaces } from '../../harness/network.mjs';

const BROKERS = 3;

const machines = new Namespaces(BROKERS);
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, () => {
    machines.remove();
    process.exit(130);
  });
}
try {
  await moveAddress(machines);
} finally {
  machines.remove();
}
