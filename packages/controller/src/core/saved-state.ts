import { ControllerError } from '../controller-error';
import type { StoredGroup } from './replica-group-state';
import type { AdoptBrokersCommand } from './command';
import type { LiveView } from './live-view';
import { decodeSnapshot } from './snapshot';

/** Formats a state machine snapshot as a JSON backup, adding the group name and time. */
export function saveState(snapshot: Buffer, group: string, savedMs: number): Buffer {
  const text = snapshot.toString('utf8');
  const head = JSON.stringify({ group, savedAt: new Date(savedMs).toISOString() });
  return Buffer.from(`${head.slice(0, -1)},${text.slice(1)}\n`, 'utf8');
}

/** @throws ControllerError SNAPSHOT_UNREADABLE */
export function readState(bytes: Buffer): StoredGroup[] {
  const { groups } = decodeSnapshot(bytes);
  const stored = [...groups.values()].map((group) => ({ ...group, replicas: [...group.replicas.values()] }));
  if (stored.every(({ brokerName, clusterName }) => typeof (brokerName ?? clusterName) === 'string')) return stored;
  throw new ControllerError('SNAPSHOT_UNREADABLE', 'a replica group without a name', { hint: 'was the file changed?' });
}

/**
 * The command that restores a saved group. The saved master may be outdated and is ignored: the serving master
 * continues, or else the saved candidates are used.
 */
export function restoreCommand(group: StoredGroup, master: number | undefined, overwrite: boolean, live: LiveView) {
  const { clusterName, brokerName, replicas, masterEpoch, syncStateSetEpoch, highestBrokerId } = group;
  const syncStateSet = group.phase.kind === 'provisional' ? group.phase.previousSet : group.syncStateSet;
  return {
    kind: 'adoptBrokers',
    clusterName,
    brokerName,
    replicas,
    masterEpoch,
    syncStateSetEpoch,
    highestBrokerId,
    syncStateSet,
    masterBrokerId: master,
    overwrite,
    live,
  } satisfies AdoptBrokersCommand;
}
