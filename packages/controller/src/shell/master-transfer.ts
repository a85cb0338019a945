import { textOf } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingClient } from '@batonmq/remoting';
import { masterAddressOf, type ReplicaGroupState } from '../core/replica-group-state';

export type TransferResult =
  /** The master has paused sends and the successor has caught up. */
  | { readonly kind: 'ready' }
  /** No transfer is needed, or a BatonMQ master is unreachable and is replaced as if it had died. */
  | { readonly kind: 'unasked' }
  /** The master stays; `because` is shown to the operator. */
  | { readonly kind: 'rejected'; readonly because: string };

/** Longer than a master waits for its successor. */
const TIMEOUT_MS = 1000;

/** Replaces the broker's remark, which would make operators doubt their own credentials. */
const DENIED =
  "the master denied the controller's request: give the controllers the brokers' innerClientAuthenticationCredentials, and restart them";

/** Asks a live master to prepare a transfer, so that a planned election is fast and loses no messages. */
export async function requestMasterTransfer(
  client: Pick<RemotingClient, 'invoke'>,
  group: ReplicaGroupState,
  successorId: number,
): Promise<TransferResult> {
  const address = masterAddressOf(group);
  const isClean = group.syncStateSet.includes(successorId);
  if (address === undefined || !isClean || group.masterBrokerId === successorId) return { kind: 'unasked' };
  const request = Requests.TransferMastership.request({ masterEpoch: group.masterEpoch, successorId });
  try {
    const response = await client.invoke(address, request, TIMEOUT_MS);
    if (response.code === ResponseCode.SUCCESS) return { kind: 'ready' };
    if (response.code === ResponseCode.NO_PERMISSION) return { kind: 'rejected', because: DENIED };
    const why = response.remark ?? `code ${response.code}`;
    if (response.code === ResponseCode.REQUEST_CODE_NOT_SUPPORTED) return withoutTransfer(group, why);
    return { kind: 'rejected', because: `the master rejected the transfer: ${why}` };
  } catch (error) {
    return withoutTransfer(group, textOf(error));
  }
}

/**
 * Java brokers acknowledge unreplicated sends while switching from master to slave (`CommitLog.needHandleHA`). BatonMQ
 * brokers, recognized by `acceptsElections`, do not.
 */
function withoutTransfer({ masterBrokerId, replicas }: ReplicaGroupState, why: string): TransferResult {
  const master = replicas.get(masterBrokerId as number);
  if (master?.acceptsElections === true) return { kind: 'unasked' };
  const found = `broker ${masterBrokerId} at ${master?.address} is master and cannot transfer the role (${why.trim()})`;
  const danger = 'a Java master that is replaced while running may lose its last acknowledged messages';
  const advice = 'stop it first, and another is elected; or accept the loss with mqadmin electMaster --unclean';
  return { kind: 'rejected', because: `${found}: ${danger}; ${advice}` };
}
