import type { Logger, Scope } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type Peer, type RemotingClient, type RequestHeader } from '@batonmq/remoting';
import { withExplicitIds } from '../core/clean-broker-data';
import { withoutIneligible } from '../core/alter-sync-state-set';
import { masterAddressOf, type ReplicaGroupState } from '../core/replica-group-state';
import type { Outcome } from '../core/decision';
import { DEFAULT_HEARTBEAT_TIMEOUT_MS, LOWEST_PRIORITY, type BrokerKey } from '../core/liveness-table';
import { electionResponse } from '../core/election-events';
import { liveBroker, mayBeAlive } from '../core/live-view';
import { nextBrokerId, replicaInfo } from '../core/queries';
import type { ControllerStateMachine } from '../core/state-machine';
import type { Adoption } from './adoption';
import type { BrokerLiveness } from './broker-liveness';
import type { BrokerProbe } from './broker-probe';
import type { ControllerCounters } from './counters';
import type { CommandExecutor } from './command-executor';
import { requestMasterTransfer, type TransferResult } from './master-transfer';
import type { RequestTable } from './request-table';
import type { UnlistedBrokers } from './unlisted-brokers';
import { requestedElection, type ElectionContext } from '../core/requested-election';
import { markStale } from '../core/stale-replicas';
import { reportWaitMs } from '../core/takeover';

export interface BrokerRequestDeps {
  /** Is told each live broker's address, to which an election may have to connect while DNS is down. */
  readonly resolveAhead?: (address: string) => void;
  readonly machine: ControllerStateMachine;
  readonly liveness: BrokerLiveness;
  readonly executor: CommandExecutor;
  readonly probe: BrokerProbe;
  readonly adoption: Adoption;
  readonly unlisted: UnlistedBrokers;
  readonly client: Pick<RemotingClient, 'invoke'>;
  /** Whether this advertised address has only been reached through the broker's internal address. */
  readonly isBehindNat: (address: string) => boolean;
  readonly unclean: () => boolean;
  /**
   * Whether this controller is the only voter of its Raft group, so that its failure is expected to stop only
   * elections.
   */
  readonly isOnlyVoter: () => boolean;
  /** The scope of this controller's term as leader; undefined on a follower. */
  readonly leadership: () => Scope | undefined;
  readonly counters: ControllerCounters;
  readonly log: Logger;
}

type ElectRequest = RequestHeader<typeof Requests.ControllerElectMaster>;

/** A rejected broker registers again within 3 s. */
const REGISTRATION_WAIT_MS = 4000;

/** Handles requests from brokers (controller.md 3.1 to 3.5, 3.8, 3.9). */
export class BrokerRequests {
  private readonly machine: ControllerStateMachine;
  private readonly liveness: BrokerLiveness;
  private readonly executor: CommandExecutor;

  constructor(private readonly deps: BrokerRequestDeps) {
    ({ machine: this.machine, liveness: this.liveness, executor: this.executor } = deps);
  }

  register(table: RequestTable): void {
    const { executor, machine, liveness } = this;
    table.add(Requests.BrokerHeartbeat, ({ header, peer }) => this.heartbeat(header, peer));
    table.add(Requests.ControllerAlterSyncStateSet, ({ header, body }) => this.alterSyncStateSet(header, body));
    table.add(Requests.ControllerElectMaster, ({ header, peer }) =>
      header.designateElect ? this.designateMaster(header) : this.electForBroker(header, peer),
    );
    table.add(Requests.ControllerRegisterBroker, async ({ header, peer }) => {
      const { clusterName = '', brokerName, brokerId, brokerAddress: address } = header;
      const outcome = await this.registerBroker(header, peer);
      this.deps.unlisted.record({ clusterName, brokerName, brokerId, address }, outcome);
      return outcome;
    });
    table.add(Requests.ControllerGetReplicaInfo, ({ header: { brokerName, withExtensions } }) => {
      const extensions = withExtensions === true ? { isOnlyVoter: this.deps.isOnlyVoter() } : undefined;
      return executor.read(() => replicaInfo(machine.groups.get(brokerName), extensions));
    });
    table.add(Requests.ControllerGetNextBrokerId, ({ header: { clusterName, brokerName } }) => {
      return executor.read(() => nextBrokerId(machine.groups.get(brokerName), clusterName, brokerName));
    });
    table.add(Requests.ControllerApplyBrokerId, async ({ header: { clusterName = '', ...rest } }) => {
      const objection = await this.deps.adoption.objectionToFounding(rest.brokerName);
      const outcome =
        objection === undefined
          ? await executor.decide({ kind: 'applyBrokerId', clusterName, ...rest })
          : { code: ResponseCode.CONTROLLER_BROKER_ID_INVALID, remark: objection };
      // The check code is `address;timestamp`.
      const [address = ''] = rest.registerCheckCode.split(';');
      this.deps.unlisted.record({ clusterName, brokerName: rest.brokerName, address }, outcome);
      return outcome;
    });
    table.add(Requests.CleanBrokerData, ({ header }) => {
      const { brokerName, brokerControllerIdsToClean, isCleanLivingBroker } = header;
      return executor.decide(
        withExplicitIds(machine.groups.get(brokerName), {
          kind: 'cleanBrokerData',
          brokerName,
          brokerIds: brokerControllerIdsToClean,
          cleanLivingBroker: isCleanLivingBroker,
          live: liveness.view(brokerName),
        }),
      );
    });
  }

