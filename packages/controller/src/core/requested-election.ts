import type { Requests } from '@batonmq/protocol';
import type { RequestHeader } from '@batonmq/remoting';
import type { ElectionCommand } from './command';
import { ANY_BROKER } from './elect-master';
import type { LiveView } from './live-view';

/** The fields of request 1002 that decide its outcome. */
export type ElectionRequest = Omit<RequestHeader<typeof Requests.ControllerElectMaster>, 'clusterName' | 'invokeTime'>;

/** What the leader adds to a request. */
export interface ElectionContext {
  /** enableElectUncleanMaster */
  readonly unclean: boolean;
  readonly live: LiveView;
  /** For a designation: the epoch of the master that it replaces. */
  readonly ifMasterEpoch?: number | undefined;
  /** For a designation: that master has paused sends, and its successor has caught up. */
  readonly isTransferred?: boolean;
}

/** Translates RocketMQ's one election request into the command that its fields stand for. */
export function requestedElection(request: ElectionRequest, context: ElectionContext): ElectionCommand {
  const { brokerName, brokerId, acceptedEpoch, declinedEpoch, resignedEpoch, holdsConfirmOffset, syncedOffset } =
    request;
  const { unclean, live, ifMasterEpoch } = context;
  const base = { brokerName, unclean, live };
  if (request.designateElect) {
    const designation = { kind: 'designateMaster', ...base, brokerId, cause: 'operator', ifMasterEpoch } as const;
    if (request.unclean === true) return { ...designation, mode: 'forced', unclean: true };
    return { ...designation, mode: context.isTransferred === true ? 'transferred' : 'plain' };
  }
  if (brokerId === ANY_BROKER) return { kind: 'electMaster', ...base };
  if (acceptedEpoch !== undefined) {
    return { kind: 'acceptElection', ...base, brokerId, masterEpoch: acceptedEpoch, holdsConfirmOffset, syncedOffset };
  }
  if (declinedEpoch !== undefined) return { kind: 'declineElection', ...base, brokerId, masterEpoch: declinedEpoch };
  if (resignedEpoch !== undefined) {
    return { kind: 'resignMaster', ...base, brokerId, masterEpoch: resignedEpoch, isUnfit: request.isUnfit };
  }
  return { kind: 'electMaster', ...base, requesterId: brokerId };
}
