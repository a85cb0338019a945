import { checkLog } from './check-log';
import type { ReplicaLog } from './replica-log';

/** An open log under test, on its own disk. */
export interface ReplicaLogFixture {
  readonly log: ReplicaLog;
  /** Appends one record that contains `text`, as a master does. The texts are ASCII letters. */
  write(text: string): void;
  /**
   * Ends the process without closing the log, and opens the log again. With `powerLoss`, the disk must also forget data
   * that was not synced; the machines of `@batonmq/simulator` do.
   */
  restart(options: { readonly powerLoss: boolean }): Promise<ReplicaLogFixture>;
}

type It = (name: string, run: () => Promise<void>) => unknown;
type Open = () => Promise<ReplicaLogFixture>;

/** A power loss keeps a random part of the unsynced data, so one that happens to keep all of it proves nothing. */
const POWER_LOSSES = 8;
/** Records span several disk sectors, so that a power loss can tear them. */
const textOf = (letter: string): string => letter.repeat(700);

/**
 * Registers the tests that a `ReplicaLog` must pass. A log that never calls its `onAppended` listeners fails by a
 * timeout.
 * @param it the `it` of any test runner
 * @param open returns a new, empty log each time
 * @example describe('MyLog', () => replicaLogConformance(it, async () => myFixture()));
 */
export function replicaLogConformance(it: It, open: Open): void {
  copying(it, open);
  truncating(it, open);
  durability(it, open);
}

function copying(it: It, open: Open): void {
  it('has the required members, and is empty at first', async () => {
    const { log } = await open();
    checkLog(log);
    same('minOffset, maxOffset, confirmOffset', [log.minOffset(), log.maxOffset(), log.confirmOffset()], [-1, 0, 0]);
    same(
      'borrow, checksumBefore, failure',
      [log.borrow(0, 1), log.checksumBefore(0), log.failure()],
      [undefined, undefined, undefined],
    );
  });

  it('reads no more than is asked for, and nothing beyond its end', async () => {
    const master = await open();
    const [end = 0] = await writeAll(master, 'a');
    same('minOffset', master.log.minOffset(), 0);
    same('the length of borrow(1, 5)', master.log.borrow(1, 5)?.bytes.length, 5);
    same('borrow at the end', master.log.borrow(end, 5), undefined);
  });

  it('copies another log in pieces that split records, and keeps no reference to them', async () => {
    const master = await open();
    const slave = await open();
    const ends = await writeAll(master, 'abc');
    await copy(master.log, slave.log, master.log.maxOffset());
    same('the bytes of the copy', contentOf(slave.log), contentOf(master.log));
    for (const end of ends) {
      same(`checksumBefore(${end})`, slave.log.checksumBefore(end), master.log.checksumBefore(end));
    }
  });

  it('rejects bytes that do not begin at its end', async () => {
    const master = await open();
    const slave = await open();
    const [first = 0, second = 0] = await writeAll(master, 'abc');
    await copy(master.log, slave.log, first);
    for (const offset of [0, second]) {
      const bytes = Buffer.from(master.log.borrow(offset, 100)?.bytes ?? []);
      same(
        `whether append(${offset}) throws`,
        throws(() => slave.log.append(offset, bytes)),
        true,
      );
    }
    same('maxOffset', slave.log.maxOffset(), first);
  });

  it('has other checksums than a log with other records', async () => {
    const one = await open();
    const other = await open();
    const [end = 0] = await writeAll(one, 'a');
    await writeAll(other, 'b');
    same('whether the checksums differ', one.log.checksumBefore(end) !== other.log.checksumBefore(end), true);
  });

  it('counts only whole records as confirmed', async () => {
    const master = await open();
    const [first = 0, second = 0] = await writeAll(master, 'ab');
    for (const [offset, end] of [
      [first - 1, 0],
      [first, first],
      [second - 1, first],
      [second, second],
    ] as const) {
      master.log.setConfirmOffset(offset);
      same('confirmOffset, confirmedEnd', [master.log.confirmOffset(), master.log.confirmedEnd()], [offset, end]);
    }
  });
}

function truncating(it: It, open: Open): void {
  it('truncates a partial record, and no whole one', async () => {
    const master = await open();
    const slave = await open();
    const [first = 0, second = 0] = await writeAll(master, 'ab');
    await copy(master.log, slave.log, second - 10);
    same('truncateIncompleteTail', await slave.log.truncateIncompleteTail(), first);
    same('truncateIncompleteTail, repeated', await slave.log.truncateIncompleteTail(), first);
    await copy(master.log, slave.log, second);
    same('the bytes of the copy', contentOf(slave.log), contentOf(master.log));
  });

  it('lowers the confirm offset in a truncation, and continues from there', async () => {
    const master = await open();
    const [first = 0, second = 0] = await writeAll(master, 'ab');
    const removed = master.log.checksumBefore(second);
    master.log.setConfirmOffset(second);
    await master.log.truncate(first);
    const { log } = master;
    same(
      'maxOffset, confirmOffset, confirmedEnd',
      [log.maxOffset(), log.confirmOffset(), log.confirmedEnd()],
      [first, first, first],
    );
    const [end = 0] = await writeAll(master, 'c');
    same('whether the new record has the checksum of the removed one', log.checksumBefore(end) === removed, false);
  });

  it('does not bring back truncated records after a power loss', async () => {
    for (let round = 0; round < POWER_LOSSES; round++) {
      const master = await open();
      const [first = 0] = await writeAll(master, 'abc');
      await master.log.sync();
      await master.log.truncate(first);
      same('the end of the log', await recoveredEnd(await master.restart({ powerLoss: true })), first);
    }
  });
}

