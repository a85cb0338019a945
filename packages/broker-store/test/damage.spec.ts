import { nodeHost, silentLog } from '@batonmq/host';
import { decodeMessages } from '@batonmq/message';
import { inspectStore, type MessageStore } from '../src/index';
import type { RecordSource } from '../src/damage/range-repair';
import { EdgeWorld, LOG_FILE, logFile, numbered } from './edges/edge-world';
import { accepted, message } from './store-fixture';

const COUNT = 50;
const SIZE = 104;
const ALL = numbered(COUNT);
const QUEUE = (start: number): string => `/store/consumequeue/T/0/${String(start).padStart(20, '0')}`;
const OPTIONS = { enableControllerMode: true, mappedFileSizeConsumeQueue: 400 };

/** A cleanly stopped store with three log files, and what an intact replica would send. */
async function stopped() {
  const world = new EdgeWorld(OPTIONS);
  const { store } = await world.open();
  const at = ALL.map(
    (body) => accepted(store.put(message('T', 0, body, { properties: 'TAGS\u0001red\u0002' }))).physicalOffset,
  );
  const end = store.log.maxOffset();
  store.log.setConfirmOffset(end);
  await store.whenDispatched(end);
  const offsets = at.flatMap((offset) => [offset, offset + SIZE]);
  const copies = new Map(offsets.map((one) => [one, store.recordAtTrustedOffset(one) ?? store.blankAt(one)]));
  const replica: RecordSource = (offset) => Promise.resolve(copies.get(offset));
  await world.leave('stop');
  const change = (path: string, edit: (bytes: Buffer) => unknown): void => {
    const bytes = Buffer.from(world.disk.content(path) as Buffer);
    edit(bytes);
    const file = world.disk.boot().open(path, 'write');
    file.writeSync(bytes, 0, bytes.length, 0);
  };
  const flipIn = (path: string, position: number): void =>
    change(path, (bytes) => {
      bytes[position]! ^= 1;
    });
  const flip = (offset: number): void => flipIn(logFile(offset - (offset % LOG_FILE)), offset % LOG_FILE);
  return { world, at: (index: number) => at[index] as number, end, replica, change, flipIn, flip };
}

/** What a consumer gets until it makes no more progress. */
function consume(store: MessageStore, from = 0): string[] {
  const bodies: string[] = [];
  for (let offset = from; ;) {
    const { chunks, nextBeginOffset } = store.getMessages('T', 0, offset, 32, 1 << 20);
    bodies.push(...chunks.flatMap(decodeMessages).map(({ body }) => String(body)));
    if (nextBeginOffset <= offset) return bodies;
    offset = nextBeginOffset;
  }
}

async function repairAll(store: MessageStore, replica: RecordSource): Promise<void> {
  expect(store.damage.ranges).not.toEqual([]);
  for (const range of store.damage.ranges) await store.damage.repair(range, replica);
  expect(store.damage.ranges).toEqual([]);
  await store.whenDispatched(store.log.confirmOffset());
}

function copyLog(from: MessageStore, to: MessageStore): void {
  for (;;) {
    const bytes = from.log.read(to.log.maxOffset(), 75);
    if (bytes === undefined) return;
    to.log.append(to.log.maxOffset(), bytes);
  }
}

describe('an oversized file', () => {
  it.each([logFile(0), logFile(2 * LOG_FILE), QUEUE(0), QUEUE(800)])('is cut to its size: %s', async (path) => {
    const { world } = await stopped();
    const { length } = world.disk.content(path) as Buffer;
    world.disk.boot().open(path, 'write').writeSync(Buffer.alloc(100, 0x55), 0, 100, length);
    const { store } = await world.open();
    expect(consume(store)).toEqual(ALL);
    expect(world.disk.content(path)).toHaveLength(length);
    await world.leave('stop');
  });

  it.each([
    ['mappedFileSizeCommitLog', logFile(0), LOG_FILE],
    ['mappedFileSizeConsumeQueue', QUEUE(0), 400],
  ])('is kept if %s was lowered', async (key, path, bytes) => {
    const { world } = await stopped();
    await expect(world.open({ [key]: bytes / 2 })).rejects.toMatchObject({
      code: 'STORE_CORRUPT',
      hint: `set ${key}=${bytes}`,
    });
    expect(world.disk.content(path)).toHaveLength(bytes);
  });
});

