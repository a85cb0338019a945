import type { RetentionHold } from '@batonmq/broker-store';
import { holdNameOf } from '../../state/state-runtime';
import type { BrokerCore } from '../core';
import { NeedSearch } from '../owed/need-search';
import { DeadLetterMover, deadLetterTopics } from './dead-letter-mover';
import type { Mover } from './mover';
import { findOldestNeeds } from './oldest-needs';
import { NOTHING_OWED, older, type Owed, type Release } from './owed';

/** Of a log file. Moving more would write nearly as much as the deletion of the file frees. */
const MOVABLE_SHARE = 0.25;

/** Whether a hold keeps messages, and not the broker's own state. */
export const mayBeGivenUp = (hold: RetentionHold): boolean =>
  hold.isForDelivery === true || hold.yieldsToForcedCleaning === true;

/** What keeps the log from some offset on. */
interface Keeper {
  readonly owed: Owed;
  /** Undefined if its records stay where they are. */
  readonly mover: Mover | undefined;
  /** An operator has given up its records below this commit log offset. */
  readonly givenUpBelow: number;
}

/** Finds what a master's log still owes, and moves the few records that alone keep an old file. */
export class MasterRelease {
  private readonly deadLetters: DeadLetterMover;

  constructor(private readonly core: BrokerCore) {
    this.deadLetters = new DeadLetterMover(core, core.deletedMessages);
  }

  /**
   * @param keptFrom the commit log offset below which the asking replica keeps no unread message
   * @param wantedOffset the end of the log files that it needs for their space. Pending work is looked for, and
   *   records are moved, only below it
   * @throws StoreError STORE_STOPPED; HostError
   */
  async run(keptFrom: number, wantedOffset: number): Promise<Release> {
    const { core } = this;
    const { store } = core;
    // The search may miss what is dispatched while it runs.
    const searchedEnd = { offset: store.dispatchedOffset() };
    const search = await NeedSearch.begin(core);
    const oldest = await findOldestNeeds(core, search, keptFrom);
    const unread = older(searchedEnd, oldest.unread);
    if (wantedOffset <= store.log.minOffset()) {
      const owed = older(unread, oldest.letters);
      // Unexpired letters are moved when their space is needed, so they are no reason for a warning.
      const held = owed.offset < store.unexpiredStart ? owed : unread;
      return { owedFrom: owed.offset, neededFrom: Math.min(owed.offset, oldest.unowedFrom), held };
    }

    const findKeepers = async (): Promise<Keeper[]> => {
      const { letters } = await findOldestNeeds(core, search, keptFrom, deadLetterTopics(core));
      // The holds come last, because a message passes from a queue to a hold when it is popped.
      const holds = await this.findHolds(wantedOffset);
      return [
        { owed: unread, mover: undefined, givenUpBelow: 0 },
        { owed: letters, mover: this.deadLetters, givenUpBelow: 0 },
        ...holds,
      ];
    };
    const keepers = await this.moveBelow(wantedOffset, findKeepers);
    const owedFrom = Math.min(...keepers.map(({ owed, givenUpBelow }) => Math.max(owed.offset, givenUpBelow)));
    const neededFrom = Math.min(oldest.unowedFrom, ...keepers.map(({ owed }) => owed.offset));
    return { owedFrom, neededFrom, held: oldestFixed(keepers) };
  }

  /**
   * Limits a release by what the kept files need of the log of a replica, which begins at `logStart`.
   * @throws StoreError STORE_STOPPED; HostError; RequestRejected
   */
  async besideKeptFiles(release: Release, logStart: number): Promise<Release> {
    const { kept, store, config } = this.core;
    if (!kept.switch.isUsed) return release;
    const { fileSize } = store.log;
    // A slave that has not converted those log files yet must do so too.
    const firstKept = kept.firstKeptFrom(Math.min(logStart, store.log.minOffset()));
    const unsavedFrom = firstKept < store.log.minOffset() ? firstKept : Infinity;
    const owedFrom = Math.min(release.owedFrom, unsavedFrom, logStart + config.deleteFileBatchMax * fileSize);
    for (const prepare of kept.beforeDeletion) {
      await prepare(kept.files.catalog.names(), owedFrom - (owedFrom % fileSize));
    }
    return { ...release, owedFrom, neededFrom: Math.min(release.neededFrom, owedFrom) };
  }

