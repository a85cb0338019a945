import type { BrokerCore } from '../core';
import { holdNameOf } from '../../state/state-runtime';
import { DeadLetterMover } from './dead-letter-mover';
import type { Mover } from './mover';
import { findOldestUnread } from './oldest-unread';
import { NOTHING_OWED, older, owedTo, type Owed } from './owed';

/** Of a log file. Moving more would write nearly as much as the deletion of the file frees. */
const MOVABLE_SHARE = 0.25;

interface Movable {
  readonly owed: Owed;
  readonly mover: Mover;
}

/** Finds what a master's log still owes, and moves the few records that alone keep an old file. */
export class MasterRelease {
  private readonly deadLetters: DeadLetterMover;

  constructor(private readonly core: BrokerCore) {
    this.deadLetters = new DeadLetterMover(core);
  }

  /**
   * @param wantedOffset the end of the log files that a replica would like to delete. Above it, only unread messages
   *   are looked for
   * @param knowsMembers see `findOldestUnread`
   * @throws StoreError STORE_STOPPED; HostError
   */
  async run(wantedOffset: number, knowsMembers: boolean): Promise<Owed> {
    const { store, movers, config } = this.core;
    const { log } = store;
    // The search may miss what is dispatched while it runs.
    const searchedEnd = { offset: store.dispatchedOffset() };
    const oldest = older(searchedEnd, await findOldestUnread(this.core, knowsMembers));
    // An unread message does not keep a file that has expired here. A slave that has just started cannot tell that.
    const unread = { ...oldest, offset: Math.max(oldest.offset, log.condition().unexpiredStart) };
    if (wantedOffset <= log.minOffset()) return unread;

    const maxBytes = MOVABLE_SHARE * log.fileSize;
    // Each round moves one kind of record out of one file.
    for (let roundsLeft = (1 + movers.size) * config.deleteFileBatchMax; ; roundsLeft--) {
      const letters = { owed: await this.deadLetters.findOldest(), mover: this.deadLetters };
      // The holds come last, because a message passes from a queue to a hold when it is popped.
      const { movables, others } = await this.findHolds(wantedOffset);
      const { owed: movable, mover } = movables.reduce((a, b) => (b.owed.offset < a.owed.offset ? b : a), letters);
      const fileEnd = (Math.floor(movable.offset / log.fileSize) + 1) * log.fileSize;
      if (fileEnd > Math.min(wantedOffset, unread.offset, others.offset) || roundsLeft <= 0) {
        // Files are deleted whole, so what could be moved keeps no more than the fixed holder does.
        const fixed = older(unread, others);
        return roundsLeft > 0 ? fixed : older(fixed, { offset: movable.offset });
      }

      if (!(await mover.moveBelow(fileEnd, maxBytes))) return older(unread, movable);
    }
  }

  /** The broker's own pending work below a commit log offset. A slave that catches up may not know it yet. */
  private async findHolds(logOffset: number): Promise<{ movables: Movable[]; others: Owed }> {
    const { retention, reads } = this.core.store;
    const movers = new Map([...this.core.movers].map(([state, mover]) => [holdNameOf(state), mover]));
    const movables: Movable[] = [];
    let others = NOTHING_OWED;
    for (const hold of await retention.findBelow(logOffset)) {
      if (hold.isForCopy === true) continue;
      const offset = await reads.complete(() => hold.offset());
      const mayGiveUp = hold.isForDelivery === true || hold.yieldsToForcedCleaning === true;
      const owed = mayGiveUp ? owedTo(offset, 'pending', { work: hold.name }) : { offset };
      const mover = movers.get(hold.name);
      if (mover === undefined) others = older(others, owed);
      else movables.push({ owed, mover });
    }
    return { movables, others };
  }
}