describe('a damaged record', () => {
  it('is neither served nor skipped, whichever of its bytes has changed, and is repaired', async () => {
    const { world, at, replica, flip } = await stopped();
    const { store } = await world.open();
    for (let byte = 0; byte < SIZE; byte++) {
      flip(at(5) + byte);
      expect({ byte, got: consume(store) }).toEqual({ byte, got: ALL.slice(0, 5) });
      expect(store.getMessages('T', 0, 5, 1, 1)).toMatchObject({ status: 'DAMAGED', nextBeginOffset: 5 });
      expect(() => store.recordAtTrustedOffset(at(5))).toThrow(expect.objectContaining({ code: 'RECORD_DAMAGED' }));
      await repairAll(store, replica);
    }
    expect(consume(store)).toEqual(ALL);
    await world.leave('stop');
  });

  it('with a large body is not served, whichever of its parts has changed', async () => {
    const world = new EdgeWorld({ mappedFileSizeCommitLog: 16 << 10 });
    const first = (await world.open()).store;
    const { endOffset } = accepted(
      first.put(message('T', 0, Buffer.alloc(5000, 'x'), { properties: 'TAGS\u0001red\u0002' })),
    );
    await first.whenDispatched(endOffset);
    await world.leave('stop');
    const intact = Buffer.from((world.disk.content(logFile(0)) as Buffer).subarray(0, endOffset));
    const { store } = await world.open();
    const file = world.disk.boot().open(logFile(0), 'write');
    // The body CRC, the born timestamp, both ends of the body, and the tag.
    for (const byte of [9, 45, 88, 5087, endOffset - 2]) {
      file.writeSync(Buffer.of(intact[byte]! ^ 1), 0, 1, byte);
      expect([byte, store.getMessages('T', 0, 0, 1, 1).status]).toEqual([byte, 'DAMAGED']);
      await repairAll(store, () => Promise.resolve(intact));
    }
    expect(consume(store)).toHaveLength(1);
    await world.leave('stop');
  });

  it('from before a truncation does not leave dispatch inside its replacement', async () => {
    const written = async (...sizes: number[]) => {
      const world = new EdgeWorld(OPTIONS);
      const { store } = await world.open();
      for (const size of sizes) store.put(message('T', 0, 'x'.repeat(size - 92)));
      store.log.setConfirmOffset(store.log.maxOffset());
      await store.whenDispatched(store.log.maxOffset());
      await world.leave('stop');
      return { world, log: Buffer.from(world.disk.content(logFile(0)) as Buffer) };
    };
    const { world, log } = await written(400, 400, 400);
    const older = await written(200, 400, 400, 400);
    world.disk.boot().open(logFile(0), 'write').writeSync(older.log, 0, older.log.length, 0);
    const { store } = await world.open();
    for (const offset of [0, 400, 800, 1000]) {
      await store.damage.repair({ from: offset, to: 1200 }, (at) => Promise.resolve(log.subarray(at, at + 400)));
    }
    expect([800, 1200]).toContain(store.dispatchedOffset());
    expect(consume(store)).toHaveLength(3);
    await world.leave('stop');
  });

  it('is not replaced by a copy that differs outside its body', async () => {
    const { world, at, replica, flip } = await stopped();
    const { store } = await world.open();
    flip(at(5) + 88);
    consume(store);
    const wrong = Buffer.from((await replica(at(5))) as Buffer).fill(1, 16, 17);
    expect(await store.damage.repair(store.damage.ranges[0]!, () => Promise.resolve(wrong))).toBe(at(5));
    await world.leave('stop');
  });

  it('is not replicated; once it is given up, it is skipped and the rest is', async () => {
    const { world, at, end, change } = await stopped();
    const { store } = await world.open();
    change(logFile(0), (bytes) => bytes.fill(0, at(17) + 50));
    const slave = new EdgeWorld(OPTIONS);
    const other = (await slave.open()).store;
    copyLog(store, other);
    expect(other.log.maxOffset()).toBe(at(17));
    const [range = { from: 0, to: 0 }] = store.damage.ranges;
    expect(store.damage.messagesIn(range)).toEqual([{ topic: 'T', queueId: 0, from: 17, to: 19 }]);
    await store.damage.giveUp(range);
    copyLog(store, other);
    other.log.setConfirmOffset(end);
    await other.whenDispatched(end);
    for (const each of [world, slave]) {
      expect(consume((await each.again('stop')).store)).toEqual([...ALL.slice(0, 17), ...ALL.slice(19)]);
      await each.leave('stop');
    }
    expect(world.disk.paths().filter((path) => path.includes('cut-tail/damaged'))).toHaveLength(1);
  });

  it('is replicated from the tail cache, also by a read that begins on disk', async () => {
    const { world, end, flip } = await stopped();
    const { store } = await world.open();
    const { physicalOffset, endOffset } = accepted(store.put(message('T', 0, 'new')));
    await store.log.sync();
    const cached = Buffer.from(store.log.read(physicalOffset, LOG_FILE) as Buffer);
    flip(physicalOffset + 16);
    const parts: Buffer[] = [];
    for (let at = end - SIZE; at < endOffset; at += (parts.at(-1) as Buffer).length) {
      parts.push(store.log.read(at, LOG_FILE) as Buffer);
    }
    expect(Buffer.concat(parts).subarray(SIZE)).toEqual(cached);
    await world.leave('stop');
  });

  it('is found by an inspection', async () => {
    const { world, at, flip } = await stopped();
    const host = { ...nodeHost(silentLog), files: world.disk.boot() };
    expect(inspectStore(host, '/store', { wasOurs: true }).problems).toEqual([]);
    flip(at(5) + 16);
    expect(inspectStore(host, '/store', { wasOurs: true }).problems).toMatchObject([{ offset: at(5) }]);
  });
});

