import { InvariantViolation } from './invariant-violation';
import type { Entry } from './history';
import { TOPICS } from './records';
import type { Harness } from './harness';
import type { Writer } from './writer';

/** Switches to another master, or promotes this store after truncating any incomplete record. */
export async function changeRole(harness: Harness, writer: Writer): Promise<void> {
  if (harness.runConfig.role === 'alone') return;
  if (!harness.isMaster && !(await becomeMaster(harness, writer))) return;
  harness.isMaster = !harness.isMaster;
  harness.skewMs = harness.prng.int(40_000) - 20_000;
}

async function becomeMaster(harness: Harness, writer: Writer): Promise<boolean> {
  const { history, store } = harness;
  const { log } = store;
  history.beginCut(history.end);
  try {
    if (!(await harness.until(log.truncateIncompleteTail()))) return false;
  } catch (error) {
    if (harness.faulty || harness.hadFault) return false;
    throw error;
  }
  writer.completeUpTo(log.maxOffset());
  history.cuttingAt = log.maxOffset();
  history.endCut();
  writer.forgetStream();
  if (log.maxOffset() !== history.end && log.maxOffset() % harness.fileSize !== 0) {
    throw new InvariantViolation('the log ends with a message', `${log.maxOffset()}, last message ${history.end}`);
  }
  log.rebuildQueueOffsets();
  return true;
}

/**
 * Truncates the log at a record boundary, as a diverged slave does.
 * @param lastKept the index of the last record that stays; by default a random one
 */
export async function truncate(harness: Harness, writer: Writer, lastKept?: number): Promise<void> {
  const { history, store } = harness;
  if (history.entries.length === 0 || harness.faulty || harness.hadFault) return;
  const { end } = history.entries[lastKept ?? drawLastKept(harness)] as Entry;
  if (end < store.log.minOffset() || end > store.log.maxOffset()) return;
  harness.note(`cut at ${end} of ${store.log.maxOffset()}`);
  history.beginCut(end);
  forgetEndsAbove(harness, end);
  // If a crash undoes the truncation, a record that lacks only trailing zeros is complete.
  if (!(await harness.until(store.log.truncate(end)))) return forgetEndsAbove(harness, end);
  writer.forgetStream();
  history.endCut();
  harness.counts['cuts']!++;
}

function drawLastKept({ history, prng }: Harness): number {
  const { length } = history.entries;
  return prng.chance(0.7) ? Math.max(0, length - 1 - prng.int(6)) : prng.int(length);
}

function forgetEndsAbove(harness: Harness, end: number): void {
  harness.syncedEnd = Math.min(harness.syncedEnd, end);
  harness.writtenEnd = Math.min(harness.writtenEnd, end);
}

export async function deleteTopic(harness: Harness): Promise<void> {
  const { runConfig, history, machine } = harness;
  if (!runConfig.deletions) return;
  const topic = TOPICS[harness.prng.int(runConfig.targets.topics)] as string;
  await harness.dispatched();
  if (!machine.running) return;
  harness.note(`delete ${topic.slice(0, 8)}`);
  history.generations.set(topic, history.lifeOf(topic) + 1);
  try {
    harness.store.deleteTopic(topic);
  } catch (error) {
    if (machine.running) throw error;
  }
}
