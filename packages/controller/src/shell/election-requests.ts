import type { Scope } from '@batonmq/host';
import type { Requests } from '@batonmq/protocol';
import { ResponseCode, type Peer, type RemotingClient, type RequestHeader } from '@batonmq/remoting';
import type { Outcome } from '../core/decision';
import { electionResponse } from '../core/election-events';
import { liveBroker, mayBeAlive } from '../core/live-view';
import { DEFAULT_HEARTBEAT_TIMEOUT_MS, LOWEST_PRIORITY, type BrokerKey } from '../core/liveness-table';
import type { ReplicaGroupState } from '../core/replica-group-state';
import { requestedElection, type ElectionContext } from '../core/requested-election';
import { markStale, type StaleReplica } from '../core/stale-replicas';
import { reportWaitMs } from '../core/takeover';
import type { Adoption } from './adoption';
import type { BrokerLiveness } from './broker-liveness';
import type { ControllerCounters } from './counters';
import { isUnreachable, type ReachabilityDeps } from './is-unreachable';
import { requestMasterTransfer, type TransferResult } from './master-transfer';
import { objectionToMissingFiles } from './missing-files';
import { uncleanElection } from './unclean-election';

export interface ElectionDeps extends ReachabilityDeps {
  readonly liveness: BrokerLiveness;
  readonly adoption: Adoption;
  readonly client: Pick<RemotingClient, 'invoke'>;
  /** Where operators reach this controller. */
  readonly ownAddress: string;
  /** enableElectUncleanMaster */
  readonly allowsUncleanElections: () => boolean;
  /** The scope of this controller's term as leader; undefined on a follower. */
  readonly leadership: () => Scope | undefined;
  readonly counters: ControllerCounters;
}

type ElectRequest = RequestHeader<typeof Requests.ControllerElectMaster>;

/** A rejected broker registers again within 3 s. */
const REGISTRATION_WAIT_MS = 4000;

/**
 * Handles CONTROLLER_ELECT_MASTER (1002), which brokers and operators both send. Each of the two has its own
 * preparation, and both end in `proposeElection`.
 */
export class ElectionRequests {
  constructor(private readonly deps: ElectionDeps) {}

  /** A broker asks for an election, accepts or declines its own, or resigns. */
  async electForBroker(request: ElectRequest, peer: Peer): Promise<Outcome> {
    if (this.deps.executor.isLeader) this.markRequesterAlive(request, peer);
    await this.waitForReports(request);
    return this.proposeElection(request);
  }

  /** An operator names the master. Unless the election is unclean, a live master first transfers its role. */
  async designateMaster(request: ElectRequest): Promise<Outcome> {
    const { brokerName, brokerId } = request;

    const adopted = await this.adoptWithMaster(brokerName, brokerId);
    if (adopted !== undefined) return { code: ResponseCode.SUCCESS, ...electionResponse(adopted) };

    if (await isUnreachable(this.deps, brokerName, brokerId)) {
      return electionFailed(`cannot elect broker ${brokerId}: it is unreachable at its registered address`);
    }

    // The election may replace only the current master, because the transfer is prepared with that one.
    const ifMasterEpoch = this.deps.machine.groups.get(brokerName)?.masterEpoch;
    if (request.unclean === true) return this.proposeElection(request, { ifMasterEpoch });

    const transfer = await this.prepareTransfer(request);
    if (transfer?.kind === 'rejected') return electionFailed(transfer.because);
    return this.proposeElection(request, { ifMasterEpoch, isTransferred: transfer?.kind === 'ready' });
  }

  /** Proposes the command that a request stands for. If a restored store prevents the election, the remark says so. */
  private async proposeElection(
    request: ElectRequest,
    designation?: Pick<ElectionContext, 'ifMasterEpoch' | 'isTransferred'>,
  ): Promise<Outcome> {
    const { machine, liveness, executor, counters } = this.deps;
    const { brokerName } = request;
    const group = machine.groups.get(brokerName);
    const staleReplicas = group === undefined ? [] : liveness.staleReplicas(group);
    const live = markStale(liveness.view(brokerName), staleReplicas);

    const unclean = this.deps.allowsUncleanElections();
    const command = requestedElection(request, { unclean, live, ...designation });
    const outcome = await executor.decide(command);
    counters.elected(brokerName, outcome);

    const [stale] = staleReplicas;
    const hasFailed = outcome.code === ResponseCode.CONTROLLER_ELECT_MASTER_FAILED;
    if (!hasFailed || group === undefined || stale === undefined) return outcome;
    return { ...outcome, remark: `${outcome.remark}; ${staleReplicaAdvice(this.deps.ownAddress, group, stale)}` };
  }

