import { VirtualTime } from '@batonmq/simulator';

/** A machine with a durable `/store`, for testing a component against stubs. */
export function brokerMachine(seed = 1) {
  const { world, computer, host, pendingTimers, pass } = new VirtualTime(seed);
  host.files.makeDirs('/store');
  host.files.syncDir('/');
  return { world, machine: computer, host, pendingTimers, settle: () => pass() };
}
