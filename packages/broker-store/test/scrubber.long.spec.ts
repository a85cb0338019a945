import { openSync, closeSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import type { DamagedRange } from '../src/damage/log-damage';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

/** Gives tests single-step access to the scrubber. */
interface ScrubberInternals {
  step(bytes: number): Promise<void>;
  readonly rounds: number;
  readonly checkedBytes: number;
}

async function filled(): Promise<{ f: Fixture; ends: number[]; walk: ScrubberInternals; found: DamagedRange[] }> {
  const f = await Fixture.open(
    tempRoot(),
    { mappedFileSizeCommitLog: 16 << 10, flushDiskType: 'SYNC_FLUSH', scrubInterval: 0, scrubBytesPerSecond: 0 },
    nodeHost(silentLog),
  );
  const ends: number[] = [];
  for (let i = 0; i < 200; i++) ends.push(await f.put(message('T', 0, `${i}:${'x'.repeat(i)}`)));
  const found: DamagedRange[] = [];
  f.store.damage.subscribe((range) => found.push(range));
  return { f, ends, walk: (f.store['services'] as unknown as { scrubber: ScrubberInternals }).scrubber, found };
}

function flip(root: string, offset: number): void {
  const start = offset - (offset % (16 << 10));
  const file = openSync(join(root, 'commitlog', String(start).padStart(20, '0')), 'r+');
  writeSync(file, Buffer.from([0x7e]), 0, 1, offset - start);
  closeSync(file);
}

async function round(walk: ScrubberInternals): Promise<void> {
  for (const before = walk.rounds; walk.rounds === before;) await walk.step(4096);
}

describe('the scrubber', () => {
  it('reads all of a valid log and reports nothing', async () => {
    const { f, ends, walk, found } = await filled();
    await round(walk);
    expect(found).toEqual([]);
    expect(walk.checkedBytes).toBe(ends.at(-1));
    await f.store.stop();
  });

  it.each([
    ['a body', 90],
    ['a size', 1],
    ['a magic', 5],
    ['its place', 34],
  ])('reports only the record with a bit flipped in %s', async (_name, at) => {
    const { f, ends, walk, found } = await filled();
    const begin = ends[100] as number;
    flip(f.root, begin + at);
    await round(walk);
    expect(found).toEqual([{ from: begin, to: ends[101] }]);
    expect(f.store.status().damagedRanges).toBe(1);
    await round(walk);
    expect(found).toHaveLength(2);
    await f.store.stop();
  });

  it('resumes its pass after a restart, and begins the next one at the oldest file', async () => {
    const { f, ends, walk } = await filled();
    await walk.step(16 << 10);
    await f.store.stop();
    const { store } = await Fixture.open(f.root, f.store.options);
    const { scrubber } = store['services'];
    await round(scrubber);
    expect(scrubber.checkedBytes).toBe(ends.at(-1)! - (16 << 10));
    await round(scrubber);
    expect(scrubber.checkedBytes).toBe(2 * ends.at(-1)! - (16 << 10));
    await store.stop();
  });

  it('verifies recent data while the log grows faster than it is scrubbed', async () => {
    const { f, found } = await filled();
    const { scrubber } = f.store['services'];
    Object.assign(f.store.options, { scrubBytesPerSecond: 4096 });
    for (let tick = 1; tick <= 4; tick++) {
      const end = await f.put(...Array.from({ length: 4 }, () => message('T', 0, Buffer.alloc(10_000))));
      flip(f.root, end - 5000);
      scrubber['tick']();
      await scrubber['running'];
      if (tick === 2) expect(found.at(-1)?.to).toBe(end);
    }
    expect(scrubber['passAt']).toBe(32 << 10);
    await f.store.stop();
  });

  it('respects its rate limit and stops with the store', async () => {
    const { f, ends, walk } = await filled();
    await walk.step(1);
    expect(walk.checkedBytes).toBeLessThanOrEqual(16 << 10);
    expect(walk.checkedBytes).toBeLessThan(ends.at(-1) as number);
    await f.store.stop();
    await walk.step(1 << 20);
    expect(walk.rounds).toBe(0);
  });
});
