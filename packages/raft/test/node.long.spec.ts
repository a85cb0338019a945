import { BACKENDS } from './backends';
import { Cluster, eventually } from './cluster';

/** Only to end a test that hangs. */
const LONG_MS = 60_000;

describe.each(BACKENDS)('three nodes on %s', (_, makeDeps) => {
  let deps: ReturnType<typeof makeDeps>;
  let cluster: Cluster;

  beforeEach(async () => {
    deps = makeDeps();
    cluster = await Cluster.start(3, { ...deps, options: { snapshotEveryEntries: 5 } });
  });
  afterEach(async () => {
    await cluster.stop();
    deps.remove?.();
  });

  it('catch up a follower by a snapshot of many chunks', async () => {
    const away = await cluster.waitForLeader();
    await away.node.stop();
    const megabyte = 'x'.repeat(1 << 20);
    for (let i = 0; i < 12; i++) await cluster.propose(Buffer.from(megabyte));
    const back = await cluster.restart(away);
    await eventually('caught up', () => cluster.agree() && back.journal.lines.length >= 12, LONG_MS);
    expect(back.journal.lines.every((line) => line === megabyte)).toBe(true);
  });
});
