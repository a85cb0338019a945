import { Requests, internalAddressOf } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import type { ElectionResponse, RoleAssignment } from '../core/role-machine';
import type { Proposal, ProposalOutcome } from '../core/sync-state-set';
import type { HaOptions } from '../options';
import type { LogReport } from './log-reporter';
import type { Truncation } from './truncation-report';

type Names = Pick<HaOptions, 'brokerClusterName' | 'brokerName' | 'brokerAddr'>;

/** The heartbeat fields that tell the controllers whether this broker could serve as master. */
export interface FitnessReport {
  readonly unfit?: string | undefined;
  readonly wasUnreachable?: true | undefined;
  readonly asksForCall?: true | undefined;
}

/** Why a broker closes its connections to the controllers; see `Requests.BrokerHeartbeat`. */
export type Leaving = 'stop' | 'transfer' | 'disk';

export interface HeartbeatValues extends LogReport, FitnessReport {
  readonly id: number;
  readonly epoch: number;
  readonly assignedEpoch: number;
  readonly maxOffset: number;
  readonly confirmOffset: number;
  readonly timeoutMs: number;
  readonly priority: number;
  readonly leaving?: Leaving | undefined;
  readonly truncation?: Truncation | undefined;
  readonly masterLostForMs?: number | undefined;
  readonly isReconnecting?: true | undefined;
}

export function heartbeatRequest(names: Names, values: HeartbeatValues): OutgoingRequest {
  return Requests.BrokerHeartbeat.request({
    clusterName: names.brokerClusterName,
    brokerName: names.brokerName,
    brokerAddr: names.brokerAddr,
    brokerId: values.id,
    epoch: values.epoch,
    assignedEpoch: values.assignedEpoch,
    maxOffset: values.maxOffset,
    confirmOffset: values.confirmOffset,
    acknowledgedOffset: values.acknowledgedOffset,
    sinceRestartMs: values.sinceRestartMs,
    hasLostTail: values.hasLostTail,
    isDamaged: values.isDamaged,
    unfit: values.unfit,
    wasUnreachable: values.wasUnreachable,
    asksForCall: values.asksForCall,
    masterLostForMs: values.masterLostForMs,
    isReconnecting: values.isReconnecting,
    isLowOnSpace: values.isLowOnSpace,
    logStart: values.logStart,
    unexpiredStart: values.unexpiredStart,
    hasKeptFiles: values.hasKeptFiles,
    heartbeatTimeoutMills: values.timeoutMs,
    electionPriority: values.priority,
    leaving: values.leaving,
    truncatedEpoch: values.truncation?.epoch,
    truncatedBytes: values.truncation?.bytes,
    truncatedConfirmedBytes: values.truncation?.confirmedBytes,
  });
}

export function nextIdRequest({ brokerClusterName: clusterName, brokerName }: Names): OutgoingRequest {
  return Requests.ControllerGetNextBrokerId.request({ clusterName, brokerName });
}

/** Rejected like `waitingRequest`. BatonMQ's controllers then know why this broker has not started. */
export function foreignStoreRequest(options: HaOptions, invokeTime: number): OutgoingRequest {
  const { brokerClusterName: clusterName, brokerName, brokerAddr: brokerAddress } = options;
  const values = { clusterName, brokerName, brokerId: -1, brokerAddress, invokeTime, hasForeignStore: true };
  return Requests.ControllerRegisterBroker.request(values);
}

/** A registration without an id, which every controller rejects. BatonMQ's then list the broker with `waitReason`. */
export function waitingRequest(options: HaOptions, waitReason: string, invokeTime: number): OutgoingRequest {
  const { brokerClusterName: clusterName, brokerName, brokerAddr: brokerAddress } = options;
  const values = { clusterName, brokerName, brokerId: -1, brokerAddress, invokeTime, waitReason };
  return Requests.ControllerRegisterBroker.request(values);
}

export function applyIdRequest(names: Names, appliedBrokerId: number, registerCheckCode: string): OutgoingRequest {
  const { brokerClusterName: clusterName, brokerName } = names;
  const values = { clusterName, brokerName, appliedBrokerId, registerCheckCode };
  return Requests.ControllerApplyBrokerId.request(values);
}

type Settings = Pick<HaOptions, 'haServerAddr' | 'allAckInSyncStateSet' | 'inSyncReplicas' | 'asyncLearner'>;

/**
 * What elections must know about this broker. A controller learns it from the registration or, to adopt it, by a probe.
 */