  /** Runs on followers too, so that a new leader knows the live brokers. */
  private heartbeat(fields: RequestHeader<typeof Requests.BrokerHeartbeat>, peer: Peer): Outcome {
    const { brokerId, heartbeatTimeoutMills, electionPriority, ...rest } = fields;
    if (brokerId === undefined) {
      return { code: ResponseCode.CONTROLLER_INVALID_REQUEST, remark: 'Heart beat with empty brokerId' };
    }
    this.deps.resolveAhead?.(fields.brokerAddr);
    const timeoutMs = Math.max(0, heartbeatTimeoutMills ?? DEFAULT_HEARTBEAT_TIMEOUT_MS);
    this.liveness.heartbeat(
      { ...rest, brokerId, timeoutMs, electionPriority: electionPriority ?? LOWEST_PRIORITY },
      peer,
    );
    return { code: ResponseCode.SUCCESS, remark: 'Heart beat success' };
  }

  private async alterSyncStateSet(
    fields: RequestHeader<typeof Requests.ControllerAlterSyncStateSet>,
    body: { syncStateSet: readonly number[]; syncStateSetEpoch: number },
  ): Promise<Outcome> {
    const { brokerName, masterBrokerId, masterEpoch, heldConfirmOffset, syncedOffset } = fields;
    const { syncStateSet: wanted, syncStateSetEpoch } = body;
    const syncStateSet = await this.withoutUnreachable(brokerName, wanted);
    const proposal = {
      kind: 'alterSyncStateSet',
      brokerName,
      masterBrokerId,
      masterEpoch,
      syncStateSet,
      syncStateSetEpoch,
      heldConfirmOffset,
      syncedOffset,
      live: this.liveness.view(brokerName),
    } as const;
    const outcome = await this.executor.decide(withoutIneligible(this.machine.groups.get(brokerName), proposal));
    const isUnchanged = outcome.code === ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED;
    if (!isUnchanged || syncStateSet.length === wanted.length) return outcome;
    // To the master, that code means that the proposal may have been applied, and sends would wait for the new member.
    const remark = `a new member of [${wanted}] is unreachable at its registered address`;
    return { ...outcome, code: ResponseCode.CONTROLLER_BROKER_NOT_ALIVE, remark };
  }

  /** A broker asks for an election, accepts or declines its own, or resigns. */
  private async electForBroker(request: ElectRequest, peer: Peer): Promise<Outcome> {
    const { clusterName, brokerName, brokerId } = request;
    if (this.executor.isLeader) this.markRequesterAlive(clusterName, brokerName, brokerId, peer);
    await this.waitForReports(request);
    return this.decideElection(request);
  }

