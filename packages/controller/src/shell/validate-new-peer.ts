import { textOf } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import type { RemotingClient } from '@batonmq/remoting';

const TIMEOUT_MS = 1000;

/**
 * Verifies the controller at an address before adding it. A mistyped address would never vote, and an existing member's
 * address would cost the group a vote.
 * @returns the reason to reject it, if any
 */
export async function validateNewPeer(
  client: Pick<RemotingClient, 'invoke'>,
  group: string,
  { id, address }: { readonly id: string; readonly address: string },
): Promise<string | undefined> {
  try {
    const response = await client.invoke(address, Requests.ControllerGetMetadataInfo.request({}), TIMEOUT_MS);
    if (response.code !== 0) {
      return `there is no controller at ${address}, but another service: ${response.remark ?? ''}`;
    }
    const metadata = Requests.ControllerGetMetadataInfo.response.header.of(response);
    if (metadata.group !== group) {
      return `the controller at ${address} belongs to group ${metadata.group}, not ${group}`;
    }
    if (metadata.selfId === undefined) {
      return `the controller at ${address} is RocketMQ's, which cannot join this group`;
    }
    if (metadata.selfId !== id) return `the controller at ${address} is ${metadata.selfId}, not ${id}`;
    return undefined;
  } catch (error) {
    return `start ${id} first: ${textOf(error)}`;
  }
}
