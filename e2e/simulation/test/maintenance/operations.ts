import type { Broker } from '@batonmq/broker';
import { Admin } from '@batonmq/admin';
import type { SimulatedCluster } from '@batonmq/testing';
import { withFaults, type ScenarioPlan } from '../../src';
import { useRocketMqProtocol } from './rocketmq-protocol';

/** A maintenance operation performed during the fault phase of a scenario. */
export interface Operation {
  readonly name: string;
  readonly adjust?: (drawn: ScenarioPlan) => ScenarioPlan;
  /** Called before the cluster starts. @returns a counter of executions; a run with none proves nothing */
  readonly begin: (cluster: SimulatedCluster) => () => number;
}

/** Runs `work` when all replicas are first in sync, which is when the fault phase starts. */
function whenInSync(cluster: SimulatedCluster, work: () => void): void {
  if (cluster.isComplete()) work();
  else cluster.world.after(POLL_INTERVAL_MS, () => whenInSync(cluster, work));
}

const POLL_INTERVAL_MS = 20;

/** Java brokers cannot report data lost to a power or disk failure. */
const withoutLossesOfPower = (drawn: ScenarioPlan): ScenarioPlan =>
  withFaults(drawn, (faults) =>
    faults.filter(({ fault: { kind } }) => !['crash', 'bad-disk', 'full-disk', 'lose-store'].includes(kind)),
  );

/** Alternates each broker between RocketMQ's protocol and ours on every restart, to cover all combinations. */
export const alternatingProtocols: Operation = {
  name: 'brokers change between RocketMQ and BatonMQ on every restart',
  adjust: withoutLossesOfPower,
  begin: ({ brokers }) => {
    let starts = 0;
    for (const [index, node] of brokers.entries()) {
      let isJava = index % 2 === 0;
      node.onCreated((broker: Broker) => {
        starts++;
        if (isJava) useRocketMqProtocol(broker);
        isJava = !isJava;
      });
    }
    return () => starts - brokers.length;
  },
};

const TAKEN_OVER_MS = 1000;

/** Brokers emulate RocketMQ and already have ids; then all controllers are replaced by empty ones. */
const takenOver: Operation = {
  name: 'other controllers take the group over',
  adjust: withoutLossesOfPower,
  begin: (cluster) => {
    for (const node of cluster.brokers) node.onCreated(useRocketMqProtocol);
    const takeOver = (): void => {
      for (const { name } of cluster.controllers) cluster.loseStore(name);
      for (const { name } of cluster.controllers) cluster.restart(name);
    };
    whenInSync(cluster, () => void cluster.world.after(TAKEN_OVER_MS, takeOver));
    return () => cluster.controllers.filter(({ service }) => service?.groups.get('broker-a')?.adopted).length;
  },
};

const PAUSE_MS = 300;
const ROUNDS = 3;

/** Removes each controller in turn, erases its disk and adds it back. */
export const controllersReplaced: Operation = {
  name: 'controllers are replaced, one after the other',
  begin: (cluster) => {
    const admin = new Admin({
      host: cluster.client('janitor'),
      nameServers: cluster.namesrvAddress,
      controllers: cluster.controllerAddress,
    });
    const pause = (): Promise<void> => new Promise((resolve) => void cluster.world.after(PAUSE_MS, resolve));
    /** Retries until it succeeds, since there may be no leader. */
    const retryUntilDone = async (step: () => Promise<unknown>): Promise<void> => {
      for (let isDone = false; !isDone; await pause()) {
        isDone = await step().then(
          () => true,
          () => false,
        );
      }
    };
    let replaced = 0;
    const replaceAll = async (): Promise<void> => {
      for (let round = 0; round < ROUNDS; round++) {
        const index = round % cluster.controllers.length;
        const { name, address } = cluster.controllers[index] as { name: string; address: string };
        await retryUntilDone(() => admin.controllers.removePeer(`n${index}`));
        replaced++;
        cluster.loseStore(name);
        await pause();
        cluster.restart(name);
        await retryUntilDone(() => admin.controllers.addPeer(`n${index}`, address));
        await retryUntilDone(async () => {
          if (!cluster.controllersAreHealthy()) throw new Error('it has no vote yet');
        });
      }
    };
    whenInSync(cluster, () => void replaceAll());
    return () => replaced;
  },
};

export const operations: readonly Operation[] = [alternatingProtocols, takenOver, controllersReplaced];
