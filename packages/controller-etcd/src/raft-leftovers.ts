import { controllerRaftPath, type ControllerConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { EtcdError } from './etcd-error';

/**
 * A Raft store becomes outdated while the group runs on etcd. After a move back, it could elect a replica that has
 * since left the SyncStateSet.
 * @throws EtcdError RAFT_IN_USE
 */
export function checkNoRaftStore(
  { files, machine }: Pick<Host, 'files' | 'machine'>,
  config: ControllerConfig,
  id: string,
) {
  const path = controllerRaftPath(config, machine.homeDir, id);
  if (files.list(path).length === 0) return;
  const hint =
    'save the state, then move this directory away: see "Moving between Raft and etcd" in docs/deployment/etcd.md';
  throw new EtcdError('RAFT_IN_USE', `this controller has a Raft store in ${path}`, { hint });
}