  /** An operator names the master. */
  private async designateMaster(request: ElectRequest): Promise<Outcome> {
    const { brokerName, brokerId } = request;
    const adopted = await this.adoptWithMaster(brokerName, brokerId);
    if (adopted !== undefined) return { code: ResponseCode.SUCCESS, ...electionResponse(adopted) };
    if (await this.isUnreachable(brokerName, brokerId)) {
      const remark = `cannot elect broker ${brokerId}: it is unreachable at its registered address`;
      return { code: ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, remark };
    }
    // The election replaces only the master that was checked above, and that prepares the transfer.
    const ifMasterEpoch = this.machine.groups.get(brokerName)?.masterEpoch;
    if (request.unclean === true) return this.decideElection(request, { ifMasterEpoch });
    const transfer = await this.transferMaster(brokerName, brokerId);
    if (transfer?.kind === 'rejected') {
      return { code: ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, remark: transfer.because };
    }
    return this.decideElection(request, { ifMasterEpoch, isTransferred: transfer?.kind === 'ready' });
  }

  /** Proposes the command that a request stands for. If a restored store prevents the election, the remark says so. */
  private async decideElection(
    request: ElectRequest,
    designation?: Pick<ElectionContext, 'ifMasterEpoch' | 'isTransferred'>,
  ): Promise<Outcome> {
    const { brokerName } = request;
    const group = this.machine.groups.get(brokerName);
    const stale = group === undefined ? [] : this.liveness.staleReplicas(group);
    const live = markStale(this.liveness.view(brokerName), stale);
    const command = requestedElection(request, { unclean: this.deps.unclean(), live, ...designation });
    const outcome = await this.executor.decide(command);
    this.deps.counters.elected(brokerName, outcome);
    const [first] = stale;
    if (first === undefined || outcome.code !== ResponseCode.CONTROLLER_ELECT_MASTER_FAILED) return outcome;
    const reason = `replica ${first.brokerId} lacks acknowledged messages that replica ${first.aheadId} has`;
    const remedy = `mqadmin electMaster -a <controllers> -c ${group?.clusterName} -bn ${brokerName} -b ${first.aheadId} --unclean`;
    return { ...outcome, remark: `${outcome.remark}; ${reason}: to keep them, run ${remedy}` };
  }

  /**
   * A broker that was rejected as unknown sends no heartbeats, so it cannot be elected yet. It requests its own
   * election once it has registered. @returns the group, if it was adopted and that broker has become master
   */
  private async adoptWithMaster(brokerName: string, brokerId: number): Promise<ReplicaGroupState | undefined> {
    if (!(await this.deps.adoption.choose(brokerName, brokerId))) return undefined;
    const scope = this.deps.leadership();
    const group = this.machine.groups.get(brokerName);
    if (scope === undefined || group === undefined || liveBroker(this.liveness.view(brokerName), group, brokerId)) {
      return undefined;
    }
    const isMaster = (): boolean => this.machine.groups.get(brokerName)?.masterBrokerId === brokerId;
    await this.liveness.until(brokerName, isMaster, REGISTRATION_WAIT_MS, scope);
    return isMaster() ? this.machine.groups.get(brokerName) : undefined;
  }

  private async waitForReports(request: ElectRequest): Promise<void> {
    const { brokerName, brokerId, acceptedEpoch } = request;
    const group = this.machine.groups.get(brokerName);
    const scope = this.deps.leadership();
    if (scope === undefined || group?.masterBrokerId !== brokerId || group.masterEpoch !== acceptedEpoch) return;
    const waitMs = (): number => reportWaitMs(group, this.liveness.electionView(group));
    await this.liveness.until(brokerName, () => waitMs() === 0, waitMs(), scope);
  }

  /** Asks a live master to prepare the transfer. */
  private async transferMaster(brokerName: string, successorId: number): Promise<TransferResult | undefined> {
    const group = this.machine.groups.get(brokerName);
    if (!this.executor.isLeader || group?.masterBrokerId === undefined) return undefined;
    if (!mayBeAlive(this.liveness.view(brokerName), group, group.masterBrokerId)) return undefined;
    return requestMasterTransfer(this.deps.client, group, successorId);
  }

  /**
   * Whether a replica is unreachable while its master is reachable. If neither is, the controller may have no route to
   * the brokers, and the probe proves nothing.
   */
  private async isUnreachable(brokerName: string, brokerId: number): Promise<boolean> {
    const group = this.machine.groups.get(brokerName);
    const replica = group?.replicas.get(brokerId);
    const master = group && masterAddressOf(group);
    if (!this.executor.isLeader || replica === undefined || master === undefined || master === replica.address) {
      return false;
    }
    const { probe } = this.deps;
    const [own, others] = await Promise.all([
      probe.statusOf(replica.address, brokerName, brokerId),
      probe.statusOf(master, brokerName, group?.masterBrokerId as number),
    ]);
    // Behind NAT, a replica without an internal address cannot be probed even though its master can.
    return own === 'absent' && others !== 'absent' && !this.deps.isBehindNat(master);
  }

