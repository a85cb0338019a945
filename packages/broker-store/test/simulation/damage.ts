import { codeOf } from '@batonmq/host';
import { checkLog } from './checks';
import { InvariantViolation } from './invariant-violation';
import { ALL_QUEUES } from './records';
import { ROOT, type Harness } from './harness';
import { checkLmqs } from './lmqs';
import type { Writer } from './writer';

/**
 * Kills the process and flips one bit in a file, as the last step of a run.
 * @returns the log offset of the bit; Infinity if it is in another file; undefined if none was flipped
 */
export function damage(harness: Harness): number | undefined {
  const { prng, machine, history } = harness;
  if (harness.faulty || harness.hadFault) return undefined;
  harness.die('kill');
  const targets = [ROOT, ...ALL_QUEUES.map(([topic, id]) => `${ROOT}/consumequeue/${topic}/${id}`)];
  const where = [`${ROOT}/commitlog`, `${ROOT}/commitlog`, prng.chance(0.5) ? `${ROOT}/index` : ROOT];
  const other = prng.chance(0.4) ? targets[prng.int(targets.length)] : where[prng.int(where.length)];
  const folder = harness.hasLmqs && prng.chance(0.5) ? `${ROOT}/lmqindex` : other;
  harness.isLmqIndexDamaged = folder === `${ROOT}/lmqindex`;
  const directory = machine.disk.tree.find(folder as string);
  if (directory === undefined || !('entries' in directory)) return undefined;
  const files = [...directory.entries].flatMap(([name, node]) => ('content' in node ? [{ name, node }] : []));
  const picked = files[prng.int(Math.max(1, files.length))];
  if (picked === undefined || picked.node.content.size === 0) return undefined;
  const { name, node: file } = picked;
  const inLog = folder === `${ROOT}/commitlog`;
  const used = inLog ? Math.min(file.content.size, Math.max(1, history.end - Number(name))) : file.content.size;
  const at = prng.int(used);
  const byte = Buffer.alloc(1);
  file.content.read(byte, 0, 1, at);
  byte[0] = (byte[0] as number) ^ (1 << prng.int(8));
  file.content.write(byte, 0, 1, at);
  harness.note(`a bit flips in ${folder}/${name} at ${at}`);
  harness.counts['flips'] = (harness.counts['flips'] ?? 0) + 1;
  return inLog ? Number(name) + at : Infinity;
}

/**
 * Checks that records before the flipped bit are served, and later ones are served or backed up.
 * @param offset the result of `damage`
 */
export async function endDamaged(harness: Harness, offset: number, writer: Writer): Promise<void> {
  const { history } = harness;
  harness.disarm();
  await harness.open();
  const { store } = harness;
  history.forgetBelow(store.log.minOffset());
  const end = store.log.maxOffset();
  const hit = history.entries.findIndex((each) => each.end > offset);
  const due = history.entries.filter((each) => each.end <= Math.min(offset, harness.writtenEnd));
  const lost = due.find((each) => each.end > end);
  const cut = history.cuttingAt ?? Infinity;
  if (lost !== undefined && lost.end <= cut) {
    throw new InvariantViolation(
      'corruption loses no earlier data',
      `the log ends at ${end}, ${lost.offset}..${lost.end} was valid`,
    );
  }
  if (hit >= 0) history.entries.splice(hit, 1);
  if (harness.isLmqIndexDamaged) writer.completeUpTo(end);
  history.dropBehind(end);
  checkLog(store, history);
  await harness.dispatched();
  if (harness.isLmqIndexDamaged) await checkRebuiltLmqs(harness);
  await harness.stop();
}

/**
 * A corrupt LMQ index is rebuilt at startup, or fails the read and is rebuilt at the next one. No message is skipped.
 */
async function checkRebuiltLmqs(harness: Harness): Promise<void> {
  for (const deletion of harness.history.lmqDeletions.values()) deletion.mayReturn = true;
  const check = (): void => {
    harness.history.forgetBelow(harness.store.log.minOffset());
    checkLmqs(harness, false);
  };
  try {
    check();
  } catch (error) {
    if (codeOf(error) !== 'STORE_CORRUPT') throw error;
    await harness.stop();
    harness.die('kill');
    await harness.open();
    await harness.dispatched();
    check();
  }
}
