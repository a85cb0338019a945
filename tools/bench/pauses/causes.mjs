import { sum } from '../capacity/usage.mjs';

/** A path in a store, without the numbers of files and queues. */
function kindOfFile(path) {
  if (path === '1' || path === '2') return 'the log output';
  return path.replace(/^.*\/store\/?/, '').replace(/\d+/g, 'N') || 'the store';
}

/** Names what took the largest part of a pause. @param collections those of the same process */
export function causeOf({ atMs, ms, cpuMs, queuedMs, call }, collections) {
  const within = collections.filter((one) => one.atMs >= atMs && one.atMs < atMs + ms);
  const collectingMs = sum(within.map((one) => one.ms));
  const kind = within.some(({ collection }) => collection === 'full') ? 'full' : 'minor';
  // A collection or a call may itself have waited for a core, so they take precedence.
  if (collectingMs >= ms / 2) return `${kind} garbage collection`;
  if (call.ms >= ms / 2 && call.ms > queuedMs * 2) return `${call.name} of ${kindOfFile(call.path)}`;
  if (cpuMs >= queuedMs && cpuMs >= ms / 2) return 'computation';
  return queuedMs >= ms / 3 ? 'waiting for a core' : 'the machine or the kernel';
}
