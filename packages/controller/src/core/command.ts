import { ControllerError } from '../controller-error';
import type { RegisteredReplica } from './replica-group-state';
import type { Truncation } from './election-record';
import type { LiveView } from './live-view';

/** A master asks for another SyncStateSet (1001). */
export interface AlterSyncStateSetCommand {
  readonly kind: 'alterSyncStateSet';
  readonly brokerName: string;
  readonly masterBrokerId: number;
  readonly masterEpoch: number;
  readonly syncStateSet: readonly number[];
  /** The epoch that the proposal is based on. */
  readonly syncStateSetEpoch: number;
  /** The master's confirm offset, if it promises to confirm nothing with this set. See `EligibleReplicas`. */
  readonly heldConfirmOffset?: number | undefined;
  /** See `LastMaster`. */
  readonly syncedOffset?: number | undefined;
  readonly live: LiveView;
}

interface ElectionBase {
  readonly brokerName: string;
  /** The proposer's enableElectUncleanMaster. It is part of the command, because configuration is not replicated. */
  readonly unclean: boolean;
  readonly live: LiveView;
}

/** Lets the controller choose a master, unless the group has a live one. */
export interface ElectMasterCommand extends ElectionBase {
  readonly kind: 'electMaster';
  /** The broker that has found no master; undefined if the controller acts by itself. */
  readonly requesterId?: number | undefined;
  /** Precondition on the master epoch, so that a late or duplicate election has no effect. */
  readonly ifMasterEpoch?: number | undefined;
}

/** An operator, or enableElectPreferredMaster, names the master. */
export interface DesignateMasterCommand extends ElectionBase {
  readonly kind: 'designateMaster';
  /** RocketMQ's mqadmin can send -1, which leaves the choice to the controller. */
  readonly brokerId: number;
  readonly cause: 'operator' | 'preferred';
  /**
   * - transferred: the master has paused sends and `brokerId` has caught up.
   * - forced: the operator has passed --unclean, which overrides every check of the broker's log.
   * - plain: neither.
   */
  readonly mode: 'transferred' | 'forced' | 'plain';
  /** See `ElectMasterCommand`. */
  readonly ifMasterEpoch?: number | undefined;
}

/** The broker that was elected in `masterEpoch` has synced its log, and asks to make the election final. */
export interface AcceptElectionCommand extends ElectionBase {
  readonly kind: 'acceptElection';
  readonly brokerId: number;
  readonly masterEpoch: number;
  /** The broker promises to confirm nothing beyond its present log while it is alone. See `EligibleReplicas`. */
  readonly holdsConfirmOffset?: boolean | undefined;
  /** See `LastMaster.syncedOffset`. */
  readonly syncedOffset?: number | undefined;
}

/** The broker that was elected in `masterEpoch` gives up. It has not served in that epoch, and never will. */
export interface DeclineElectionCommand extends ElectionBase {
  readonly kind: 'declineElection';
  readonly brokerId: number;
  readonly masterEpoch: number;
}

/** The master of `masterEpoch` is stopping or unfit. It has paused sends, and every member has its whole log. */
export interface ResignMasterCommand extends ElectionBase {
  readonly kind: 'resignMaster';
  readonly isUnfit?: boolean | undefined;
  readonly brokerId: number;
  readonly masterEpoch: number;
}

/** The broker that was elected in `ifMasterEpoch` has not accepted in time. Another one replaces it, if possible. */
export interface PassOverMasterCommand extends ElectionBase {
  readonly kind: 'passOverMaster';
  readonly ifMasterEpoch: number;
}

/** The steps of an election. On the wire, all but the last are request 1002. */
export type ElectionCommand =
  | ElectMasterCommand
  | DesignateMasterCommand
  | AcceptElectionCommand
  | DeclineElectionCommand
  | ResignMasterCommand
  | PassOverMasterCommand;

/** Registers a broker's address at startup (1003). */
export interface RegisterBrokerCommand {
  readonly kind: 'registerBroker';
  readonly clusterName?: string | undefined;
  readonly brokerName: string;
  readonly brokerId: number;
  readonly brokerAddress: string;
  readonly acceptsElections?: boolean | undefined;
  readonly internalAddress?: string | undefined;
  readonly ackReplicas?: number | undefined;
  readonly learner?: boolean | undefined;
  /** The same process has registered before, so the broker has not restarted. */
  readonly isRepeated?: boolean | undefined;
  readonly live: LiveView;
}

