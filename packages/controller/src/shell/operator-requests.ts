import type { ControllerPeers } from '@batonmq/config';
import { codeOf, parseAddress, textOf, type Clock } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingClient, type RequestHeader } from '@batonmq/remoting';
import type { Consensus } from '../consensus';
import type { StoredGroup } from '../core/replica-group-state';
import type { Outcome } from '../core/decision';
import { previewElection } from '../core/preview-election';
import { readState, restoreCommand, saveState } from '../core/saved-state';
import type { ControllerStateMachine } from '../core/state-machine';
import type { Adoption } from './adoption';
import type { BrokerLiveness } from './broker-liveness';
import type { BrokerProbe } from './broker-probe';
import type { CommandExecutor } from './command-executor';
import { validateNewPeer } from './validate-new-peer';
import type { RequestTable } from './request-table';

export interface OperatorRequestDeps {
  readonly controllers: ControllerPeers;
  readonly clock: Clock;
  readonly machine: ControllerStateMachine;
  readonly liveness: BrokerLiveness;
  readonly probe: BrokerProbe;
  readonly adoption: Adoption;
  readonly executor: CommandExecutor;
  readonly consensus: Consensus;
  readonly client: RemotingClient;
}

/** The state must fit into one response frame. */
const MAX_STATE_BYTES = 15 << 20;
const RESTORED_AT_ONCE = 50;

/** Handles BatonMQ's admin extensions: membership changes, backup and restore, election history and previews. */
export class OperatorRequests {
  constructor(private readonly deps: OperatorRequestDeps) {}

  register(table: RequestTable): void {
    table.add(Requests.ControllerAddPeer, ({ header }) => this.addPeer(header));
    table.add(Requests.ControllerRemovePeer, ({ header }) => this.removePeer(header));
    table.add(Requests.ControllerSaveState, () => this.save());
    table.add(Requests.ControllerRestoreState, ({ header, body }) => this.restore(header, body));
    table.add(Requests.ControllerGetElections, ({ header: { count, ...wanted } }) => {
      const { executor, machine } = this.deps;
      return executor.read(() => ({ code: ResponseCode.SUCCESS, body: machine.elections.latest(count, wanted) }));
    });
    table.add(Requests.ControllerPreviewElection, ({ header: { brokerName } }) => {
      return this.deps.executor.asLeader(async () => {
        const pending = await this.deps.adoption.describePending(brokerName);
        return pending === undefined
          ? this.deps.executor.read(() => this.preview(brokerName))
          : invalidRequest(pending);
      });
    });
  }

  private preview(brokerName: string): Outcome {
    const { machine, liveness } = this.deps;
    const group = machine.groups.get(brokerName);
    if (group === undefined) return invalidRequest(`there is no replica group ${brokerName}`);
    const keyOf = (brokerId: number) => ({ clusterName: group.clusterName, brokerName, brokerId });
    const lastHeartbeatOf = (id: number) => liveness.lastHeartbeatOf(keyOf(id));
    return {
      code: ResponseCode.SUCCESS,
      body: previewElection(group, lastHeartbeatOf, liveness.electionView(group)),
    };
  }

  private save(): Promise<Outcome> {
    const { executor, machine, controllers, clock } = this.deps;
    return executor.read(() => {
      const body = saveState(machine.snapshot(), controllers.group, clock.wallMs());
      if (body.length <= MAX_STATE_BYTES) return { code: ResponseCode.SUCCESS, body };
      const remark = `state of ${body.length} B, limit ${MAX_STATE_BYTES} B: copy the store of a stopped controller`;
      return { code: ResponseCode.SYSTEM_ERROR, remark };
    });
  }

