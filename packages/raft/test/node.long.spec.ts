import { BACKENDS, type Backend } from './backends';
import { Cluster } from './cluster';

describe.each(BACKENDS)('three nodes on %s', (_, makeBackend) => {
  let backend: Backend;
  let cluster: Cluster;

  beforeEach(async () => {
    backend = makeBackend();
    cluster = await Cluster.start(3, { storage: backend.storage, options: { snapshotEveryEntries: 5 } });
  });
  afterEach(async () => {
    await cluster.stop();
    backend.remove();
  });

  it('catch up a follower by a snapshot of many chunks', async () => {
    const away = await cluster.waitForLeader();
    await cluster.stop(away.id);
    const leader = await cluster.waitForLeader();
    const megabyte = 'x'.repeat(1 << 20);
    for (let i = 0; i < 12; i++) await cluster.propose(leader, megabyte);

    const back = await cluster.start(away.id);

    await cluster.until('caught up', () => back.journal.lines.length === 12 && cluster.agree());
    expect(back.journal.lines.every((line) => line === megabyte)).toBe(true);
  });
});
