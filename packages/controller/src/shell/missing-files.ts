import { textOf } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, decodeReply, type RemotingClient } from '@batonmq/remoting';
import { liveBroker, type LiveView } from '../core/live-view';
import { LACKS_KEPT_FILES } from '../core/liveness-table';
import { masterAddressOf, type ReplicaGroupState } from '../core/replica-group-state';

/** Together with the transfer, this stays below the 3 s for which tools wait. */
const TIMEOUT_MS = 1500;
const OVERRIDE = 'accept the loss with mqadmin electMaster --allowMissingFiles';

/**
 * Asks a live master whether its successor lacks commit log files with pending or unread messages. A member of the
 * SyncStateSet has the end of the log, but a full disk may have cost it the beginning.
 * @returns why the operator's election is refused; undefined if it may proceed
 */
export async function objectionToMissingFiles(
  client: Pick<RemotingClient, 'invoke'>,
  live: LiveView,
  group: ReplicaGroupState,
  successorId: number,
): Promise<string | undefined> {
  const address = masterAddressOf(group);
  // A heartbeat omits a start of 0.
  const masterStart = liveBroker(live, group, group.masterBrokerId ?? -1)?.logStart ?? 0;
  const logStart = liveBroker(live, group, successorId)?.logStart ?? 0;
  if (address === undefined || logStart <= masterStart) return undefined;

  const lacked = logStart === LACKS_KEPT_FILES ? 'the kept files' : `the commit log below offset ${logStart}`;
  const found = `broker ${successorId} lacks ${lacked}`;
  try {
    const request = Requests.GetMissingFiles.request({ logStart, withUnread: true });
    const response = await client.invoke(address, request, TIMEOUT_MS);
    // The transfer then fails in the same way, and explains the remedy.
    const { NO_PERMISSION, REQUEST_CODE_NOT_SUPPORTED } = ResponseCode;
    if (response.code === NO_PERMISSION || response.code === REQUEST_CODE_NOT_SUPPORTED) return undefined;
    const { messages } = decodeReply(Requests.GetMissingFiles, response).body;
    if (messages.length === 0) return undefined;
    return `${found}, with ${messages.join(', ')}; refill it by replacing it with an empty replica, or ${OVERRIDE}`;
  } catch (error) {
    return `${found}, and the master did not tell whether that is needed (${textOf(error)}); try again, or ${OVERRIDE}`;
  }
}
