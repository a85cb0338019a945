// Faults after which the specification promises more than an eventual recovery (docs/internals/replication.md). Each
// begins on a healthy group under load, and is judged before anything is healed.
import type { Broker } from '@batonmq/broker';
import type { Prng } from '@batonmq/simulator';
import { BROKER_NAME, type SimulatedNode } from '@batonmq/testing';
import type { Operator } from '../diagnosis/operator';
import type { OutageWatch } from '../diagnosis/outage-watch';
import { generateReset, type Fault } from '../faults/fault';
import type { FaultRunner } from '../faults/fault-runner';
import { guaranteeOf, survivesLossOfOne } from '../model/guarantees';
import type { Environment } from './environment';
import { CLOSED_PORT_MS, OVERDUE_SLAVE_LEAVES_MS, ROUND_TRIPS_MS } from './time-limits';

export interface Scene {
  readonly operator: Operator;
  readonly watch: OutageWatch;
  readonly environment: Environment;
  readonly runner: FaultRunner;
  readonly random: Prng;
  readonly master: SimulatedNode<Broker>;
  /** The other members of the SyncStateSet. */
  readonly slaves: readonly SimulatedNode<Broker>[];
}

/** The 5 s for which sends may wait for a sync, and the time for a slave's restart and an election. */
const HANDOVER_MS = 9000;

/** The checks of losses bound the time for which the master goes on acknowledging. */
async function connectionReset({ environment, runner, random, master }: Scene): Promise<void> {
  const from = random.pick(['controllers', 'controllers', 'servers'] as const);
  runner.injectNow({ ...generateReset(random), target: 'master', from }, master);
  runner.injectNow({ kind: 'isolate', target: 'master', from, direction: 'both' }, master);
  await environment.sleep(2000);
}

/** A slave restarts, so the master must sync before it shrinks its set. */
async function hungSync({ environment, runner, random, master, slaves }: Scene): Promise<void> {
  const { config, group, store } = (master.service as Broker).core;
  const { syncStateSetEpoch } = group.state();
  runner.injectNow({ kind: 'hung-sync', target: 'master', ms: HANDOVER_MS + 1000 }, master);
  runner.injectNow({ kind: 'kill', target: 'replica', downMs: 100 }, random.pick(slaves));
  await environment.sleep(HANDOVER_MS / 2);
  const writtenMidway = store.log.maxOffset();
  await environment.sleep(HANDOVER_MS / 2);
  const successor = environment.cluster.master;
  // A master with nothing left to sync changes its set at once, and keeps its role.
  const hasChanged = successor !== master || group.state().syncStateSetEpoch > syncStateSetEpoch;
  // It needs no change if the slave has returned before the next check of the set.
  const hasMovedOn = hasChanged || group.state().confirmOffset > writtenMidway;
  const serves = hasMovedOn && successor?.service?.core.group.canAccept() === 'ok';
  if (!serves && survivesLossOfOne(config, slaves.length + 1)) environment.fail('a hung sync has stopped the group');
}

async function simultaneousStops({ environment, runner, random, master, slaves }: Scene): Promise<void> {
  const staying = random.pick(slaves);
  const stopping = [master, ...slaves.filter((node) => node !== staying)];
  const spreadMs = random.pick([0, 10, 100]);
  const stop: Fault = { kind: 'stop', target: 'replica', downMs: Infinity };
  const stopSoon = async (node: SimulatedNode): Promise<void> => {
    await environment.sleep(random.next() * spreadMs);
    runner.injectNow(stop, node);
  };
  // The handover can be over before the last stop begins. Nothing would restart a replica that stops after the round.
  await Promise.all(stopping.map(stopSoon));
  await environment.until('the replica that stays is master', () => environment.cluster.master === staying);
}

/** The checks at the end of the run show that the adopted group has kept its guarantees. */
async function lostControllers({ environment, runner, master }: Scene): Promise<void> {
  runner.injectNow({ kind: 'lose-controllers' }, master);
  await environment.untilHealthy('the group is adopted');
}

/** The master shared its disk with the controllers. Only an operator can know that it will not return. */
async function lostControllersAndDisk({ environment, runner, operator, master }: Scene): Promise<void> {
  runner.injectNow({ kind: 'lose-controllers' }, master);
  runner.injectNow({ kind: 'replace-disk', target: 'master', downMs: 0, promote: false }, master);
  // Long enough for an election among the controllers, and for every slave to poll them.
  await environment.sleep(8000);
  if (master.service?.role.isMaster === true) throw new Error('an empty broker has founded the group again');
  await operator.restoreService();
}

/** A firewall closes the master's ports, perhaps except that for replication. Its own connections still get out. */
async function closedPorts({ environment, runner, random, operator, master, slaves }: Scene): Promise<void> {
  const { config } = (master.service as Broker).core;
  runner.injectNow({ kind: 'close-ports', target: 'master', ports: random.pick(['all', 'all', 'clients']) }, master);
  await environment.sleep(CLOSED_PORT_MS + ROUND_TRIPS_MS);
  // With one copy, the master may have acknowledged messages that no slave has.
  if (guaranteeOf(config).ack === 'one' || !survivesLossOfOne(config, slaves.length + 1)) return;
  if (!(await operator.machine.send(BROKER_NAME))) environment.fail('a master with closed ports has stopped the group');
}

/** Clients still reach the master, so it keeps its role unless it needs a slave. */
async function closedReplicationPort({ environment, runner, operator, master }: Scene): Promise<void> {
  const { config } = (master.service as Broker).core;
  const leavesMs = environment.timeouts.haMaxTimeSlaveNotCatchup;
  runner.injectNow({ kind: 'close-ports', target: 'master', ports: 'replication' }, master);
  if (!survivesLossOfOne(config, 2)) return environment.sleep(OVERDUE_SLAVE_LEAVES_MS);

  await operator.machine.send(BROKER_NAME);
  await environment.sleep(leavesMs + ROUND_TRIPS_MS);
  const serves = (await operator.machine.send(BROKER_NAME)) && environment.cluster.master === master;
  if (!serves) environment.fail('a master that has only lost its slaves does not serve');
}

/** No broker has a fault, so the check of elections allows none. */
async function pausedControllers({ environment, runner, random }: Scene): Promise<void> {
  const { controllers } = environment.cluster;
  const ms = random.pick([4000, 12_000, 35_000, 104_000]);
  const overloadMs = random.pick([0, 10_000]);
  runner.injectNow({ kind: 'pause-controllers', ms, overloadMs }, random.pick(controllers));
  environment.isPaused = true;
  await environment.sleep(ms + overloadMs + environment.timeouts.controllerHeartBeatTimeoutMills + ROUND_TRIPS_MS);
  environment.isPaused = false;
}

export const INCIDENTS = {
  connectionReset,
  hungSync,
  simultaneousStops,
  lostControllers,
  lostControllersAndDisk,
  closedPorts,
  closedReplicationPort,
  pausedControllers,
};

export type Incident = keyof typeof INCIDENTS;

/** Call on a healthy cluster. */
export function sceneOf(parts: Omit<Scene, 'master' | 'slaves'>): Scene {
  const { environment } = parts;
  const { brokers, learners } = environment.cluster;
  const master = environment.cluster.master as SimulatedNode<Broker>;
  const slaves = brokers.filter((node) => node !== master && !learners.includes(node));
  return { ...parts, master, slaves };
}