describe.each(['a clean stop', 'a power loss'])('after %s, recovery cuts nothing below the durable end mark', (how) => {
  type Damage = (store: Awaited<ReturnType<typeof stopped>>) => void;
  it.each<[string, Damage]>([
    ['a flipped bit', ({ flip, at }) => flip(at(45) + 16)],
    ['a flipped bit in the last record', ({ flip, at }) => flip(at(COUNT - 1) + 2)],
    ['a zeroed end', ({ change }) => change(logFile(2 * LOG_FILE), (bytes) => bytes.fill(0, 512))],
    ['an emptied last file', ({ world }) => world.disk.set(logFile(2 * LOG_FILE), Buffer.alloc(0))],
    ['a missing last file', ({ world }) => world.remove(logFile(2 * LOG_FILE))],
  ])('%s', async (_name, damage) => {
    const made = await stopped();
    const { world, end, replica } = made;
    damage(made);
    if (how === 'a power loss') world.disk.set('/store/abort', Buffer.from('1\nanother boot\nSYNC_FLUSH\n'));
    await world.open();
    const { store } = await world.again('stop');
    expect([store.log.maxOffset(), await store.log.truncateIncompleteTail()]).toEqual([end, end]);
    expect(store.writable).toBe(store.dispatchedOffset() === end);
    await repairAll(store, replica);
    expect(consume(store)).toEqual(ALL);
    expect(accepted(store.put(message('T', 0, 'next'))).queueOffset).toBe(COUNT);
    await world.leave('stop');
  });
});

it('a missing first log file is repaired instead of being taken for expired', async () => {
  const { world, replica } = await stopped();
  world.remove(logFile(0));
  const { store } = await world.open();
  await repairAll(store, replica);
  expect(consume(store)).toEqual(ALL);
  await world.leave('stop');
});