function durability(it: It, open: Open): void {
  it('keeps the records that it has reported when the process ends', async () => {
    const master = await open();
    await writeAll(master, 'abc');
    const content = contentOf(master.log);
    const { log } = await master.restart({ powerLoss: false });
    await log.truncateIncompleteTail();
    same('the bytes of the log', contentOf(log), content);
  });

  it('keeps synced records in a power loss, and invents none', async () => {
    for (let round = 0; round < POWER_LOSSES; round++) {
      const master = await open();
      const [, synced = 0] = await writeAll(master, 'ab');
      await master.log.sync();
      await writeAll(master, 'cde');
      const content = contentOf(master.log);
      const restarted = await master.restart({ powerLoss: true });
      const end = await recoveredEnd(restarted);
      same('whether the log reaches its synced end', end >= synced, true);
      same('the bytes of the log', contentOf(restarted.log), content.slice(0, end));
    }
  });

  it('reports records lost with the power until clearLostTail, also after another restart', async () => {
    for (let round = 0; round < POWER_LOSSES; round++) {
      const master = await open();
      master.log.clearLostTail();
      await writeAll(master, 'abcde');
      const promised = master.log.durableOffset?.() ?? master.log.maxOffset();
      const first = await master.restart({ powerLoss: true });
      if ((await recoveredEnd(first)) >= promised) continue;
      same('unsyncedTailLost after the power loss', first.log.unsyncedTailLost(), true);
      const { log } = await first.restart({ powerLoss: false });
      same('unsyncedTailLost after the next restart', log.unsyncedTailLost(), true);
      log.clearLostTail();
      same('unsyncedTailLost after clearLostTail', log.unsyncedTailLost(), false);
    }
  });
}

/** Runs `append`, and resolves when the log has reported the new bytes. */
function appended(log: ReplicaLog, append: () => void): Promise<void> {
  return new Promise((resolve, reject) => {
    let isAppending = true;
    const unsubscribe = log.onAppended((end) => {
      if (isAppending) reject(new Error('onAppended called its listener before the append had returned'));
      if (end < log.maxOffset()) return;
      unsubscribe();
      resolve();
    });
    append();
    isAppending = false;
  });
}

/** Writes one record for each letter. @returns their end offsets */
async function writeAll(fixture: ReplicaLogFixture, letters: string): Promise<number[]> {
  const ends: number[] = [];
  for (const letter of letters) {
    await appended(fixture.log, () => fixture.write(textOf(letter)));
    ends.push(fixture.log.maxOffset());
  }
  return ends;
}

async function copy(master: ReplicaLog, slave: ReplicaLog, end: number): Promise<void> {
  for (let at = slave.maxOffset(); at < end; at = slave.maxOffset()) {
    const piece = read(master, at, Math.min(333, end - at));
    await appended(slave, () => {
      slave.append(at, piece);
      // The connection reuses its buffer.
      piece.fill(0);
    });
    same('maxOffset after append', slave.maxOffset(), at + piece.length);
  }
}

function read(log: ReplicaLog, offset: number, maxBytes: number): Buffer {
  const borrowed = log.borrow(offset, maxBytes);
  if (!borrowed?.bytes.length) {
    throw new Error(`borrow(${offset}): expected bytes below the end ${log.maxOffset()}, found none`);
  }
  const bytes = Buffer.from(borrowed.bytes);
  borrowed.release?.();
  return bytes;
}

/** All bytes of the log, one character each. */
function contentOf(log: ReplicaLog): string {
  let content = '';
  while (content.length < log.maxOffset()) content += read(log, content.length, 1 << 16).toString('latin1');
  return content;
}

const recoveredEnd = ({ log }: ReplicaLogFixture): Promise<number> => log.truncateIncompleteTail();

function throws(run: () => void): boolean {
  try {
    run();
    return false;
  } catch {
    return true;
  }
}

function same(what: string, found: unknown, expected: unknown): void {
  const show = (value: unknown): string =>
    Array.isArray(value) ? value.map(show).join(', ') : String(JSON.stringify(value));
  if (show(found) !== show(expected)) {
    throw new Error(`${what}: expected ${show(expected).slice(0, 200)}, found ${show(found).slice(0, 200)}`);
  }
}