  /**
   * A broker that requests its own election is alive. The request may overtake its first heartbeat; RocketMQ then
   * rejects it, and the group waits 5 s for the retry (controller.md 8.2).
   */
  private markRequesterAlive({ clusterName, brokerName, brokerId }: ElectRequest, peer: Peer): void {
    const { machine, liveness } = this.deps;
    const group = machine.groups.get(brokerName);
    const replica = group?.replicas.get(brokerId);
    if (group === undefined || replica === undefined) return;
    const key: BrokerKey = { clusterName: clusterName === '' ? group.clusterName : clusterName, brokerName, brokerId };
    if (liveness.isAlive(key)) return;
    liveness.heartbeat(
      {
        ...key,
        brokerAddr: replica.address,
        // Only a real heartbeat reports the broker's log. Until then, -1 stands for an unknown value.
        epoch: -1,
        maxOffset: -1,
        confirmOffset: -1,
        timeoutMs: DEFAULT_HEARTBEAT_TIMEOUT_MS,
        electionPriority: LOWEST_PRIORITY,
      },
      peer,
    );
  }

  /** If the request accepts the current election, waits for the heartbeats that could still change its outcome. */
  private async waitForReports({ brokerName, brokerId, acceptedEpoch }: ElectRequest): Promise<void> {
    const { machine, liveness } = this.deps;
    const group = machine.groups.get(brokerName);
    const scope = this.deps.leadership();
    const acceptsCurrentElection = group?.masterBrokerId === brokerId && group.masterEpoch === acceptedEpoch;
    if (scope === undefined || !acceptsCurrentElection) return;
    const waitMs = (): number => reportWaitMs(group, liveness.electionView(group));
    await liveness.until(brokerName, () => waitMs() === 0, waitMs(), scope);
  }

  /**
   * Adopts a group that is unknown here, with the designated broker as its only candidate. A broker that was rejected
   * as unknown sends no heartbeats, so it cannot be elected yet. This waits until it has registered again and requested
   * its own election.
   * @returns the group if that broker has become master in this way; otherwise the ordinary election follows
   */
  private async adoptWithMaster(brokerName: string, brokerId: number): Promise<ReplicaGroupState | undefined> {
    const { adoption, machine, liveness } = this.deps;
    const isAdopted = await adoption.choose(brokerName, brokerId);
    if (!isAdopted) return undefined;

    const scope = this.deps.leadership();
    const group = machine.groups.get(brokerName);
    if (scope === undefined || group === undefined) return undefined;
    const sendsHeartbeats = liveBroker(liveness.view(brokerName), group, brokerId) !== undefined;
    if (sendsHeartbeats) return undefined;

    const isMaster = (): boolean => machine.groups.get(brokerName)?.masterBrokerId === brokerId;
    await liveness.until(brokerName, isMaster, REGISTRATION_WAIT_MS, scope);
    return isMaster() ? machine.groups.get(brokerName) : undefined;
  }

  /**
   * Asks the master to pause sends until its successor has caught up.
   * @returns undefined if there is no live master, or this controller is not the leader
   */
  private async prepareTransfer(request: ElectRequest): Promise<TransferResult | undefined> {
    const { brokerName, brokerId: successorId, allowMissingFiles } = request;
    const { machine, executor, liveness, client } = this.deps;
    const group = machine.groups.get(brokerName);
    if (!executor.isLeader || group?.masterBrokerId === undefined) return undefined;
    if (!mayBeAlive(liveness.view(brokerName), group, group.masterBrokerId)) return undefined;

    if (allowMissingFiles !== true) {
      const because = await objectionToMissingFiles(client, liveness.view(brokerName), group, successorId);
      if (because !== undefined) return { kind: 'rejected', because };
    }
    return requestMasterTransfer(client, group, successorId);
  }
}

const electionFailed = (remark: string): Outcome => ({ code: ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, remark });

function staleReplicaAdvice(controller: string, group: ReplicaGroupState, { brokerId, aheadId }: StaleReplica): string {
  const reason = `replica ${brokerId} lacks acknowledged messages that replica ${aheadId} has`;
  const remedy = uncleanElection(controller, { ...group, brokerId: aheadId });
  return `${reason}: to keep them, run ${remedy}`;
}
