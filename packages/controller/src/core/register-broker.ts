import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, masterAddressOf, type BrokerSet, type Member } from './broker-set';
import type { RegisterBrokerCommand } from './command';
import { accept, reject, syncStateSetBody, type Decision } from './decision';
import { electionOf, noMasterEvent } from './elect-master';
import { electMaster } from './election-policy';
import { applyEvent, type Event } from './event';
import { electable, mayBeAlive } from './live-view';

/**
 * Records a starting broker's address and returns the current master (controller.md 3.4).
 *
 * If the recorded master registers, it has restarted. RocketMQ keeps it as master in the old epoch, although it may
 * have lost its log tail, which creates two histories in one epoch. Here another live SyncStateSet member is elected.
 * If there is none, the broker requests an election and becomes master in a new epoch.
 *
 * A member that reports a power failure may have lost acknowledged data. It leaves the SyncStateSet, unless it is the
 * only member, and rejoins after catching up (`lazy-flush`).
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
  const { internalAddress, confirmsMastership = false, ackReplicas, unsyncedTailLost = false } = command;
  const reported = { address: brokerAddress, internalAddress, ackReplicas, learner: command.learner || undefined };
  const differs = Object.entries(reported).some(([name, value]) => member[name as keyof Member] !== value);
  if (differs || (member.confirmsMastership ?? false) !== confirmsMastership)
    events.push({ kind: 'memberUpdated', brokerName, member: { ...member, ...reported, confirmsMastership } });
  if (set.masterBrokerId === brokerId) events.push(successorEvent(set, command));
  const isElectable = candidatesOf(set).includes(brokerId) || set.formerElectorate?.includes(brokerId) === true;
  const isMasterDown = (set.masterBrokerId !== undefined && !mayBeAlive(live, set, set.masterBrokerId)) || undefined;
  if (unsyncedTailLost && isElectable) events.push({ kind: 'tailLost', brokerName, brokerId, isMasterDown });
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
  const { elected, because } = electMaster({
    syncStateSet: candidatesOf(set).filter((id) => id !== brokerId),
    others: [],
    presentMaster: undefined,
    designated: undefined,
    live: (id) => electable(live, set, id),
  });
  return elected === undefined ? noMasterEvent(set, because) : electionOf(set, elected, live, because);
}
