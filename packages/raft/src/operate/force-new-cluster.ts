import { nodeHost, silentLog } from '@batonmq/host';
import { newHistoryId } from '../core/founding';
import type { Member } from '../core/types';
import { RaftError } from '../errors';
import { encodeConfiguration } from '../proto/configuration';
import type { RaftStorage } from '../storage/storage';
import { checkMember } from '../validation';

/** The result of {@link forceNewCluster}. */
export interface ForcedCluster {
  readonly snapshotIndex: number;
  /** The last entry found; everything up to it will be applied. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The term in which this node became the only member. */
  readonly term: number;
  /** Consequences to show to the operator. */
  readonly warnings: readonly string[];
}

/**
 * Makes a stopped node the only member of its group, keeping its whole log under a new history id. A last resort after
 * a majority is permanently lost. Choose the survivor with the highest `lastTerm`, then `lastIndex`;
 * add others on empty disks.
 * @param accept explicit acceptance of data loss
 * @throws RaftError CONFIG without that, for an invalid `self`, or when the storage is empty; CORRUPT, LOCKED, STORAGE
 */
export async function forceNewCluster(
  storage: RaftStorage,
  self: Member,
  accept: { readonly dataMayBeLost: true },
): Promise<ForcedCluster> {
  if ((accept as { dataMayBeLost?: unknown } | undefined)?.dataMayBeLost !== true) {
    const hint = 'entries that only the lost members had are gone; pass { dataMayBeLost: true } to accept that';
    throw new RaftError('CONFIG', 'a forced new cluster may lose data', { hint });
  }
  checkMember('self', self);
  const { hardState, base, entries, snapshot } = await storage.open();
  try {
    if (hardState.term === 0) throw new RaftError('CONFIG', 'the storage is empty: there is nothing to save');
    const last = entries[entries.length - 1] ?? base;
    const term = hardState.term + 1;
    const index = last.index + 1;
    const { id, address } = self;
    const alone = { index, voters: [id], outgoing: [], learners: [], addresses: { [id]: address } };
    // The former members may have committed other entries after `last`, so the history forks here.
    const history = { id: newHistoryId(nodeHost(silentLog).random.next()), committedIndex: index };
    await storage.write({
      hardState: { term, votedFor: id, history },
      truncateAfter: last.index,
      entries: [{ index, term, kind: 'config', data: encodeConfiguration(alone) }],
    });
    const snapshotIndex = snapshot?.index ?? 0;
    return { snapshotIndex, lastIndex: last.index, lastTerm: last.term, term, warnings: warningsOf(id, last.index) };
  } finally {
    await storage.close();
  }
}

function warningsOf(id: string, lastIndex: number): string[] {
  return [
    `everything acknowledged after entry ${lastIndex}, where the log of ${id} ends, is lost`,
    `entries up to ${lastIndex} are now committed, including those that were never acknowledged`,
    'the former members must never start again with their old disks: they would be a second group of the same name',
  ];
}
