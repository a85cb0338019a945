import type { Logger } from '@batonmq/host';
import type { Requests } from '@batonmq/protocol';
import { ResponseCode, type Peer, type RequestHeader } from '@batonmq/remoting';
import type { Outcome } from '../core/decision';
import type { ReplicaGroupState } from '../core/replica-group-state';
import type { ControllerStateMachine } from '../core/state-machine';
import type { Adoption } from './adoption';
import type { BrokerLiveness } from './broker-liveness';
import type { BrokerProbe } from './broker-probe';
import type { CommandExecutor } from './command-executor';
import type { UnlistedBrokers } from './unlisted-brokers';

export interface RegistrationDeps {
  readonly machine: ControllerStateMachine;
  readonly liveness: BrokerLiveness;
  readonly executor: CommandExecutor;
  readonly probe: BrokerProbe;
  readonly adoption: Adoption;
  readonly unlisted: UnlistedBrokers;
  readonly log: Logger;
}

type Registration = RequestHeader<typeof Requests.ControllerRegisterBroker>;

/**
 * Handles the requests with which a broker joins its replica group: it applies for an id once, and registers at each
 * start. Both outcomes are recorded in `UnlistedBrokers`, because no other node knows of a rejected broker.
 */
export class RegistrationRequests {
  constructor(private readonly deps: RegistrationDeps) {}

  async applyBrokerId(header: RequestHeader<typeof Requests.ControllerApplyBrokerId>): Promise<Outcome> {
    const { adoption, executor, unlisted } = this.deps;
    const { clusterName = '', ...application } = header;
    const { brokerName, registerCheckCode } = application;

    const objection = await adoption.objectionToFounding(brokerName);
    const outcome =
      objection === undefined
        ? await executor.decide({ kind: 'applyBrokerId', clusterName, ...application })
        : { code: ResponseCode.CONTROLLER_BROKER_ID_INVALID, remark: objection };

    // The check code is `address;timestamp`.
    const [address = ''] = registerCheckCode.split(';');
    unlisted.record({ clusterName, brokerName, address }, outcome);
    return outcome;
  }

  async registerBroker(header: Registration, peer: Peer): Promise<Outcome> {
    const { clusterName = '', brokerName, brokerId, brokerAddress: address } = header;
    if (header.hasForeignStore) {
      this.deps.unlisted.recordForeignStore(address);
      return { code: ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED };
    }
    const outcome = await this.decideRegistration(header, peer);
    this.deps.unlisted.record({ clusterName, brokerName, brokerId, address }, outcome);
    return outcome;
  }

  private async decideRegistration(header: Registration, peer: Peer): Promise<Outcome> {
    const { adoption, machine, executor, liveness } = this.deps;
    const { clusterName = '', brokerName, brokerId, brokerAddress: address } = header;
    if (header.waitReason !== undefined) {
      return { code: ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED, remark: header.waitReason };
    }

    // The broker may have its id from other controllers, and be unknown here until it is adopted.
    await adoption.consider({ clusterName, brokerName, brokerId, address });

    const group = machine.groups.get(brokerName);
    if (executor.isLeader && group !== undefined) {
      const key = { clusterName: group.clusterName, brokerName, brokerId };
      const hasOtherConnection = liveness.hasOtherConnection(key, peer);
      const rejection = hasOtherConnection ? await this.rejectIfDuplicate(group, header, peer) : undefined;
      if (rejection !== undefined) return rejection;
      // The heartbeats so far are those of an earlier connection or process; see core/register-broker.ts.
      const isRestartedMaster = group.masterBrokerId === brokerId && !header.isRepeated;
      if (hasOtherConnection || isRestartedMaster) liveness.forget(key);
    }

    const { invokeTime: _, ...registration } = header;
    const live = group === undefined ? liveness.view(brokerName) : liveness.electionView(group);
    return executor.decide({ kind: 'registerBroker', ...registration, live });
  }

  /**
   * Rejects a second process with the same identity, for example from a copied store directory. The first process is
   * still running if its registered address responds as the master, or responds and is not the requester's address.
   */
  private async rejectIfDuplicate(
    group: ReplicaGroupState,
    { brokerName, brokerId, brokerAddress }: Registration,
    peer: Peer,
  ): Promise<Outcome | undefined> {
    const address = group.replicas.get(brokerId)?.address;
    if (address === undefined) return undefined;

    const status = await this.deps.probe.statusOf(address, brokerName, brokerId);
    const isServingAsMaster = status === 'master' && group.masterBrokerId === brokerId;
    const isRunningElsewhere = status !== 'absent' && address !== brokerAddress;
    if (!isServingAsMaster && !isRunningElsewhere) return undefined;

    const remark = `broker ${brokerId} of ${brokerName} is running at ${address}; was its store directory copied?`;
    this.deps.log.warn(
      { brokerName, brokerId, address, brokerAddress, peer: peer.remote },
      'a broker with this id is already running; was its store directory copied?',
    );
    return { code: ResponseCode.SYSTEM_ERROR, remark };
  }
}
