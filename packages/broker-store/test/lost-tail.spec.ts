import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StoreOptions } from '../src/index';
import { Fixture, hostOfBoot, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

async function lostAfter(
  root: string,
  bootId: string | undefined,
  more: Partial<StoreOptions> = {},
  then?: (fixture: Fixture) => void,
): Promise<boolean> {
  const fixture = await Fixture.open(root, more, hostOfBoot(bootId));
  const lost = fixture.store.log.unsyncedTailLost();
  await fixture.put(message('T', 0, 'm'));
  then?.(fixture);
  await fixture.kill();
  return lost;
}

/** Known loss `lazy-flush`: the lost-tail flag is set after a possible loss and persists until it is cleared. */
describe('after a kill', () => {
  it('a new directory has lost nothing', async () => {
    expect(await lostAfter(tempRoot(), 'a')).toBe(false);
  });

  it('nothing is lost without a reboot', async () => {
    const root = tempRoot();
    await lostAfter(root, 'a');
    expect(await lostAfter(root, 'a')).toBe(false);
  });

  it('a reboot sets the lost-tail flag until it is cleared', async () => {
    const root = tempRoot();
    await lostAfter(root, 'a');
    expect(await lostAfter(root, 'b')).toBe(true);
    expect(await lostAfter(root, 'b', {}, ({ store }) => store.log.clearLostTail())).toBe(true);
    expect(await lostAfter(root, 'b')).toBe(false);
  });

  it('an unknown boot id counts as a reboot', async () => {
    const root = tempRoot();
    await lostAfter(root, undefined);
    expect(await lostAfter(root, undefined)).toBe(true);
  });

  it('with SYNC_FLUSH everything acknowledged is on the disk', async () => {
    const root = tempRoot();
    await lostAfter(root, 'a', { flushDiskType: 'SYNC_FLUSH' });
    expect(await lostAfter(root, 'b')).toBe(false);
    expect(await lostAfter(root, 'c', { flushDiskType: 'SYNC_FLUSH' })).toBe(true);
  });

  it('an abort file from a Java broker sets the lost-tail flag', async () => {
    const root = tempRoot();
    await lostAfter(root, 'a');
    writeFileSync(join(root, 'abort'), '4711');
    expect(await lostAfter(root, 'a')).toBe(true);
  });
});

it('a clean shutdown leaves the flag unset, even on another machine', async () => {
  const root = tempRoot();
  const fixture = await Fixture.open(root, {}, hostOfBoot('a'));
  await fixture.put(message('T', 0, 'm'));
  expect(readFileSync(join(root, 'abort'), 'latin1')).toMatch(/^\d+\na\nASYNC_FLUSH\nwritten \d{16} a [0-9a-f]{8}\n$/);
  await fixture.store.stop();
  expect(await lostAfter(root, 'b')).toBe(false);
});

/** Known loss `bit-rot-cuts-tail`: another replica must be master until the unreadable data is restored. */
describe('corruption found during recovery', () => {
  const LOG = join('commitlog', '0'.repeat(20));
  const damage = (root: string, at: number): void => {
    const path = join(root, LOG);
    const bytes = readFileSync(path);
    bytes[at] = (bytes[at] as number) ^ 1;
    writeFileSync(path, bytes);
  };
  const limited = { enableControllerMode: true };

  it('before a dispatched record is kept and reported for repair, at every start', async () => {
    const root = tempRoot();
    const first = await Fixture.open(root, limited, hostOfBoot('a'));
    const ends = [];
    for (const body of ['a', 'b', 'c']) ends.push(await first.put(message('T', 0, body)));
    first.store.log.setConfirmOffset(first.store.log.maxOffset());
    await first.store.whenDispatched(first.store.log.maxOffset());
    await first.store.stop();
    damage(root, 88);
    for (let start = 0; start < 2; start++) {
      const { store } = await Fixture.open(root, limited, hostOfBoot('a'));
      const ranges: unknown[] = [];
      store.damage.subscribe((range) => ranges.push(range));
      expect([store.log.maxOffset(), ranges]).toEqual([ends[2], [{ from: 0, to: ends[0] }]]);
      await store.stop();
    }
  });

  it.each([['in the last record, without a durable end mark,', 2]])(
    '%s sets the lost-tail flag until it is cleared',
    async (_name, record) => {
      const root = tempRoot();
      const first = await Fixture.open(root, limited, hostOfBoot('a'));
      const ends = [0];
      for (const body of ['a', 'b', 'c']) ends.push(await first.put(message('T', 0, body)));
      first.store.log.setConfirmOffset(first.store.log.maxOffset());
      await first.store.stop();
      damage(root, (ends[record] as number) + 88);
      writeFileSync(join(root, 'lock'), 'lock');
      for (const tells of [false, true]) {
        const next = await Fixture.open(root, limited, hostOfBoot('a'));
        expect([next.store.log.maxOffset(), next.store.log.unsyncedTailLost()]).toEqual([ends[record], true]);
        if (tells) next.store.log.clearLostTail();
        await next.store.stop();
      }
      const last = await Fixture.open(root, limited, hostOfBoot('a'));
      expect(last.store.log.unsyncedTailLost()).toBe(false);
      await last.store.stop();
    },
  );
});
