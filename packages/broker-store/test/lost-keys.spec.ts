import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeHost, silentLog, type Host } from '@batonmq/host';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

/** A host whose clock advances ten seconds on every read. */
function fastHost(): Host {
  const host = nodeHost(silentLog);
  let now = 1_700_000_000_000;
  return {
    ...host,
    clock: {
      ...host.clock,
      monotonicMs: () => host.clock.monotonicMs(),
      wallMs: () => {
        now += 10_000;
        return now;
      },
    },
  };
}

/** Deduplication of timer messages after a crash relies on the key index. */
it('keys are found after a power loss drops 30 s of the index across a segment rollover', async () => {
  const root = tempRoot();
  const host = fastHost();
  const segments = { mappedFileSizeCommitLog: 8192 };
  const index = join(root, 'index');
  const saved = join(root, 'saved');
  const run = async (from: number, to: number): Promise<void> => {
    const fixture = await Fixture.open(root, segments, host);
    for (let i = from; i < to; i++) {
      await fixture.put(message('T', 0, 'x'.repeat(800), { properties: `KEYS\u0001k${i}\u0002` }));
    }
    await fixture.store.stop();
  };
  await run(0, 4);
  cpSync(index, saved, { recursive: true });
  await run(4, 12);
  cpSync(saved, index, { recursive: true });
  writeFileSync(join(root, 'abort'), '');

  const again = await Fixture.open(root, segments, host);
  const found = Array.from(
    { length: 12 },
    (_, i) => again.store.queryByKey('T', `k${i}`, 9, 0, 2 ** 50).records.length,
  );
  expect(found).toEqual(new Array(12).fill(1));
  await again.store.stop();
});
