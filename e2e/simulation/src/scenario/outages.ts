// Faults that a group is not expected to survive. They last until the `OutageWatch` of the round has judged what
// `doctor` says about them. Those that destroy a machine for good are then left to the operator.
import { BROKER_NAME, type SimulatedNode } from '@batonmq/testing';
import { OUTAGE_MS } from '../diagnosis/outage-watch';
import type { Scene } from './incidents';

/** After this time, a group that still serves has coped with the fault. */
const COPED_AFTER_MS = 12_000;
/** Each node that does not respond delays `doctor` by its timeouts. */
const LONGEST_MS = OUTAGE_MS + 45_000;
/** For the faults that end by themselves. */
const FAULT_MS = OUTAGE_MS + 12_000;

async function untilJudged({ environment, runner, operator, watch }: Scene): Promise<void> {
  const { world } = environment.cluster;
  const endMs = world.now() + LONGEST_MS;
  await environment.sleep(COPED_AFTER_MS);
  const hasCoped = await operator.machine.send(BROKER_NAME);
  // The time limit of the recovery begins afterwards, so a fault that ends by itself must have ended.
  const isOver = (): boolean => (hasCoped || watch.judged > 0) && runner.isIdle();
  environment.isPaused = true;
  while (!isOver() && world.now() < endMs) await environment.sleep(500);
  environment.isPaused = false;
}

function kill({ runner }: Scene, nodes: readonly SimulatedNode[]): void {
  for (const node of nodes) runner.injectNow({ kind: 'kill', target: 'replica', downMs: Infinity }, node);
}

/** If the node is started again, it is a new, empty replica. */
function destroy({ runner }: Scene, node: SimulatedNode): void {
  runner.injectNow({ kind: 'replace-disk', target: 'replica', downMs: Infinity, promote: false }, node);
}

function allBrokersDown(scene: Scene): Promise<void> {
  kill(scene, scene.environment.cluster.brokers);
  return untilJudged(scene);
}

function masterAndControllersDown(scene: Scene): Promise<void> {
  const { environment, runner, random, master } = scene;
  kill(scene, environment.cluster.controllers);
  if (random.chance(0.5)) kill(scene, [master]);
  else runner.injectNow({ kind: 'freeze', target: 'master', ms: FAULT_MS }, master);
  return untilJudged(scene);
}

function slavesAndControllersDown(scene: Scene): Promise<void> {
  kill(scene, [...scene.environment.cluster.controllers, ...scene.slaves]);
  return untilJudged(scene);
}

/** The master must sync before it goes on without its slaves, and has no successor. */
function hungDiskOfLastMember(scene: Scene): Promise<void> {
  scene.runner.injectNow({ kind: 'hung-sync', target: 'master', ms: FAULT_MS }, scene.master);
  kill(scene, scene.slaves);
  return untilJudged(scene);
}

async function fullDiskOfLastMember(scene: Scene): Promise<void> {
  kill(scene, scene.slaves);
  await scene.environment.sleep(1000);
  scene.runner.injectNow({ kind: 'full-disk', target: 'master', ms: FAULT_MS }, scene.master);
  await untilJudged(scene);
}

/** The slaves return too late to take over, because the master has acknowledged messages alone. */
async function closedPortsOfLastMember(scene: Scene): Promise<void> {
  const { environment, runner, operator, master, slaves } = scene;
  kill(scene, slaves);
  await environment.sleep(1000);
  await operator.machine.send(BROKER_NAME);
  runner.injectNow({ kind: 'close-ports', target: 'master', ports: 'all' }, master);
  for (const slave of slaves) slave.start();
  await untilJudged(scene);
}

/** Two overlapping partitions, which reach combinations that are not listed here. */
function lastingPartitions(scene: Scene): Promise<void> {
  const { runner, random, master } = scene;
  for (const direction of ['both', random.pick(['in', 'out'] as const)] as const) {
    runner.injectNow({ kind: 'split', mask: random.int(1 << 16), direction }, master);
  }
  return untilJudged(scene);
}

async function slavesLost(scene: Scene): Promise<void> {
  for (const slave of scene.slaves) destroy(scene, slave);
  await untilJudged(scene);
  await scene.operator.restoreService();
}

/** The slaves fail one after the other, so their logs differ. They return only after the master is lost. */
async function lastMemberLost(scene: Scene): Promise<void> {
  const { environment, operator, master, slaves } = scene;
  for (const slave of slaves) {
    kill(scene, [slave]);
    await environment.sleep(1000);
    await operator.machine.send(BROKER_NAME);
  }
  destroy(scene, master);
  for (const slave of slaves) slave.start();
  await untilJudged(scene);
  await operator.restoreService();
}

/** The group loses power, and the master's machine does not return. */
async function machineLostInPowerCut(scene: Scene): Promise<void> {
  const { environment, runner, operator, master } = scene;
  const { brokers } = environment.cluster;
  // What the workloads have set up must not be lost.
  for (const { service } of brokers) await service?.store.log.sync();
  await environment.sleep(300);
  runner.injectNow({ kind: 'crash-all', downMs: Infinity, silent: false }, master);
  destroy(scene, master);
  for (const node of brokers) if (node !== master) node.start();
  await untilJudged(scene);
  await operator.restoreService();
}

export const OUTAGES = {
  allBrokersDown,
  masterAndControllersDown,
  slavesAndControllersDown,
  hungDiskOfLastMember,
  fullDiskOfLastMember,
  closedPortsOfLastMember,
  lastingPartitions,
  slavesLost,
  lastMemberLost,
  machineLostInPowerCut,
};

export type Outage = keyof typeof OUTAGES;

/** These need no controllers, and lose no data of a master. */
export const CLASSIC_OUTAGES: readonly Outage[] = [
  'allBrokersDown',
  'masterAndControllersDown',
  'slavesAndControllersDown',
  'lastingPartitions',
];
