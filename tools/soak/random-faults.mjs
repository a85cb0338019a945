// Faults on any name server or broker, which may overlap. They take the place of the planned failovers.
import { setTimeout as sleep } from 'node:timers/promises';
import { signalNode } from './resources.mjs';

/** The signal that starts each kind of fault, and its longest duration. */
const FAULTS = [
  { kind: 'kill', signal: 'SIGKILL', maxMs: 2500 },
  { kind: 'stop', signal: 'SIGTERM', maxMs: 2500 },
  { kind: 'freeze', signal: 'SIGSTOP', maxMs: 6000 },
];
const MAX_PAUSE_MS = 5000;
/** Prevents all nodes from being down at once on a machine where restarts are slow. */
const MAX_AT_ONCE = 2;
const MASTER_SHARE = 0.4;

/**
 * Injects faults while `goesOn()`, and resolves when the last one has ended.
 * @param prng the simulator's `Prng`
 * @param {(kind: string, name: string) => void} onFault
 * @throws if a node exits by itself, or does not start again
 */
export async function injectRandomFaults(cluster, prng, goesOn, onFault) {
  const nodes = cluster.nodes.filter(({ kind }) => kind !== 'proxy');
  /** By node, the fault that has not ended. */
  const active = new Map();
  let failure;

  async function inject(node, { kind, signal }, durationMs) {
    if (!node.running) throw new Error(`${node.name} has exited; see ${node.logFile}`);
    onFault(kind, node.name);
    await signalNode(node, signal);
    await sleep(durationMs);
    await (kind === 'freeze' ? signalNode(node, 'SIGCONT') : cluster.restart(node.name));
  }

  while (goesOn() && failure === undefined) {
    await sleep(prng.between(100, MAX_PAUSE_MS));
    const anyNode = nodes[prng.int(nodes.length)];
    const fault = FAULTS[prng.int(FAULTS.length)];
    const durationMs = prng.between(50, fault.maxMs);
    const { masterAddress } = prng.chance(MASTER_SHARE) ? await cluster.groupState().catch(() => ({})) : {};
    const node = nodes.find(({ address }) => address === masterAddress) ?? anyNode;
    if (active.has(node) || active.size >= MAX_AT_ONCE) continue;
    const ended = inject(node, fault, durationMs).catch((error) => {
      failure ??= error;
      return failure;
    });
    active.set(node, ended);
    void ended.then(() => active.delete(node));
  }
  await Promise.all(active.values());
  if (failure !== undefined) throw failure;
}
