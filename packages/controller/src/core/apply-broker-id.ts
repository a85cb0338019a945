import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { ReplicaGroupState } from './replica-group-state';
import type { ApplyBrokerIdCommand } from './command';
import { succeed, reject, type Decision } from './decision';

const MAX_REPLICAS = 1000;
const MAX_GROUPS = 10_000;

/**
 * Assigns a permanent broker id. Idempotent for the same check code (controller.md 4.5).
 * @param groupCount number of existing replica groups
 */
export function applyBrokerId(
  group: ReplicaGroupState | undefined,
  command: ApplyBrokerIdCommand,
  groupCount = 0,
): Decision {
  const { clusterName, brokerName, appliedBrokerId: brokerId, registerCheckCode } = command;
  const header = Requests.ControllerApplyBrokerId.response.header.encode({ clusterName, brokerName });
  const rejected = (remark: string): Decision => reject(ResponseCode.CONTROLLER_BROKER_ID_INVALID, remark, header);

  if (group === undefined && brokerId !== 1) {
    return rejected(
      `Broker-set: ${brokerName} hasn't been registered in controller, but broker try to apply brokerId: ${brokerId}`,
    );
  }
  // Groups are keyed by name only; RocketMQ would mix the replicas of two clusters (controller.md 15.6).
  if (group !== undefined && group.clusterName !== clusterName) {
    return rejected(`Broker-set: ${brokerName} belongs to cluster ${group.clusterName}, not ${clusterName}`);
  }
  if (brokerId < 1) return rejected(`brokerId: ${brokerId} is not positive`);

  const taken = group?.replicas.get(brokerId);
  if (taken !== undefined) {
    return taken.registerCheckCode === registerCheckCode
      ? succeed({ header })
      : rejected(`Fail to apply brokerId: ${brokerId} in broker-set: ${brokerName}`);
  }

  // Bound the state that untrusted peers can create.
  if (group === undefined && groupCount >= MAX_GROUPS) {
    return rejected(`there are ${groupCount} broker-sets already; remove unused ones with cleanBrokerMetadata`);
  }
  if ((group?.replicas.size ?? 0) >= MAX_REPLICAS) {
    return rejected(
      `Broker-set: ${brokerName} has ${MAX_REPLICAS} replicas already; remove unused ones with cleanBrokerMetadata`,
    );
  }

  const address = registerCheckCode.split(';', 1)[0] as string;
  const replica = { brokerId, address, registerCheckCode };
  return succeed({ header }, { kind: 'replicaAdded', clusterName, brokerName, replica });
}
