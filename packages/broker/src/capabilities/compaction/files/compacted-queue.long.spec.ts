import { World, CrashingFiles, type SimMachine } from '@batonmq/simulator';
import { nodeChecksums } from '@batonmq/host/internals';
import { RecordEncoder, decodeMessage, propertyOf, hostBytes, propertiesOf } from '@batonmq/message';
import type { CompactedQueue } from './compacted-queue';
import { CompactedQueues } from './compacted-queues';

const KEYS = 18;
/** Space for about ten messages. */
const SIZES = { compactionCqMappedFileSize: 500, compactionMappedFileSize: 2500 };

const HOST = hostBytes(Buffer.from([127, 0, 0, 1]), 10911);
const ENVELOPE = { queueId: 3, sysFlag: 0, bornTimestamp: 1, reconsumeTimes: 0, preparedTransactionOffset: 0 };

function record(offset: number, key: string, text: string): Buffer {
  const body = Buffer.from(text);
  const properties = `KEYS\u0001${key}\u0002`;
  const encoder = new RecordEncoder(HOST);
  const bytes = Buffer.alloc(encoder.measure(Buffer.from('TopicTest'), false, HOST, body, 0, body.length, properties));
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  encoder.write(bytes, view, 0, ENVELOPE, 0, HOST, nodeChecksums.crc32(body) & 0x7fff_ffff, offset, 1_073_745_920, 1);
  return bytes;
}

interface Read {
  readonly offset: number;
  readonly key: string;
  readonly body: string;
}

function readAll(queue: CompactedQueue): Read[] {
  const all: Read[] = [];
  for (let from = 0; ;) {
    const { chunks, nextBeginOffset } = queue.get(from, 7, 1 << 20);
    for (const bytes of chunks) {
      const { queueOffset, body } = decodeMessage(bytes);
      all.push({ offset: queueOffset, key: propertyOf(propertiesOf(bytes), 'KEYS') ?? '', body: String(body) });
    }
    if (nextBeginOffset === from) return all;
    from = nextBeginOffset;
  }
}

/** Checks that the latest value of each key is present, without duplicates and in order. */
function check(found: readonly Read[], sent: readonly Read[]): void {
  expect(found.map(({ offset }) => offset)).toEqual(
    [...new Set(found.map(({ offset }) => offset))].sort((a, b) => a - b),
  );
  const lastOf = (reads: readonly Read[]): Map<string, string> => new Map(reads.map(({ key, body }) => [key, body]));
  const last = lastOf(sent);
  for (const [key, body] of last) if (body === '') last.delete(key);
  const has = lastOf(found);
  for (const [key, body] of has) if (body === '') has.delete(key);
  expect(has).toEqual(last);
  for (const read of found) expect(sent[read.offset]).toEqual(read);
}

/** A queue on a simulated machine that can crash at any file operation. */
class SimulatedNode {
  readonly world: World;
  readonly machine: SimMachine;
  readonly sent: Read[] = [];
  queue!: CompactedQueue;
  changes = 0;
  dieAt = Infinity;
  /** File operations fail from this one on. */
  failFrom = Infinity;

  constructor(
    seed: number,
    private readonly end: 'kill' | 'crash',
  ) {
    this.world = new World({ seed });
    this.machine = this.world.machine('m');
  }

  open(synced: number): void {
    const host = this.machine.boot();
    const files = new CrashingFiles(host.files, () => {
      if (++this.changes === this.dieAt) this.machine[this.end]();
      if (this.changes >= this.failFrom) throw new Error('i/o error');
    });
    this.queue = new CompactedQueues({ ...host, files }, '/store/compaction', SIZES).load('T', 0, synced);
  }

  send(count: number): void {
    const chance = (limit: number): number => Math.floor(this.world.random.next() * limit);
    for (let i = 0; i < count; i++) {
      const offset = this.sent.length;
      const key = `k${chance(KEYS)}`;
      const body = chance(10) === 0 ? '' : `v${offset}`;
      this.sent.push({ offset, key, body });
      this.queue.append(record(offset, key, body));
    }
  }

  /** @returns false if the machine crashed first */
  async until(work: Promise<unknown>): Promise<boolean> {
    let done = false;
    let failure: unknown;
    work.then(
      () => {
        done = true;
      },
      (error: unknown) => {
        done = true;
        failure = error;
      },
    );
    await this.world.run(60_000, () => done || !this.machine.running).catch(() => false);
    if (this.machine.running && failure !== undefined) throw failure as Error;
    return this.machine.running;
  }

