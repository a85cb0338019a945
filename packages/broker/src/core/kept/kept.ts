/**
 * Kept files (docs/decisions/0049): before a replica deletes a log file, it saves the queues' needed records beside the
 * log, so that one old message holds no others.
 *
 * - `KeptSwitch` says whether the replica group does so, and `TopicRetention` applies `reserve.time`.
 * - `KeptFiles` has the files, `KeptCatalog` their contents, and `KeptArchive` serves them to readers.
 * - `FloorSource` asks the master for each queue's floor: its first needed offset.
 * - `LogKeeper` acts on the floors. `LogConverter` copies records from the log, `KeptShrinker` from files with dead
 *   messages, and `KeptTransfer` from other replicas. All three use `copyRecords`.
 */
import { cleaningModeOf } from '@batonmq/broker-store/internals';
import type { KeptFilesState } from '@batonmq/protocol';
import { BrokerError } from '../../errors';
import type { WithDerivedState } from '../steps/derived-state';
import { KeptArchive } from './kept-archive';
import { KeptFiles } from './kept-files';
import { KeptSwitch } from './kept-switch';
import { TopicRetention } from './topic-retention';

/** The broker has yet to deliver the messages of one of its own queues, from `offset` on. */
export interface PendingQueue {
  readonly topic: string;
  readonly queueId: number;
  readonly offset: number;
}

/** What the core and the capabilities share of kept files. */
export class Kept {
  readonly switch: KeptSwitch;
  readonly files: KeptFiles;
  readonly archive: KeptArchive;
  readonly retention: TopicRetention;
  /**
   * The work whose messages are in queues, by the name of its retention hold. They are saved like those of readers, so
   * the hold does not apply below `savedBelow`.
   */
  readonly pendingWork = new Map<string, () => Iterable<PendingQueue>>();
  /**
   * Run on the master before a replica deletes the log below an offset, and keeps messages of these topics and LMQs.
   */
  readonly beforeDeletion: ((names: Iterable<string>, logOffset: number) => Promise<void>)[] = [];
  /** The pending messages below this commit log offset are in kept files. */
  savedBelow = 0;
  /** The master has owed messages that this slave lacks, or may lack. */
  isLacking = false;

  constructor(private readonly deps: WithDerivedState) {
    const { queues, store, admission, role } = deps;
    this.switch = new KeptSwitch(deps);
    this.files = new KeptFiles(deps, () => this.switch.isUsed);
    this.archive = new KeptArchive(deps, this.files);
    this.retention = new TopicRetention(deps, this.switch);
    queues.setKept(this.archive);

    this.switch.onChange((isFirstUse) => {
      const isNew = store.log.minOffset() < 0 || admission.needsTransfer;
      if (isFirstUse && !isNew && !role.isMaster) this.files.beginWithoutGaps();
    });
    deps.startChecks.push(() => {
      if (!queues.hasBucket || !this.files.manifest.listsFiles) return;
      throw new BrokerError('BAD_CONFIG', 'this store has kept files, whose messages tiered storage would not serve', {
        hint: 'start it without tiered storage, run mqadmin keepFiles --off, and wait until it shows no files',
      });
    });
  }

  get state(): KeptFilesState {
    if (!this.switch.isUsed) return this.switch.isOn ? 'unused' : 'off';
    const { gaps, damaged } = this.files;
    if (gaps.length > 0 || damaged.size > 0 || this.isLacking) return 'incomplete';
    return cleaningModeOf(this.deps.config) === 'forced' ? 'forced' : 'complete';
  }

  /**
   * The commit log offset from which another replica, whose log begins at `logStart`, has messages that are kept here.
   */
  firstKeptFrom(logStart: number): number {
    const { gaps, catalog } = this.files;
    const inFile = catalog.segments.find(({ end }) => end > logStart)?.start ?? Infinity;
    return Math.min(inFile, ...gaps.filter(({ to }) => to > logStart).map(({ from }) => from));
  }
}