describe('damaged units are rebuilt from the log when they are read', () => {
  it('with a flipped bit in the offset or size', async () => {
    const { world, flipIn } = await stopped();
    const { store } = await world.open();
    for (let byte = 0; byte < 12; byte++) {
      flipIn(QUEUE(400), 100 + byte);
      expect({ byte, got: consume(store) }).toEqual({ byte, got: ALL });
    }
    expect(store.status().rebuiltUnits).toBe(12);
    await world.leave('stop');
  });

  it.each<[string, (bytes: Buffer) => Buffer | undefined]>([
    ['zeroed', (bytes) => bytes.fill(0, 30, 330)],
    ['copied from its neighbour', (bytes) => bytes.copyWithin(100, 120, 140)],
    ['in a short file', (bytes) => bytes.subarray(0, 50)],
    ['in a missing file', () => undefined],
  ])('%s', async (_name, damage) => {
    const { world } = await stopped();
    const bytes = damage(Buffer.from(world.disk.content(QUEUE(400)) as Buffer));
    if (bytes === undefined) world.remove(QUEUE(400));
    else world.disk.set(QUEUE(400), bytes);
    expect(consume((await world.open()).store)).toEqual(ALL);
    const { store } = await world.again('stop');
    expect([consume(store), store.status().rebuiltUnits]).toEqual([ALL, 0]);
    await world.leave('stop');
  });
});

describe('the checksums', () => {
  const SUMS = `/store/checksums/${'0'.repeat(20)}`;

  it('hide no message if they are damaged themselves', async () => {
    const { world, change } = await stopped();
    change(SUMS, (bytes) => {
      for (let at = 0; at < bytes.length; at += 5) bytes[at]! ^= 4;
    });
    expect(consume((await world.open()).store)).toEqual(ALL);
    await world.leave('stop');
  });

  it('and the durable end mark are discarded after a Java broker has used the store', async () => {
    const { world, at, flip, change } = await stopped();
    world.disk.set('/store/lock', Buffer.from('lock'));
    flip(at(5) + 16);
    change(logFile(2 * LOG_FILE), (bytes) => bytes.fill(0, at(45) % LOG_FILE));
    const { store } = await world.open();
    expect([consume(store), store.damage.ranges]).toEqual([ALL.slice(0, 45), []]);
    await world.leave('stop');
  });
});

it('a slave rejects the end of a file whose size differs from its own', async () => {
  const { world, at } = await stopped();
  const slave = new EdgeWorld({ ...OPTIONS, mappedFileSizeCommitLog: 2 * LOG_FILE });
  const master = await world.open();
  const { store } = await slave.open();
  expect(() => copyLog(master.store, store)).toThrow(expect.objectContaining({ code: 'INVALID_RECORD' }));
  expect(store.log.maxOffset()).toBeLessThan(at(18) + SIZE + 8);
  for (const each of [world, slave]) await each.leave('stop');
});

it('no replica uses the queue offset of a last message again that was given up', async () => {
  const { world, at, flip } = await stopped();
  flip(at(COUNT - 1) + 89);
  const { store } = await world.open();
  expect(consume(store)).toEqual(ALL.slice(0, -1));
  for (const range of store.damage.ranges) await store.damage.giveUp(range);
  const other = new EdgeWorld(OPTIONS);
  const { store: copy } = await other.open();
  copyLog(store, copy);
  copy.log.setConfirmOffset(copy.log.maxOffset());
  await copy.whenDispatched(copy.log.maxOffset());
  expect([consume(copy), copy.maxOffsetInQueue('T', 0)]).toEqual([ALL.slice(0, -1), COUNT]);
  for (const one of [world, other]) await one.leave('stop');
});

it('a single broker keeps the messages after a damaged one', async () => {
  const { world, at, flip } = await stopped();
  flip(at(COUNT - 5) + 89);
  const { store } = await world.open({ enableControllerMode: false });
  expect(consume(store, COUNT - 4)).toEqual(ALL.slice(-4));
  await world.leave('stop');
});

describe.each(['K\u0001' + '\0'.repeat(600) + '\u0002', 'K\u0001\0'])('a property with zeros (%#)', (properties) => {
  it.each(['stop', 'kill', 'failover'] as const)('is not taken for a torn write after a %s', async (how) => {
    const world = new EdgeWorld({ enableControllerMode: true });
    let { store } = await world.open();
    store.put(message('T', 0, 'zeros', { properties }));
    const { endOffset } = accepted(store.put(message('T', 0, 'later')));
    await store.log.sync();
    if (how === 'failover') await store.log.truncateIncompleteTail();
    else ({ store } = await world.again(how));
    expect(store.log.maxOffset()).toBe(endOffset);
    await world.leave('stop');
  });
});