  compact(done: number): Promise<number> {
    return (async () => {
      const steps = this.queue.compact(done, 1 << 20);
      for (;;) {
        const { done: isDone, value } = await steps.next();
        if (isDone === true) return value;
      }
    })();
  }
}

it('keeps the last message of each key, and all of the newest file', async () => {
  const life = new SimulatedNode(1, 'kill');
  life.open(Infinity);
  let compacted = -1;
  for (let round = 0; round < 6; round++) {
    life.send(50);
    const before = readAll(life.queue).length;
    const work = life.compact(compacted).then((last) => {
      compacted = last;
      return last;
    });
    expect(await life.until(work)).toBe(true);
    check(readAll(life.queue), life.sent);
    expect(readAll(life.queue).length).toBeLessThan(before);
  }
  const old = readAll(life.queue).filter(({ offset }) => offset <= compacted);
  expect(new Set(old.map(({ key }) => key)).size).toBe(old.length);
  expect(old.filter(({ body }) => body === '')).toEqual([]);
  expect(life.queue.get(life.sent.length, 1, 100).status).toBe('OFFSET_OVERFLOW_ONE');
  life.queue.truncateTo(120);
  expect(life.queue.maxOffset).toBeLessThanOrEqual(120);
});

it.each(['kill', 'crash'] as const)('loses nothing after a %s at any step of a compaction', async (end) => {
  let moments = 0;
  for (let at = 1, survived = false; !survived; at++) {
    const life = new SimulatedNode(at, end);
    life.open(Infinity);
    life.send(60);
    await life.until(life.queue.sync());
    life.changes = 0;
    life.dieAt = at;
    survived = await life.until(life.compact(-1));
    life.dieAt = Infinity;
    if (!survived) life.open(life.sent.length);
    check(readAll(life.queue), life.sent);
    life.send(20);
    check(readAll(life.queue), life.sent);
    moments = at;
  }
  expect(moments).toBeGreaterThan(20);
});

it('loses nothing if the disk fails at any step of a compaction, and the next compaction succeeds', async () => {
  let moments = 0;
  for (let at = 1, hasFailed = true; hasFailed; at++) {
    const life = new SimulatedNode(at, 'kill');
    life.open(Infinity);
    life.send(60);
    life.changes = 0;
    life.failFrom = at;
    hasFailed = await life.until(life.compact(-1)).then(
      () => false,
      () => true,
    );
    life.failFrom = Infinity;
    check(readAll(life.queue), life.sent);
    life.send(5);
    await life.until(life.compact(-1));
    check(readAll(life.queue), life.sent);
    life.machine.kill();
    life.open(Infinity);
    check(readAll(life.queue), life.sent);
    moments = at;
  }
  expect(moments).toBeGreaterThan(20);
});

it.each([Infinity, 2, 3, 4])('can be read while a compaction moves files, and truncated at sync %d', async (cutAt) => {
  const life = new SimulatedNode(1, 'kill');
  life.open(Infinity);
  life.send(60);
  let syncs = 0;
  const spy = jest.spyOn(CrashingFiles.prototype, 'syncDirs').mockImplementation(async () => {
    await Promise.resolve();
    if (++syncs === cutAt) life.queue.truncateTo(life.sent.pop()!.offset);
    else life.send(1);
    check(readAll(life.queue), life.sent);
  });
  await life.until(life.compact(-1)).finally(() => spy.mockRestore());
  expect(syncs).toBeGreaterThan(1);
  life.open(Infinity);
  check(readAll(life.queue), life.sent);
});

it('reads one record without the bodies of its neighbours', () => {
  const host = new World({ seed: 1 }).machine('m').boot();
  const crc32 = jest.fn((bytes: Buffer) => nodeChecksums.crc32(bytes));
  const queue = new CompactedQueues({ ...host, checksums: { ...host.checksums, crc32 } }, '/c', SIZES).load('T', 0, 0);
  for (const offset of [0, 1, 2]) queue.append(record(offset, `k${offset}`, 'x'));
  crc32.mockClear();
  expect(queue.get(1, 32, 1)).toMatchObject({ count: 1, nextBeginOffset: 2 });
  expect(crc32).toHaveBeenCalledTimes(1);
});
