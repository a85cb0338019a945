import type { ControllerPeers } from '@batonmq/config';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingClient } from '@batonmq/remoting';
import { EtcdError } from './etcd-error';

const TIMEOUT_MS = 1000;

/**
 * Checks that the reachable peers share this controller's log. Two logs would each have a leader, and those could elect
 * different masters. Call after reading the whole log and finding no leader key.
 * @throws EtcdError RAFT_IN_USE, OTHER_GROUP
 */
export async function checkPeers(
  client: Pick<RemotingClient, 'invoke'>,
  { peers, selfId }: ControllerPeers,
  appliedIndex: number,
): Promise<void> {
  const type = Requests.ControllerGetMetadataInfo;
  const queries = peers
    .filter(({ id }) => id !== selfId)
    .map(async ({ id, address }) => {
      const response = await client.invoke(address, type.request({}), TIMEOUT_MS).catch(() => undefined);
      return response?.code === ResponseCode.SUCCESS ? [{ id, ...type.response.header.of(response) }] : [];
    });
  const reachable = (await Promise.all(queries)).flat();
  const onRaft = reachable.filter(({ consensus }) => consensus !== 'etcd');
  if (onRaft.length > 0) {
    const hint = 'stop those, or move them to etcd';
    throw new EtcdError('RAFT_IN_USE', `Raft is still in use on ${idsOf(onRaft)}`, { hint });
  }
  const elsewhere = reachable.filter(({ isLeader, lastIndex = 0 }) => isLeader || lastIndex > appliedIndex);
  if (elsewhere.length > 0) {
    const hint = 'all controllers need the same etcd cluster, controllerEtcdPrefix and controllerDLegerGroup';
    throw new EtcdError('OTHER_GROUP', `the state of ${idsOf(elsewhere)} is not under this controller's keys`, {
      hint,
    });
  }
}

const idsOf = (peers: readonly { readonly id: string }[]): string => peers.map(({ id }) => id).join(', ');