  /** Restores groups in batches and stops at the first failure. Safe to retry. */
  private restore(fields: RequestHeader<typeof Requests.ControllerRestoreState>, body: Buffer): Promise<Outcome> {
    const { overwrite } = fields;
    const { executor, machine } = this.deps;
    return executor.asLeader(async () => {
      let groups: StoredGroup[];
      try {
        groups = readState(body);
      } catch (error) {
        return invalidRequest(textOf(error));
      }
      const wanted = groups.filter(({ brokerName }) => overwrite || !machine.groups.has(brokerName));
      for (let at = 0; at < wanted.length; at += RESTORED_AT_ONCE) {
        const outcomes = await Promise.all(
          wanted.slice(at, at + RESTORED_AT_ONCE).map((group) => this.restoreGroup(group, overwrite)),
        );
        const failure = outcomes.find(({ code }) => code !== ResponseCode.SUCCESS);
        if (failure !== undefined) return failure;
      }
      const header = Requests.ControllerRestoreState.response.header.encode({ restored: wanted.length });
      return { code: ResponseCode.SUCCESS, header };
    });
  }

  private async restoreGroup(group: StoredGroup, overwrite: boolean): Promise<Outcome> {
    const { executor, probe, liveness } = this.deps;
    const probed = await Promise.all(
      group.replicas.map(async (replica) => ({
        ...replica,
        result: await probe.inspect(replica.address, replica.brokerId),
      })),
    );

    // A running broker does not register again, and its settings may have changed since the state was saved.
    const replicas = probed.map(({ result, ...saved }) => {
      const { brokerId, address, registerCheckCode } = saved;
      return result === undefined ? saved : { brokerId, address, registerCheckCode, ...result.settings };
    });

    const serving = probed.filter(
      ({ result }) => result?.isMaster === true && (result.brokerName ?? group.brokerName) === group.brokerName,
    );
    const [master] = serving.sort((a, b) => (b.result?.epoch ?? -1) - (a.result?.epoch ?? -1));
    const masterEpoch = master === undefined ? -1 : await probe.masterEpochOf(master.address);

    const newest = {
      ...group,
      replicas,
      masterEpoch: Math.max(group.masterEpoch, masterEpoch, master?.result?.epoch ?? -1),
    };
    return executor.decide(restoreCommand(newest, master?.brokerId, overwrite, liveness.view(group.brokerName)));
  }

  private addPeer(fields: RequestHeader<typeof Requests.ControllerAddPeer>): Promise<Outcome> {
    const { id, address } = fields;
    return this.change(async () => {
      const { port } = parseAddress(address) ?? { port: 0 };
      if (id === '' || port === 0) {
        return invalidRequest(`expected an id and host:port, found "${id}" and "${address}"`);
      }
      const taken = this.deps.consensus.members?.()?.find((member) => member.address === address && member.id !== id);
      if (taken !== undefined) return invalidRequest(`${taken.id} is the controller at ${address}`);
      const rejection = await validateNewPeer(this.deps.client, this.deps.controllers.group, { id, address });
      if (rejection !== undefined) return invalidRequest(rejection);
      await this.deps.consensus.addMember?.({ id, address });
      return undefined;
    });
  }

  private removePeer(fields: RequestHeader<typeof Requests.ControllerRemovePeer>): Promise<Outcome> {
    const { id } = fields;
    return this.change(async () => {
      const ids = this.deps.consensus.members?.()?.map((member) => member.id) ?? [];
      // A leader that removes itself may never respond, so a retry at another controller must succeed.
      const isKnown = ids.includes(id) || this.deps.controllers.peers.some((peer) => peer.id === id);
      if (!isKnown) return invalidRequest(`"${id}" is not among the controllers (${ids.join(', ')})`);
      await this.deps.consensus.removeMember?.(id);
      return undefined;
    });
  }

  private async change(work: () => Promise<Outcome | undefined>): Promise<Outcome> {
    const { addMember, removeMember } = this.deps.consensus;
    if (addMember === undefined || removeMember === undefined) {
      const remark =
        'these controllers have no membership to change: start or stop one, and update controllerDLegerPeers';
      return { code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED, remark };
    }
    return this.deps.executor.asLeader(async () => {
      try {
        return (await work()) ?? { code: ResponseCode.SUCCESS };
      } catch (error) {
        // For example, another change is in progress or no voter would remain. Nothing was changed.
        if (codeOf(error) === 'DROPPED') return { code: ResponseCode.SYSTEM_ERROR, remark: textOf(error) };
        throw error;
      }
    });
  }
}

function invalidRequest(remark: string): Outcome {
  return { code: ResponseCode.CONTROLLER_INVALID_REQUEST, remark };
}
