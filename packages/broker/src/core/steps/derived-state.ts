import { StateRuntime } from '../../state/state-runtime';
import { MetadataApplier } from '../metadata/metadata-applier';
import { LostOffsets } from '../offsets/lost-offsets';
import { SlaveCommits } from '../offsets/slave-commits';
import { MetadataSync } from '../sync/metadata-sync';
import type { WithClients } from './clients';

/** The state that a broker derives from its log, or copies from its master. */
export interface WithDerivedState extends WithClients {
  /** The progress that slaves sync from their master. */
  readonly metadataSync: MetadataSync;
  /** Runs the state machines of the features that derive their state from the log. */
  readonly state: StateRuntime;
  readonly metadataApplier: MetadataApplier;
  readonly slaveCommits: SlaveCommits;
  readonly lostOffsets: LostOffsets;
}

export function addDerivedState(earlier: WithClients): WithDerivedState {
  const { host, runtimeInfo, store, tables, metadata } = earlier;

  // Two cycles: the components below register with the sync, which calls them back once it follows a master.
  const metadataSync: MetadataSync = new MetadataSync({
    ...earlier,
    pauseApplying: () => metadataApplier.pauseApplying(),
    resumeApplying: () => metadataApplier.resumeApplying(),
    inheritOffsetLoss: (loss) => lostOffsets.inheritOffsetLoss(loss),
  });
  const withSync = { ...earlier, metadataSync };

  const state = new StateRuntime(withSync, `${tables.directory}/state`);
  runtimeInfo.add(() => state.replays());
  const metadataApplier = new MetadataApplier({ host, store, metadata, state });

  const slaveCommits = new SlaveCommits(withSync, earlier.file('slaveCommits.json'));
  const lostOffsets = new LostOffsets(withSync);
  return { ...withSync, state, metadataApplier, slaveCommits, lostOffsets };
}