  /** SyncStateSet members can be elected, so a nonexistent one could make the group unavailable. */
  private async withoutUnreachable(brokerName: string, wanted: readonly number[]): Promise<number[]> {
    const present = this.machine.groups.get(brokerName)?.syncStateSet ?? [];
    const judged = wanted.map(async (id) => ({
      id,
      isUnreachable: !present.includes(id) && (await this.isUnreachable(brokerName, id)),
    }));
    const unreachable = (await Promise.all(judged)).filter(({ isUnreachable }) => isUnreachable).map(({ id }) => id);
    if (unreachable.length > 0) {
      this.deps.log.warn({ brokerName, unreachable }, 'not adding unreachable brokers to the SyncStateSet');
    }
    return wanted.filter((id) => !unreachable.includes(id));
  }

  /** Rejects a second process with the same identity, for example from a copied store directory. */
  private async rejectDuplicate(
    group: ReplicaGroupState,
    { brokerName, brokerId, brokerAddress }: { brokerName: string; brokerId: number; brokerAddress: string },
    peer: Peer,
  ): Promise<Outcome | undefined> {
    const address = group.replicas.get(brokerId)?.address;
    if (address === undefined) return undefined;
    const status = await this.deps.probe.statusOf(address, brokerName, brokerId);
    const serves = status === 'master' && group.masterBrokerId === brokerId;
    if (!serves && (status === 'absent' || brokerAddress === address)) return undefined;
    const remark = `broker ${brokerId} of ${brokerName} is running at ${address}; was its store directory copied?`;
    this.deps.log.warn({ brokerName, brokerId, address, brokerAddress, peer: peer.remote }, remark);
    return { code: ResponseCode.SYSTEM_ERROR, remark };
  }

  private async registerBroker(
    fields: RequestHeader<typeof Requests.ControllerRegisterBroker>,
    peer: Peer,
  ): Promise<Outcome> {
    const command = fields;
    const { invokeTime: _, ...registration } = command;
    const { clusterName = '', brokerName, brokerId, brokerAddress: address } = command;
    await this.deps.adoption.consider({ clusterName, brokerName, brokerId, address });
    const group = this.machine.groups.get(brokerName);
    if (this.executor.isLeader && group !== undefined) {
      const key = { clusterName: group.clusterName, brokerName, brokerId };
      const hasOtherConnection = this.liveness.hasOtherConnection(key, peer);
      const duplicate = hasOtherConnection ? await this.rejectDuplicate(group, command, peer) : undefined;
      if (duplicate !== undefined) return duplicate;
      // Rebind the broker to this connection. A master that registers has restarted; see core/register-broker.ts.
      if (hasOtherConnection || group.masterBrokerId === brokerId) this.liveness.forget(key);
    }
    const live = group === undefined ? this.liveness.view(brokerName) : this.liveness.electionView(group);
    return this.executor.decide({ kind: 'registerBroker', ...registration, live });
  }

  /**
   * A broker that requests its own election is alive. The request may overtake its first heartbeat; RocketMQ then
   * rejects it, and the group waits 5 s for the retry (controller.md 8.2).
   */
  private markRequesterAlive(clusterName: string, brokerName: string, brokerId: number, peer: Peer): void {
    const group = this.machine.groups.get(brokerName);
    const replica = group?.replicas.get(brokerId);
    if (group === undefined || replica === undefined) return;
    const key: BrokerKey = { clusterName: clusterName === '' ? group.clusterName : clusterName, brokerName, brokerId };
    if (this.liveness.isAlive(key)) return;
    this.liveness.heartbeat(
      {
        ...key,
        brokerAddr: replica.address,
        epoch: -1,
        maxOffset: -1,
        confirmOffset: -1,
        timeoutMs: DEFAULT_HEARTBEAT_TIMEOUT_MS,
        electionPriority: LOWEST_PRIORITY,
      },
      peer,
    );
  }
}
