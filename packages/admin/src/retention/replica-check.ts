import { textOf } from '@batonmq/host';
import type { AdminRpc } from '../admin-rpc';
import { BrokerAdmin } from '../brokers';
import type { BrokerLocation } from '../cluster';
import { mapLimited } from '../concurrency';
import { ControllerAdmin } from '../controller-admin';
import { obstacleToKeeping } from './kept-state';

interface ReplicaCheck {
  /** One phrase for each replica that cannot keep files, or of which that is unknown. */
  readonly obstacles: readonly string[];
  /** Whether controllers have named the replicas. Name servers forget one that is down. */
  readonly hasInventory: boolean;
}

interface Replicas extends ReplicaCheck {
  readonly addresses: readonly string[];
}

/** The replicas of a master's group, which comes first. The obstacles say why some may be missing. */
export async function replicasOf(rpc: AdminRpc, { brokerName, address }: BrokerLocation): Promise<Replicas> {
  const brokers = new BrokerAdmin(rpc);
  const [config, registered] = await Promise.all([brokers.config(address), brokers.find({ brokerName })]);
  const replicas = new Set([address, ...registered.map((one) => one.address)]);
  const obstacles: string[] = [];

  const hasInventory = config.get('enableControllerMode') === 'true';
  if (hasInventory) {
    try {
      const controllers = new ControllerAdmin(rpc, config.get('controllerAddr') ?? '');
      const group = (await controllers.groups([brokerName])).get(brokerName);
      if (group === undefined) obstacles.push(`the controllers do not know ${brokerName}`);
      else for (const { brokerAddress } of [...group.inSync, ...group.notInSync]) replicas.add(brokerAddress);
    } catch (error) {
      obstacles.push(`the controllers cannot name the replicas of ${brokerName}: ${textOf(error)}`);
    }
  }
  return { addresses: [...replicas], obstacles, hasInventory };
}

/** Asks every replica of a master's group whether it can keep files. */
export async function checkReplicas(rpc: AdminRpc, master: BrokerLocation): Promise<ReplicaCheck> {
  const { brokerName } = master;
  const brokers = new BrokerAdmin(rpc);
  const { addresses, obstacles, hasInventory } = await replicasOf(rpc, master);
  const found = await mapLimited(addresses, async (replica) => {
    const unknown = (error: unknown): string => `cannot be asked for its release: ${textOf(error)}`;
    const obstacle = await brokers.status(replica).then(obstacleToKeeping, unknown);
    return obstacle === undefined ? [] : [`${replica} of ${brokerName} ${obstacle}`];
  });
  return { obstacles: [...obstacles, ...found.flat()], hasInventory };
}