/** A new broker asks for an id (1013). */
export interface ApplyBrokerIdCommand {
  readonly kind: 'applyBrokerId';
  readonly clusterName: string;
  readonly brokerName: string;
  readonly appliedBrokerId: number;
  readonly registerCheckCode: string;
}

/** An operator removes brokers (1011). */
export interface CleanBrokerDataCommand {
  readonly kind: 'cleanBrokerData';
  readonly brokerName: string;
  /** As on the wire: ids joined with `;`, or nothing. */
  readonly brokerIds: string | undefined;
  readonly cleanLivingBroker: boolean;
  readonly live: LiveView;
}

/** Adopts brokers whose ids this controller group did not assign. */
export interface AdoptBrokersCommand {
  readonly kind: 'adoptBrokers';
  readonly clusterName: string;
  readonly brokerName: string;
  readonly replicas: readonly RegisteredReplica[];
  /** The broker currently serving as master. */
  readonly masterBrokerId?: number | undefined;
  /** The election candidates, if there is no master. */
  readonly syncStateSet: readonly number[];
  /** The highest known epoch. */
  readonly masterEpoch: number;
  readonly syncStateSetEpoch: number;
  /** Added to the set epoch; by default `ADOPTED_SET_EPOCH_STEP`. */
  readonly syncStateSetEpochStep?: number | undefined;
  readonly highestBrokerId: number;
  /** Replace an existing group. */
  readonly overwrite?: boolean | undefined;
  readonly live: LiveView;
}

/** What a leader has seen that changes no group. */
export type Observation =
  /** The master of that epoch is gone and cannot be replaced, or it is back without an election. */
  | { readonly kind: 'outage' | 'masterReturned'; readonly masterEpoch: number }
  /** A replica whose last epoch was `epoch` has aligned its log with a later master's. */
  | ({ readonly kind: 'truncation'; readonly epoch: number } & Truncation);

/** Adds an observation to the history. */
export interface ObserveCommand {
  readonly kind: 'observe';
  readonly brokerName: string;
  readonly observation: Observation;
  readonly live: LiveView;
}

/** A replicated request. Every controller evaluates it against the state left by all earlier commands. */
export type Command =
  | AlterSyncStateSetCommand
  | ElectionCommand
  | RegisterBrokerCommand
  | ApplyBrokerIdCommand
  | CleanBrokerDataCommand
  | AdoptBrokersCommand
  | ObserveCommand;

/**
 * The version of the rules under which a command is evaluated. Every controller evaluates every command, also when it
 * replays its log after an upgrade, so the outcome of a command must never change. A release that changes a rule raises
 * this number, keeps the old rule for older commands, and writes the new version only once all controllers know it.
 * `test/recorded-commands.long.spec.ts` fails if a rule changes within a version.
 */
export const RULES_VERSION = 2;

const KINDS: Record<Command['kind'], true> = {
  alterSyncStateSet: true,
  electMaster: true,
  designateMaster: true,
  acceptElection: true,
  declineElection: true,
  resignMaster: true,
  passOverMaster: true,
  registerBroker: true,
  applyBrokerId: true,
  cleanBrokerData: true,
  adoptBrokers: true,
  observe: true,
};

/** Encodes a command as versioned UTF-8 JSON for the Raft log. */
export function encodeCommand(command: Command): Buffer {
  return Buffer.from(JSON.stringify({ v: RULES_VERSION, ...command }), 'utf8');
}

/**
 * @returns undefined if `data` is not a command of any version, which all controllers agree on
 * @throws ControllerError COMMAND_UNSUPPORTED for another version or an unknown kind: skipping it would let this
 * controller's state diverge
 */
export function decodeCommand(data: Buffer): Command | undefined {
  const { v, ...command } = parseObject(data);
  if (typeof v !== 'number') return undefined;
  if (v !== RULES_VERSION) throw unsupported(`a command of version ${v}, expected ${RULES_VERSION}`);
  const kind = String(command['kind']);
  if (!Object.hasOwn(KINDS, kind)) throw unsupported(`a command of the unknown kind ${kind}`);
  return command as unknown as Command;
}

function unsupported(found: string): ControllerError {
  return new ControllerError('COMMAND_UNSUPPORTED', found, {
    hint: 'run the release that wrote it, or a later one, on this controller',
  });
}

function parseObject(data: Buffer): Record<string, unknown> {
  try {
    return { ...(JSON.parse(data.toString('utf8')) as object) };
  } catch {
    return {};
  }
}
