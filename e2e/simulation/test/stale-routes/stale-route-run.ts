import { HOP } from '@batonmq/protocol';
import { RequestCode, type OutgoingRequest } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import type { ScenarioPlan } from '../../src';
import { allChecks } from '../../src/checks/all-checks';
import { readReplica } from '../../src/checks/final-state';
import { controllersConverged, watchControllers } from '../../src/checks/controllers-agree';
import { FaultRunner } from '../../src/faults/fault-runner';
import { History, numberOf } from '../../src/history';
import { observeBrokerAcks } from '../../src/checks/observe-broker-acks';
import { checkStaleRoutes, type ForwardedRequest } from './stale-route-checks';
import { StaleRouteSender } from '../../src/clients/stale-route-sender';
import { MAX_BACKOFF_MS } from '../../src/scenario/time-limits';

const TOPIC = 'orders';
const QUEUES = 4;
const KEYS = 5;
const CLIENT = 'shop';
const LIMIT_MS = 40_000;
/** Checks to skip, because this run has no consumer. */
const OF_CONSUMERS = /consumer/;

export interface StaleRouteRun {
  readonly violations: readonly string[];
  readonly acknowledged: number;
  readonly failed: number;
  readonly passed: number;
}

/**
 * Runs clients that never refresh their routes under the plan's faults. After recovery, compares the stored messages
 * with the responses that the clients received.
 */
export async function runStaleRoutes(plan: ScenarioPlan): Promise<StaleRouteRun> {
  const network = { maxBackoffMs: MAX_BACKOFF_MS, ...plan.cluster.network };
  const cluster = new SimulatedCluster({ ...plan.cluster, network });
  const history = new History();
  observeBrokerAcks(cluster, history);
  watchControllers(cluster, history);
  const passed = observeForwarding(cluster);
  const sender = new StaleRouteSender(cluster, CLIENT, TOPIC, history);
  const { world } = cluster;
  await cluster.start();
  await cluster.createTopic(TOPIC, QUEUES);
  await learnRoute(cluster, sender);
  sender.start(KEYS);
  const faults = new FaultRunner(cluster, [CLIENT]);
  for (const round of plan.rounds) {
    faults.start(round.faults);
    await world.run(round.durationMs);
  }
  faults.end();
  const violations: string[] = [];
  try {
    await cluster.until('the group is complete again', LIMIT_MS, () => cluster.isComplete());
    const before = history.acknowledged.length;
    await cluster.until('old routes work', LIMIT_MS, () => history.acknowledged.length > before + 20);
    sender.stop();
    await cluster.until('no send is open', LIMIT_MS, () => sender.open === 0);
    await cluster.until('all replicas have the same log end', LIMIT_MS, () => hasConverged(cluster));
  } catch (error) {
    violations.push((error as Error).message);
  }
  const { master } = cluster;
  if (master === undefined) return { violations: [...violations, 'there is no master'], ...metrics(sender, passed) };
  const slaves = cluster.brokers.filter((node) => node !== master).map((node) => readReplica(node, TOPIC));
  const final = { master: readReplica(master, TOPIC), slaves };
  for (const check of allChecks) {
    if (OF_CONSUMERS.test(check.name)) continue;
    violations.push(...check.run({ cluster, history, final }).map((line) => `${check.name}: ${line}`));
  }
  violations.push(...checkStaleRoutes({ sent: sender.sent, passed, master: final.master }));
  return { violations, ...metrics(sender, passed) };
}

const metrics = ({ sent }: StaleRouteSender, passed: readonly ForwardedRequest[]) => ({
  acknowledged: sent.filter(({ at }) => at !== undefined).length,
  failed: sent.filter(({ at }) => at === undefined).length,
  passed: passed.length,
});

async function learnRoute(cluster: SimulatedCluster, sender: StaleRouteSender): Promise<void> {
  let done = false;
  const learn = async (): Promise<void> => {
    await sender.learn().catch(() => {});
    done = sender.brokerNames.size === 1;
    if (!done) cluster.world.after(50, () => void learn());
  };
  void learn();
  await cluster.until('the topic has a route', LIMIT_MS, () => done);
  const slave = cluster.brokers.find((node) => node !== cluster.master);
  if (slave !== undefined) sender.addStaleQueue(slave.address);
}

function hasConverged(cluster: SimulatedCluster): boolean {
  const ends = cluster.brokers
    .map((node) => node.service?.store.log)
    .flatMap((log) => [log?.maxOffset(), log?.confirmOffset()]);
  return cluster.isComplete() && controllersConverged(cluster) && ends.every((end) => end === ends[0]);
}

/** Records every send forwarded between brokers. */
function observeForwarding(cluster: SimulatedCluster): ForwardedRequest[] {
  const passed: ForwardedRequest[] = [];
  for (const node of cluster.brokers) {
    node.onCreated(({ core: { remoting } }) => {
      const invoke = remoting.invoke.bind(remoting);
      remoting.invoke = (address: string, request: OutgoingRequest, timeoutMs: number) => {
        if (request.code === RequestCode.SEND_MESSAGE_V2 && request.header?.[HOP] !== undefined) {
          passed.push({ from: node.address, number: numberOf(Buffer.concat([request.body ?? []].flat())) });
        }
        return invoke(address, request, timeoutMs);
      };
    });
  }
  return passed;
}
