import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { masterAddressOf, type BrokerSet, type Member } from './broker-set';
import { chooseMaster } from './candidates';
import type { RegisterBrokerCommand } from './command';
import { accept, reject, syncStateSetBody, type Decision } from './decision';
import { electionEvent, noMasterEvent } from './election-events';
import { applyEvent, type Event } from './event';
import { mayBeAlive } from './live-view';

/**
 * Records a starting broker's address and returns the current master (controller.md 3.4).
 *
 * If the recorded master registers, it has restarted. RocketMQ keeps it as master in the old epoch, although it may
 * have lost its log tail, which creates two histories in one epoch. Here another live candidate is elected.
 * If there is none, the broker requests an election and becomes master in a new epoch.
 */
export function registerBroker(set: BrokerSet | undefined, command: RegisterBrokerCommand): Decision {
  const { clusterName, brokerName, brokerId, brokerAddress, live } = command;
  const member = set?.members.get(brokerId);
  if (set === undefined || member === undefined) {
    const remark =
      set === undefined
        ? `Broker-set: ${brokerName} hasn't been registered in controller`
        : `BrokerId: ${brokerId} hasn't been registered in broker-set: ${brokerName}`;
    const header = Requests.ControllerRegisterBroker.response.header.encode({ clusterName, brokerName });
    return reject(ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED, remark, header);
  }
  const events: Event[] = [];
  const { internalAddress, confirmsMastership = false, ackReplicas } = command;
  const reported = { address: brokerAddress, internalAddress, ackReplicas, learner: command.learner || undefined };
  const differs = Object.entries(reported).some(([name, value]) => member[name as keyof Member] !== value);
  if (differs || (member.confirmsMastership ?? false) !== confirmsMastership) {
    events.push({ kind: 'memberUpdated', brokerName, member: { ...member, ...reported, confirmsMastership } });
  }
  if ('passedOver' in set.phase && set.phase.passedOver.includes(brokerId)) {
    events.push({ kind: 'memberRestarted', brokerName, brokerId });
  }
  if (set.masterBrokerId === brokerId) events.push(successorEvent(set, command));
  const next = events.reduce<BrokerSet | undefined>(applyEvent, set) as BrokerSet;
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
  return accept({ header, body: syncStateSetBody(next) }, ...events);
}

function successorEvent(set: BrokerSet, { brokerId, live }: RegisterBrokerCommand): Event {
  // Any heartbeat under this id is from the previous process.
  const choice = chooseMaster(set, { ...live, alive: live.alive.filter((one) => one.brokerId !== brokerId) });
  if (choice.kind === 'wait') return noMasterEvent(set, 'no-live-candidate');
  return electionEvent(set, choice.brokerId, live, { because: 'best', basis: choice.basis });
}