export function electionSettings(options: Names & Settings) {
  return {
    internalAddress: internalAddressOf(options.brokerAddr, options.haServerAddr),
    acceptsElections: true,
    ackReplicas: options.allAckInSyncStateSet ? undefined : options.inSyncReplicas,
    learner: options.asyncLearner || undefined,
  };
}

/** @param isRepeated whether this process has registered before */
export function registerRequest(
  names: Names & Settings,
  brokerId: number,
  invokeTime: number,
  isRepeated = false,
): OutgoingRequest {
  const { brokerClusterName: clusterName, brokerName, brokerAddr: brokerAddress } = names;
  const values = { clusterName, brokerName, brokerId, brokerAddress, invokeTime, ...electionSettings(names) };
  return Requests.ControllerRegisterBroker.request({ ...values, isRepeated: isRepeated || undefined });
}

export function electRequest(
  names: Names,
  brokerId: number,
  invokeTime: number,
  response?: ElectionResponse | { readonly resignedEpoch: number; readonly isUnfit?: true | undefined },
): OutgoingRequest {
  const { brokerClusterName: clusterName, brokerName } = names;
  const values = { clusterName, brokerName, brokerId, designateElect: false, invokeTime, ...response };
  return Requests.ControllerElectMaster.request(values);
}

export function replicaInfoRequest({ brokerName }: Names): OutgoingRequest {
  return Requests.ControllerGetReplicaInfo.request({ brokerName, withExtensions: true });
}

export function alterSetRequest(
  names: Names,
  masterBrokerId: number,
  proposal: Proposal,
  now: number,
): OutgoingRequest {
  const { masterEpoch, heldConfirmOffset, syncedOffset } = proposal;
  const values = {
    brokerName: names.brokerName,
    masterBrokerId,
    masterEpoch,
    invokeTime: now,
    heldConfirmOffset,
    syncedOffset,
  };
  return Requests.ControllerAlterSyncStateSet.request(values, {
    syncStateSet: proposal.ids,
    syncStateSetEpoch: proposal.baseSetEpoch,
  });
}

export interface SetBody {
  readonly ids: readonly number[];
  readonly setEpoch: number | undefined;
  readonly hasEligibleReplicas: true | undefined;
}

/** Parses `{"syncStateSet":[1,2],"syncStateSetEpoch":3}`; undefined if the body has no set. */
function readSet(body: Buffer | undefined): SetBody | undefined {
  const {
    syncStateSet: ids,
    syncStateSetEpoch: setEpoch,
    eligibleReplicas,
  } = Requests.ControllerElectMaster.response.body.of({ body });
  return ids && { ids, setEpoch, hasEligibleReplicas: eligibleReplicas && true };
}

/** Parses the role assignment from a response to 1002, 1003 or 1004, or from notification 1008. */
export function assignmentOf(command: RemotingCommand): RoleAssignment {
  const header = Requests.ControllerElectMaster.response.header.of(command);
  const set = readSet(command.body);
  return {
    epoch: header.masterEpoch ?? 0,
    masterId: header.masterBrokerId,
    masterAddress: header.masterAddress ?? '',
    set: set?.ids,
    setEpoch: set?.setEpoch ?? header.syncStateSetEpoch,
    hasEligibleReplicas: set?.hasEligibleReplicas,
  };
}

/** Codes that guarantee the proposal was not and will not be applied. */
const REJECTION_CODES: readonly number[] = [
  ResponseCode.CONTROLLER_FENCED_MASTER_EPOCH,
  ResponseCode.CONTROLLER_FENCED_SYNC_STATE_SET_EPOCH,
  ResponseCode.CONTROLLER_INVALID_MASTER,
  ResponseCode.CONTROLLER_INVALID_REPLICAS,
  ResponseCode.CONTROLLER_BROKER_NOT_ALIVE,
];

/**
 * Classifies the response to a proposal. Code 2013 may mean that an earlier attempt was applied; 1 and 2007 may come
 * from a deposed leader whose entry still commits. These stay `unknown` until a poll resolves them.
 */
export function outcomeOf(response: RemotingCommand): ProposalOutcome {
  if (REJECTION_CODES.includes(response.code)) return { kind: 'rejected' };
  const set = response.code === ResponseCode.SUCCESS ? readSet(response.body) : undefined;
  if (set === undefined) return { kind: 'unknown' };
  const setEpoch =
    set.setEpoch ?? Requests.ControllerAlterSyncStateSet.response.header.field(response, 'newSyncStateSetEpoch');
  return setEpoch !== undefined ? { kind: 'accepted', ...set, setEpoch } : { kind: 'unknown' };
}
