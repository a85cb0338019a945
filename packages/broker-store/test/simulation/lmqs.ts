import { decodeMessage, pair } from '@batonmq/message';
import type { Prng } from '@batonmq/simulator';
import { LMQ_NAMES, LMQ_OFFSETS } from '../../src/lmq/lmq-dispatch';
import { InvariantViolation } from './invariant-violation';
import type { Harness } from './harness';
import type { Entry, History } from './history';

const LMQS = ['%LMQ%x', '%LMQ%$A$1', '%LMQ%$A$2', '%LMQ%$B$1'];

/** The LMQs of a message; the last one is rarely used, so that all its messages expire. */
export function drawLmqs(prng: Prng, topic: string): string[] {
  if (topic !== 'A' && topic !== 'B') return [];
  return LMQS.filter((_, at) => prng.chance(at === LMQS.length - 1 ? 0.08 : 0.5));
}

/** The properties that a producer sets, and with `offsets` those that a master has stored. */
export function lmqProperties(names: readonly string[], offsets?: readonly number[]): string {
  if (names.length === 0) return '';
  return pair(LMQ_NAMES, names.join(',')) + (offsets === undefined ? '' : pair(LMQ_OFFSETS, offsets.join(',')));
}

const offsetIn = (entry: Entry, name: string): number => entry.lmqs?.[name] ?? -1;

/** The entries that an LMQ has, or will have once they are dispatched. */
function liveEntries(history: History, name: string): Entry[] {
  const deletedAt = history.lmqDeletions.get(name)?.logEnd ?? 0;
  return history.entries.filter((each) => offsetIn(each, name) >= 0 && each.offset >= deletedAt);
}

export function nextLmqOffset(history: History, name: string): number {
  const last = liveEntries(history, name).at(-1);
  return last === undefined ? (history.lmqFloors.get(name) ?? 0) : offsetIn(last, name) + 1;
}

/** Checks the offsets that the last put has assigned. `checkLmqs` later finds the message at them. */
export function assignedOffsets({ store, history }: Harness, names: readonly string[]): Record<string, number> {
  const offsets: Record<string, number> = {};
  for (const name of names) {
    // The record is not written yet, so no public method reveals them.
    const offset = store['services'].deps.table.lmq.nextOffset(name) - 1;
    offsets[name] = offset;
    const due = nextLmqOffset(history, name);
    // A deleted LMQ may continue after its restored messages.
    if (offset !== due && (due > 0 || history.lmqDeletions.get(name)?.mayReturn !== true)) {
      throw new InvariantViolation('LMQ offsets are unique', `${name}: ${offset}, due ${due}`);
    }
  }
  return offsets;
}

/** Deletes an LMQ as of the end of the log, or of an earlier record as a replica does. */
export function deleteLmq(harness: Harness): void {
  const { history, store, prng } = harness;
  const name = prng.pick(LMQS);
  const earlier = prng.chance(0.5) ? history.entries.at(-1 - prng.int(8))?.end : undefined;
  const logEnd = earlier ?? store.log.maxOffset();
  const previous = history.lmqDeletions.get(name);
  if (harness.hadFault || logEnd < (previous?.logEnd ?? 0)) return;
  harness.note(`delete ${name} below ${logEnd}`);
  history.lmqDeletions.set(name, { logEnd, mayReturn: false });
  history.lmqFloors.delete(name);
  try {
    if (earlier === undefined) store.deleteTopic(name);
    else store.forgetTopic(name, logEnd);
  } catch (error) {
    if (harness.machine.running) throw error;
  }
}

/** Each LMQ has exactly its dispatched messages, in order and at their offsets. */
export function checkLmqs({ store, history }: Harness, hasFloors = true): void {
  const dispatched = store.dispatchedOffset();
  for (const name of LMQS) {
    const wanted = liveEntries(history, name).filter((each) => each.end <= dispatched);
    const found = readLmq(store, history, name);
    const deletion = history.lmqDeletions.get(name);
    const kept = found.filter((each) => deletion?.mayReturn !== true || each.offset >= deletion.logEnd);
    const [has, due] = [kept, wanted].map((list) => list.map((each) => each.offset).join());
    if (has !== due) throw new InvariantViolation('LMQ matches the log', `${name}: [${has}], due [${due}]`);
    const info = store.lmqs.get(name);
    const floor = hasFloors ? (history.lmqFloors.get(name) ?? 0) : 0;
    if (found.length === 0 && (info?.maxOffset ?? 0) < floor) {
      throw new InvariantViolation('LMQ offsets continue', `${name} ends at ${info?.maxOffset}, was ${floor}`);
    }
    if ((info?.lastStoreTimestamp ?? 0) < (found.at(-1)?.timestamp ?? 0)) {
      throw new InvariantViolation('an LMQ is as recent as its last message', JSON.stringify(info));
    }
  }
  const listed = [...store.lmqs.list('%LMQ%$A$')].map(({ name }) => name).sort();
  const known = LMQS.filter((name) => name.includes('$A$') && store.maxOffsetInQueue(name, 0) > 0);
  if (listed.join() !== known.join() || store.lmqs.count('%LMQ%$A$') !== known.length) {
    throw new InvariantViolation('LMQs are listed', `${listed.join()}, due ${known.join()}`);
  }
}

function readLmq(store: Harness['store'], history: History, name: string): Entry[] {
  const list: Entry[] = [];
  for (let offset = store.minOffsetInQueue(name, 0); offset < store.maxOffsetInQueue(name, 0);) {
    const found = store.getMessages(name, 0, offset, 5, 1 << 20);
    if (found.status !== 'FOUND') {
      throw new InvariantViolation('LMQ is contiguous', `${name} at ${offset}: ${found.status}`);
    }
    for (const slice of found.chunks) {
      for (let at = 0; at < slice.length; offset++) {
        const { physicalOffset, body, totalSize } = decodeMessage(slice, at);
        const entry = history.entries.find((each) => each.offset === physicalOffset);
        if (entry?.body !== body.toString() || offsetIn(entry, name) !== offset) {
          throw new InvariantViolation('LMQ is contiguous', `${name} at ${offset}: the record at ${physicalOffset}`);
        }
        list.push(entry);
        at += totalSize;
      }
    }
  }
  return list;
}
