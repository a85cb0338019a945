import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { masterAddressOf, type ReplicaGroupState, type RegisteredReplica } from './replica-group-state';
import { chooseMaster } from './choose-master';
import type { RegisterBrokerCommand } from './command';
import { succeed, reject, syncStateSetBody, type Decision } from './decision';
import { electionEvent, noMasterEvent } from './election-events';
import { applyEvent, type Event } from './event';
import { mayBeAlive } from './live-view';

/**
 * Records a starting broker's address and returns the current master (controller.md 3.4).
 *
 * If the recorded master registers, it has restarted. RocketMQ keeps it as master in the old epoch, although it may
 * have lost its log tail, which creates two histories in one epoch. Here another live candidate is elected.
 * If there is none, the broker requests an election and becomes master in a new epoch.
 *
 * A running broker registers again when the controllers have lost its group. That is no restart, and the master that
 * an adoption or an operator has elected meanwhile keeps its role.
 */
export function registerBroker(group: ReplicaGroupState | undefined, command: RegisterBrokerCommand): Decision {
  const { clusterName, brokerName, brokerId, brokerAddress, live } = command;
  const replica = group?.replicas.get(brokerId);
  if (group === undefined || replica === undefined) {
    const remark =
      group === undefined
        ? `Broker-set: ${brokerName} hasn't been registered in controller`
        : `BrokerId: ${brokerId} hasn't been registered in broker-set: ${brokerName}`;
    const header = Requests.ControllerRegisterBroker.response.header.encode({ clusterName, brokerName });
    return reject(ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED, remark, header);
  }

  const events: Event[] = [];
  const { internalAddress, acceptsElections = false, ackReplicas } = command;
  const reported = { address: brokerAddress, internalAddress, ackReplicas, learner: command.learner || undefined };
  const differs = Object.entries(reported).some(([name, value]) => replica[name as keyof RegisteredReplica] !== value);
  if (differs || (replica.acceptsElections ?? false) !== acceptsElections) {
    events.push({ kind: 'replicaUpdated', brokerName, replica: { ...replica, ...reported, acceptsElections } });
  }

  if (command.isRepeated !== true) events.push(...restartEvents(group, command));

  const next = events.reduce<ReplicaGroupState | undefined>(applyEvent, group) as ReplicaGroupState;
  const { masterBrokerId } = next;
  const named = masterBrokerId !== undefined && mayBeAlive(live, next, masterBrokerId);
  const header = Requests.ControllerRegisterBroker.response.header.encode({
    clusterName,
    brokerName,
    ...(named
      ? {
          masterBrokerId,
          masterAddress: masterAddressOf(next),
          masterEpoch: next.masterEpoch,
          syncStateSetEpoch: next.syncStateSetEpoch,
        }
      : {}),
  });
  return succeed({ header, body: syncStateSetBody(next) }, ...events);
}

function restartEvents(group: ReplicaGroupState, command: RegisterBrokerCommand): Event[] {
  const { brokerName, brokerId } = command;
  const events: Event[] = [];
  if ('passedOver' in group.phase && group.phase.passedOver.includes(brokerId)) {
    events.push({ kind: 'replicaRestarted', brokerName, brokerId });
  }
  if (group.masterBrokerId === brokerId) events.push(successorEvent(group, command));
  return events;
}

function successorEvent(group: ReplicaGroupState, { brokerId, live }: RegisterBrokerCommand): Event {
  // Any heartbeat under this id is from the previous process.
  const choice = chooseMaster(group, { ...live, alive: live.alive.filter((one) => one.brokerId !== brokerId) });
  if (choice.kind === 'wait') return noMasterEvent(group, 'no-live-candidate');
  return electionEvent(group, choice.brokerId, live, { because: 'best', ground: choice.ground });
}
