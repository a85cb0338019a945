import { masterAddressOf } from '../core/replica-group-state';
import type { ControllerStateMachine } from '../core/state-machine';
import type { BrokerProbe } from './broker-probe';
import type { CommandExecutor } from './command-executor';

export interface ReachabilityDeps {
  readonly machine: ControllerStateMachine;
  readonly executor: CommandExecutor;
  readonly probe: BrokerProbe;
  /** Whether this advertised address has only been reached through the broker's internal address. */
  readonly isBehindNat: (address: string) => boolean;
}

/**
 * Whether a replica is unreachable at its registered address while its master is reachable. If neither is, the
 * controller may have no route to the brokers, and the probe proves nothing.
 */
export async function isUnreachable(deps: ReachabilityDeps, brokerName: string, brokerId: number): Promise<boolean> {
  const { machine, executor, probe } = deps;
  const group = machine.groups.get(brokerName);
  if (!executor.isLeader || group?.masterBrokerId === undefined) return false;
  const replicaAddress = group.replicas.get(brokerId)?.address;
  const masterAddress = masterAddressOf(group);
  if (replicaAddress === undefined || masterAddress === undefined || replicaAddress === masterAddress) return false;

  const [replicaStatus, masterStatus] = await Promise.all([
    probe.statusOf(replicaAddress, brokerName, brokerId),
    probe.statusOf(masterAddress, brokerName, group.masterBrokerId),
  ]);
  // Behind NAT, a replica without an internal address cannot be probed even though its master can.
  return replicaStatus === 'absent' && masterStatus !== 'absent' && !deps.isBehindNat(masterAddress);
}
