import { settle } from '../support/raw-client';
import { COMPACTED, Group } from '../support/replica-group';

const SEEDS = Array.from({ length: 10 * Number(process.env['BATONMQ_DEPTH'] ?? 1) }, (_, i) => i + 1);

it.each(SEEDS)('a compacted queue survives power losses while its log expires, seed %d', async (seed) => {
  const group = await Group.start(
    { flushDiskType: 'SYNC_FLUSH', compactionScheduleInternal: '3000' },
    { seed, brokers: 1 },
  );
  const { cluster } = group;
  await group.createTopic('Prices', COMPACTED);
  for (let round = 1; round <= 4; round++) {
    await group.send('Prices', 15);
    await group.fill();
    await cluster.world.run(round === 1 ? 2000 : cluster.world.random.next() * 14_000);
    await settle(cluster, group.store.deleteExpired());
    await group.powerCycle();
    expect(group.count('Prices')).toBe(15 * round);
  }
});
