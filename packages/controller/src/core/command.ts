import type { Member } from './broker-set';
import type { ElectionCause, Truncation } from './election-record';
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
  readonly live: LiveView;
}

/** Requests a master election (1002). */
export interface ElectMasterCommand {
  readonly kind: 'electMaster';
  readonly brokerName: string;
  /** -1: the best candidate. */
  readonly brokerId: number;
  /** Elect `brokerId` or fail. */
  readonly designateElect: boolean;
  /** The proposer's enableElectUncleanMaster; part of the command because configuration is not replicated. */
  readonly unclean: boolean;
  /** Precondition on the master epoch, so that a late or duplicate election has no effect. */
  readonly ifMasterEpoch?: number | undefined;
  /** Overrides the cause derived from the other fields. */
  readonly cause?: ElectionCause | undefined;
  /** The master has paused sends and `brokerId` has caught up. Only the history uses it. */
  readonly isTransferred?: boolean | undefined;
  /** Replace a live master that has not confirmed its election, if there is another candidate. */
  readonly passOver?: boolean | undefined;
  /** `brokerId` gives up its election of this epoch, in which it has not served. */
  readonly declinedEpoch?: number | undefined;
  readonly live: LiveView;
}

/** Registers a broker's address at startup (1003). */
export interface RegisterBrokerCommand {
  readonly kind: 'registerBroker';
  readonly clusterName?: string | undefined;
  readonly brokerName: string;
  readonly brokerId: number;
  readonly brokerAddress: string;
  readonly confirmsMastership?: boolean | undefined;
  readonly internalAddress?: string | undefined;
  readonly ackReplicas?: number | undefined;
  readonly learner?: boolean | undefined;
  /** A power failure may have lost acknowledged, unsynced data. */
  readonly unsyncedTailLost?: boolean | undefined;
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
  readonly members: readonly Member[];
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
  /** Replace an existing set. */
  readonly overwrite?: boolean | undefined;
  readonly live: LiveView;
}

/** What a leader has seen that changes no set. */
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
  | ElectMasterCommand
  | RegisterBrokerCommand
  | ApplyBrokerIdCommand
  | CleanBrokerDataCommand
  | AdoptBrokersCommand
  | ObserveCommand;

/** Command format version. Other versions are rejected. */
const VERSION = 1;

/** Encodes a command as versioned UTF-8 JSON for the Raft log. */
export function encodeCommand(command: Command): Buffer {
  return Buffer.from(JSON.stringify({ v: VERSION, ...command }), 'utf8');
}

/** @returns undefined if `data` is not JSON or has another version */
export function decodeCommand(data: Buffer): Command | undefined {
  try {
    const { v, ...command } = JSON.parse(data.toString('utf8')) as { v: number } & Command;
    return v === VERSION ? (command as Command) : undefined;
  } catch {
    return undefined;
  }
}
