// A restart hides leaks, so one broker, two name servers and the proxy are never restarted. That broker still changes
// its role, by planned switches.
import { signalNode } from './resources.mjs';

export const LONG_LIVED_BROKER = 'broker-a/1';
const RESTARTED_NAME_SERVER = 'namesrv-2';
const LIMIT_MS = 180_000;

/**
 * @param master name of the current master @param previous kinds of the failovers so far
 * @returns `kind`: kill, stop or switch; for a switch, `to` is the name of the next master
 */
export function nextFailover(master, previous) {
  const restarts = previous.filter((kind) => kind !== 'switch').length;
  if (master === LONG_LIVED_BROKER) return { kind: 'switch', to: `broker-a/${2 + (restarts % 2)}` };
  if (previous.length > 0 && previous.at(-1) !== 'switch') return { kind: 'switch', to: LONG_LIVED_BROKER };
  return { kind: restarts % 3 === 1 ? 'stop' : 'kill' };
}

/**
 * Replaces the master, and waits until all replicas are in sync again. A kill also hits a name server with its
 * controller.
 */
export async function failOver(cluster, previous) {
  const master = await cluster.masterNode();
  const { kind, to } = nextFailover(master.name, previous);
  const victims = { switch: [], stop: [master.name], kill: [master.name, RESTARTED_NAME_SERVER] }[kind];
  const signal = kind === 'kill' ? 'SIGKILL' : 'SIGTERM';
  await Promise.all(victims.map((name) => signalNode(cluster.node(name), signal)));
  await cluster.until(`a new master after the ${kind}`, LIMIT_MS, async () => {
    const { masterAddress = master.address, inSync } = await cluster.replicaGroup();
    if (masterAddress !== master.address) return true;
    if (kind !== 'switch') return false;
    const { brokerId } = inSync.find(({ brokerAddress }) => brokerAddress === cluster.node(to).address);
    await cluster.admin.electMaster('DefaultCluster', 'broker-a', brokerId);
    return false;
  });
  await Promise.all(victims.map((name) => cluster.restart(name)));
  await untilAllInSync(cluster);
  return { kind, from: master.name, to: (await cluster.masterNode()).name };
}

export function untilAllInSync(cluster) {
  const isComplete = async () => (await cluster.groupState()).syncStateSet.length === 3;
  return cluster.until('all replicas are in sync', LIMIT_MS, isComplete);
}
