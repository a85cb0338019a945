import type { BrokerCore } from '../core';
import { needsInLog, type NeedSearch } from '../owed/need-search';
import { NOTHING_OWED, holderOf, older, type Owed } from './owed';

/** Where in the commit log the oldest needs of each class begin. */
export interface OldestNeeds {
  /** Owed messages that stay where they are. */
  unread: Owed;
  /** Waiting dead letters, which can be moved. */
  letters: Owed;
  /** Messages that are needed, but not owed. */
  unowedFrom: number;
}

/**
 * @param keptFrom the messages below this commit log offset are left out
 * @param names see `NeedSearch.forEach`
 * @throws StoreError STORE_STOPPED; HostError
 */
export async function findOldestNeeds(
  core: BrokerCore,
  search: NeedSearch,
  keptFrom: number,
  names?: Iterable<string>,
): Promise<OldestNeeds> {
  const { store } = core;
  const oldest: OldestNeeds = { unread: NOTHING_OWED, letters: NOTHING_OWED, unowedFrom: Infinity };
  // A move would pass over the earlier letters that only the archive has.
  const movesLetters = !core.queues.hasBucket && !core.kept.switch.isOn && !core.kept.switch.isUsed;
  await search.forEach((queue) => {
    const { topic, queueName, queueId } = queue;
    const firstKept = keptFrom > store.log.minOffset() ? store.queueOffsetAt(queueName, queueId, keptFrom) : 0;
    const needs = needsInLog(core, queue).filter(({ to }) => to > firstKept);
    // They are sorted, so the first of each class is the only one to look up.
    const classes = Object.groupBy(needs, ({ kind, isOwed }) =>
      !isOwed ? 'unowed' : kind === 'dead-letters' && movesLetters ? 'letters' : 'unread',
    );
    const [unread, letters, unowed] = [classes.unread, classes.letters, classes.unowed].map((some): Owed => {
      const need = some?.[0];
      if (need === undefined) return NOTHING_OWED;
      const offset = store.logOffsetOf(queueName, queueId, Math.max(need.from, firstKept));
      return { offset, holder: holderOf(need, topic) };
    }) as [Owed, Owed, Owed];
    oldest.unread = older(oldest.unread, unread);
    oldest.letters = older(oldest.letters, letters);
    oldest.unowedFrom = Math.min(oldest.unowedFrom, unowed.offset);
  }, names);
  return oldest;
}
