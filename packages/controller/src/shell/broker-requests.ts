import { Requests } from '@batonmq/protocol';
import { ResponseCode, type Peer, type RequestHeader } from '@batonmq/remoting';
import { withExplicitIds } from '../core/clean-broker-data';
import type { Outcome } from '../core/decision';
import { DEFAULT_HEARTBEAT_TIMEOUT_MS, LOWEST_PRIORITY } from '../core/liveness-table';
import { nextBrokerId, replicaInfo } from '../core/queries';
import { ElectionRequests, type ElectionDeps } from './election-requests';
import { RegistrationRequests, type RegistrationDeps } from './registration-requests';
import type { RequestTable } from './request-table';
import { SyncStateSetRequests, type SyncStateSetDeps } from './sync-state-set-requests';

export interface BrokerRequestDeps extends RegistrationDeps, ElectionDeps, SyncStateSetDeps {
  /** Is told each live broker's address, to which an election may have to connect while DNS is down. */
  readonly resolveAhead?: (address: string) => void;
  /**
   * Whether this controller is the only voter of its Raft group, so that its failure is expected to stop only
   * elections.
   */
  readonly isOnlyVoter: () => boolean;
}

/**
 * The requests about brokers and their replica groups (controller.md 3.1 to 3.5, 3.8, 3.9). The handlers collect what
 * only this controller knows, such as heartbeats and probes. The replicated state machine then decides.
 */
export class BrokerRequests {
  constructor(private readonly deps: BrokerRequestDeps) {}

  register(table: RequestTable): void {
    const registrations = new RegistrationRequests(this.deps);
    const elections = new ElectionRequests(this.deps);
    const syncStateSets = new SyncStateSetRequests(this.deps);

    table.add(Requests.BrokerHeartbeat, ({ header, peer }) => this.heartbeat(header, peer));
    table.add(Requests.ControllerAlterSyncStateSet, ({ header, body }) => syncStateSets.alter(header, body));
    table.add(Requests.ControllerElectMaster, ({ header, peer }) =>
      header.designateElect ? elections.designateMaster(header) : elections.electForBroker(header, peer),
    );
    table.add(Requests.ControllerRegisterBroker, ({ header, peer }) => registrations.registerBroker(header, peer));
    table.add(Requests.ControllerGetReplicaInfo, ({ header }) => this.getReplicaInfo(header));
    table.add(Requests.ControllerGetNextBrokerId, ({ header }) => this.getNextBrokerId(header));
    table.add(Requests.ControllerApplyBrokerId, ({ header }) => registrations.applyBrokerId(header));
    table.add(Requests.CleanBrokerData, ({ header }) => this.cleanBrokerData(header));
  }

  /** Runs on followers too, so that a new leader knows the live brokers. */
  private heartbeat(header: RequestHeader<typeof Requests.BrokerHeartbeat>, peer: Peer): Outcome {
    const { brokerId, heartbeatTimeoutMills, electionPriority, isReconnecting, asksForCall, ...rest } = header;
    if (brokerId === undefined) {
      return { code: ResponseCode.CONTROLLER_INVALID_REQUEST, remark: 'Heart beat with empty brokerId' };
    }
    this.deps.resolveAhead?.(header.brokerAddr);
    const timeoutMs = Math.max(0, heartbeatTimeoutMills ?? DEFAULT_HEARTBEAT_TIMEOUT_MS);
    const heartbeat = { ...rest, brokerId, timeoutMs, electionPriority: electionPriority ?? LOWEST_PRIORITY };
    if (isReconnecting === true) this.deps.liveness.reconnects(heartbeat, peer);
    else this.deps.liveness.heartbeat(heartbeat, peer);
    if (asksForCall === true) this.call(header.brokerName, brokerId);
    return { code: ResponseCode.SUCCESS, remark: 'Heart beat success' };
  }

  private call(brokerName: string, brokerId: number): void {
    const address = this.deps.machine.groups.get(brokerName)?.replicas.get(brokerId)?.address;
    if (address !== undefined) void this.deps.probe.call(address);
  }

  private getReplicaInfo(header: RequestHeader<typeof Requests.ControllerGetReplicaInfo>): Promise<Outcome> {
    const { executor, machine } = this.deps;
    const extensions = header.withExtensions === true ? { isOnlyVoter: this.deps.isOnlyVoter() } : undefined;
    return executor.read(() => replicaInfo(machine.groups.get(header.brokerName), extensions));
  }

  private getNextBrokerId(header: RequestHeader<typeof Requests.ControllerGetNextBrokerId>): Promise<Outcome> {
    const { executor, machine } = this.deps;
    const { clusterName, brokerName } = header;
    return executor.read(() => nextBrokerId(machine.groups.get(brokerName), clusterName, brokerName));
  }

  private cleanBrokerData(header: RequestHeader<typeof Requests.CleanBrokerData>): Promise<Outcome> {
    const { executor, machine, liveness } = this.deps;
    const { brokerName } = header;
    const command = withExplicitIds(machine.groups.get(brokerName), {
      kind: 'cleanBrokerData',
      brokerName,
      brokerIds: header.brokerControllerIdsToClean,
      cleanLivingBroker: header.isCleanLivingBroker,
      live: liveness.view(brokerName),
    });
    return executor.decide(command);
  }
}
