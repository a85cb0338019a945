import { decodeMessage } from '@batonmq/message';
import { type MessageStore } from '../src/index';
import { EdgeWorld, STOP_MODES, type StopMode, numbered } from './edges/edge-world';
import { message } from './store-fixture';

const QUEUE = '/store/consumequeue/T/0/00000000000000000000';
const COUNT = 24;
/** Each bit needs a store restart, so only a sample is tested unless BATONMQ_DEPTH is raised. */
const STEP = Number(process.env['BATONMQ_DEPTH'] ?? 1) > 1 ? 1 : 9;
const OPTIONS = { maxHashSlotNum: 16, maxIndexNum: 30 };

async function filled(how: StopMode): Promise<EdgeWorld> {
  const world = new EdgeWorld(OPTIONS);
  await world.open();
  const bodies = numbered(COUNT);
  await world.fixture.put(
    ...bodies.map((body) => message('T', 0, body, { properties: `KEYS\u0001${body}\u0002TAGS\u0001red\u0002` })),
  );
  if (how === 'kill') {
    // Simulate the periodic flush, so the units are in the files before the kill.
    const { table } = (world.fixture.store['services'] as unknown as { deps: { table: { flushAll(): void } } }).deps;
    table.flushAll();
  }
  await world.leave(how);
  return world;
}

/** Copies the store's files with one bit flipped. */
function flipped(source: EdgeWorld, path: string, at: number, bit: number): EdgeWorld {
  const world = new EdgeWorld(OPTIONS);
  for (const each of source.disk.paths()) world.disk.set(each, source.disk.content(each) as Buffer);
  const content = world.disk.content(path) as Buffer;
  const place = at + (bit >> 3);
  content[place] = (content[place] as number) ^ (0x80 >> (bit & 7));
  return world;
}

/** All messages that a consumer can read, by queue offset. */
function served(store: MessageStore): Map<number, string> {
  const found = new Map<number, string>();
  const max = store.maxOffsetInQueue('T', 0);
  for (let offset = store.minOffsetInQueue('T', 0); offset < max;) {
    const result = store.getMessages('T', 0, offset, 1, 1 << 20);
    for (const bytes of result.chunks) found.set(result.nextBeginOffset - 1, decodeMessage(bytes).body.toString());
    expect(result.nextBeginOffset).toBeGreaterThan(offset);
    offset = result.nextBeginOffset;
  }
  return found;
}

describe.each(STOP_MODES)('after a %s, a bit flipped', (how) => {
  it.each([
    ['the first', 0],
    ['a middle', 13],
    ['the last', COUNT - 1],
  ])('in %s unit of a queue: only valid records are served, including all other messages', async (_name, unit) => {
    const source = await filled(how);
    for (let bit = 0; bit < 20 * 8; bit += (bit < 96 ? 1 : 7) * STEP) {
      const world = flipped(source, QUEUE, unit * 20, bit);
      await world.open();
      const found = served(world.fixture.store);
      const lost = numbered(COUNT).filter((body, offset) => offset !== unit && found.get(offset) !== body);
      expect({ bit, lost }).toEqual({ bit, lost: [] });
      expect(numbered(COUNT)).toContain(found.get(unit) ?? 'm00');
      expect(await world.next()).toBe(COUNT);
      await world.leave('stop');
    }
  });

  it('in an index file: messages are served, queries return no wrong message, new keys are found', async () => {
    const source = await filled(how);
    const [path] = source.disk.paths().filter((each) => each.includes('/index/')) as [string];
    for (let bit = 0; bit < (40 + 64 + 20 * 6) * 8; bit += 7 * STEP) {
      const world = flipped(source, path, 0, bit);
      await world.open();
      const { store } = world.fixture;
      for (const body of numbered(COUNT)) {
        for (const record of store.queryByKey('T', body, 64, 0, 2 ** 50).records) {
          expect(decodeMessage(record).body.toString()).toBe(body);
        }
      }
      await world.fixture.put(message('T', 0, 'new', { properties: 'KEYS\u0001new\u0002' }));
      expect({ bit, found: store.queryByKey('T', 'new', 64, 0, 2 ** 50).records.length }).toEqual({ bit, found: 1 });
      expect(world.bodies()).toEqual([...numbered(COUNT), 'new']);
      await world.leave('stop');
    }
  });

  it('in the checkpoint: nothing is lost', async () => {
    const source = await filled(how);
    const path = '/store/checkpoint';
    if (source.disk.content(path) === undefined) source.disk.set(path, Buffer.alloc(4096));
    for (let bit = 0; bit < 40 * 8; bit += 3 * STEP) {
      const world = flipped(source, path, 0, bit);
      await world.open();
      expect({ bit, bodies: world.bodies() }).toEqual({ bit, bodies: numbered(COUNT) });
      expect(await world.next()).toBe(COUNT);
      await world.leave('stop');
    }
  });
});