  /**
   * For a replica that has saved the needed messages of all queues below a commit log offset.
   * @returns the oldest other work that could not be moved out of those files
   * @throws StoreError STORE_STOPPED; HostError
   */
  async moveUnkeptWork(wantedOffset: number): Promise<Owed> {
    const { store, kept } = this.core;
    if (wantedOffset <= store.log.minOffset()) return NOTHING_OWED;
    const findKeepers = async (): Promise<Keeper[]> =>
      (await this.findHolds(wantedOffset)).filter(({ owed }) => !kept.pendingWork.has(owed.holder?.work ?? ''));
    const keepers = await this.moveBelow(wantedOffset, findKeepers);
    return oldestFixed(keepers.map((keeper) => ({ ...keeper, mover: undefined })));
  }

  /** Each round moves one kind of record out of one file. @returns what remains, without a mover if that has failed */
  private async moveBelow(wantedOffset: number, findKeepers: () => Promise<Keeper[]>): Promise<Keeper[]> {
    const { store, movers, config } = this.core;
    const { fileSize } = store.log;
    const failed = new Set<Mover>();
    /** A hold ends seconds after its records were moved. Meanwhile the rounds go on to the next files. */
    const movedBelow = new Map<Mover, number>();
    for (let roundsLeft = (1 + movers.size) * config.deleteFileBatchMax; ; roundsLeft--) {
      const keepers = (await findKeepers()).map((one) =>
        one.mover && failed.has(one.mover) ? { ...one, mover: undefined } : one,
      );
      const [next] = keepers.filter(({ mover }) => mover !== undefined).sort((a, b) => a.owed.offset - b.owed.offset);
      // Work that was given up can still name a file that is gone. Its mover then only forgets it.
      const fileEnd = Math.max(
        store.log.minOffset(),
        (Math.floor((next?.owed.offset ?? Infinity) / fileSize) + 1) * fileSize,
      );
      // Files are deleted whole, so what could be moved keeps no more than a fixed record in the same file does.
      const limit = Math.min(wantedOffset, oldestFixed(keepers).offset);
      if (next?.mover === undefined || fileEnd > limit || roundsLeft <= 0) return keepers;

      const { mover } = next;
      const ahead = (movedBelow.get(mover) ?? 0) + fileSize;
      const end = ahead <= limit ? Math.max(ahead, fileEnd) : fileEnd;
      const isMoved = await mover.moveBelow(end, MOVABLE_SHARE * fileSize);
      movedBelow.set(mover, isMoved ? Math.max(end, ahead - fileSize) : Infinity);
      if (!isMoved && end === fileEnd) failed.add(mover);
    }
  }

  /** The broker's own pending work below a commit log offset. A slave that catches up may not know it yet. */
  private async findHolds(logOffset: number): Promise<Keeper[]> {
    const { store, givenUp } = this.core;
    const movers = new Map([...this.core.movers].map(([state, mover]) => [holdNameOf(state), mover]));
    const keepers: Keeper[] = [];
    for (const hold of await store.retention.findBelow(logOffset)) {
      if (hold.isForCopy === true) continue;
      const offset = await store.reads.complete(() => hold.offset());
      const holder = mayBeGivenUp(hold)
        ? ({ kind: 'pending', group: '', topic: '', work: hold.name } as const)
        : undefined;
      const givenUpBelow = givenUp.below('', hold.name);
      // A copy would be owed again.
      const isGivenUp = offset >= store.log.minOffset() && offset < givenUpBelow;
      keepers.push({ owed: { offset, holder }, mover: isGivenUp ? undefined : movers.get(hold.name), givenUpBelow });
    }
    return keepers;
  }
}

function oldestFixed(keepers: readonly Keeper[]): Owed {
  return keepers
    .filter(({ mover }) => mover === undefined)
    .map(({ owed, givenUpBelow }) => ({ ...owed, offset: Math.max(owed.offset, givenUpBelow) }))
    .reduce(older, NOTHING_OWED);
}
