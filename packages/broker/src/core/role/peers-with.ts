import type { WithReplication } from '../steps/replication';

/**
 * The addresses of the other replicas whose log equals this one up to `end`, the master first. Without a controller,
 * only a slave knows one: its master.
 */
export async function peersWith(
  { replication, role }: Pick<WithReplication, 'replication' | 'role'>,
  end: number,
): Promise<string[]> {
  return replication?.replicasWith(end) ?? (role.isMaster || role.masterAddress === '' ? [] : [role.masterAddress]);
}
