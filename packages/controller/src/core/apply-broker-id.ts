import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { BrokerSet } from './broker-set';
import type { ApplyBrokerIdCommand } from './command';
import { accept, reject, type Decision } from './decision';

const MAX_MEMBERS = 1000;
const MAX_SETS = 10_000;

/**
 * Assigns a permanent broker id. Idempotent for the same check code (controller.md 4.5).
 * @param setCount number of existing replica groups
 */
export function applyBrokerId(set: BrokerSet | undefined, command: ApplyBrokerIdCommand, setCount = 0): Decision {
  const { clusterName, brokerName, appliedBrokerId: brokerId, registerCheckCode } = command;
  const header = Requests.ControllerApplyBrokerId.response.header.encode({ clusterName, brokerName });
  const rejected = (remark: string): Decision => reject(ResponseCode.CONTROLLER_BROKER_ID_INVALID, remark, header);
  if (set === undefined && brokerId !== 1) {
    return rejected(
      `Broker-set: ${brokerName} hasn't been registered in controller, but broker try to apply brokerId: ${brokerId}`,
    );
  }
  // Sets are keyed by name only; RocketMQ would mix the replicas of two clusters (controller.md 15.6).
  if (set !== undefined && set.clusterName !== clusterName) {
    return rejected(`Broker-set: ${brokerName} belongs to cluster ${set.clusterName}, not ${clusterName}`);
  }
  if (brokerId < 1) return rejected(`brokerId: ${brokerId} is not positive`);
  const taken = set?.members.get(brokerId);
  if (taken !== undefined) {
    return taken.registerCheckCode === registerCheckCode
      ? accept({ header })
      : rejected(`Fail to apply brokerId: ${brokerId} in broker-set: ${brokerName}`);
  }
  // Bound the state that untrusted peers can create.
  if (set === undefined && setCount >= MAX_SETS) {
    return rejected(`there are ${setCount} broker-sets already; remove unused ones with cleanBrokerMetadata`);
  }
  if ((set?.members.size ?? 0) >= MAX_MEMBERS) {
    return rejected(
      `Broker-set: ${brokerName} has ${MAX_MEMBERS} members already; remove unused ones with cleanBrokerMetadata`,
    );
  }
  const address = registerCheckCode.split(';', 1)[0] as string;
  const member = { brokerId, address, registerCheckCode };
  return accept({ header }, { kind: 'memberAdded', clusterName, brokerName, member });
}
