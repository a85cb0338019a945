import { MemoryDisk, MemoryStorage } from '../src/index';
import { FramedTransport } from '../src/transport/framed';
import { BACKENDS, memoryAndFrames } from './backends';
import { Cluster, eventually, host, type Deps } from './cluster';

const localhost = '127.0.0.1';
/** Only to end a test that hangs. */
const LONG_MS = 60_000;

describe.each(BACKENDS)('three nodes on %s', (_, makeDeps) => {
  let deps: Deps & { remove?: () => void };
  let cluster: Cluster;

  const start = async (size = 3, options: Deps['options'] = {}): Promise<void> => {
    deps = { ...makeDeps(), options };
    cluster = await Cluster.start(size, deps);
  };
  afterEach(async () => {
    await cluster.stop();
    deps.remove?.();
  });

  it('elect, replicate and apply', async () => {
    await start();
    const leader = await cluster.waitForLeader();
    const results = await Promise.all(['a', 'b', 'c'].map((line) => leader.node.propose(Buffer.from(line))));
    expect(results.map(String)).toEqual(['1', '2', '3']);
    await eventually('all applied', () => cluster.members.every(({ journal }) => journal.lines.join('') === 'abc'));
    await leader.node.readIndex();
    const follower = cluster.members.find((member) => member !== leader);
    await expect(follower?.node.propose(Buffer.from('x'))).rejects.toMatchObject({
      code: 'NOT_LEADER',
      leaderHint: leader.id,
    });
    await expect(follower?.node.readIndex()).rejects.toMatchObject({ code: 'NOT_LEADER' });
  });

  it('survive the loss of the leader, which later rejoins', async () => {
    await start();
    const first = await cluster.waitForLeader();
    await first.node.propose(Buffer.from('a'));
    await first.node.stop();
    const second = await cluster.waitForLeader();
    expect(second.id).not.toBe(first.id);
    await second.node.propose(Buffer.from('b'));
    const back = await cluster.restart(first);
    await eventually('caught up', () => back.journal.lines.join('') === 'ab');
  });

  // Uses the current leader, which may change on a busy machine.
  it('catch up a follower by snapshot when the log is compacted', async () => {
    await start(3, { snapshotEveryEntries: 10 });
    const away = await cluster.waitForLeader();
    await away.node.stop();
    for (let i = 0; i < 40; i++) await cluster.propose(Buffer.from(`${i} `));
    expect((await cluster.waitForLeader()).node.status().snapshotIndex).toBeGreaterThan(20);
    const back = await cluster.restart(away);
    await eventually('caught up', () => cluster.agree() && back.journal.lines.length >= 40, LONG_MS);
    expect(new Set(back.journal.lines).size).toBe(40);
  });

  it('transfer leadership', async () => {
    await start();
    const leader = await cluster.waitForLeader();
    const successor = cluster.members.find((member) => member !== leader) ?? leader;
    await leader.node.transferLeadership(successor.id);
    expect(leader.node.status().role).not.toBe('leader');
    await eventually('it leads', () => successor.node.status().ready);
  });

  it('serve alone', async () => {
    await start(1);
    const { node } = await cluster.waitForLeader();
    expect(String(await node.propose(Buffer.from('a')))).toBe('1');
    await node.readIndex();
  });
});

describe('a member whose disk fails', () => {
  it('stops, reports the failure and transfers leadership', async () => {
    const disks = new Map(['n0', 'n1', 'n2'].map((id) => [id, new MemoryDisk()]));
    const cluster = await Cluster.start(3, {
      storage: (id) => new MemoryStorage(disks.get(id)),
      transport: (port) => new FramedTransport(host, { listen: { host: localhost, port } }),
      options: { electionTimeoutMs: 3000 },
    });
    const leader = await cluster.waitForLeader();
    const disk = disks.get(leader.id) as MemoryDisk;
    disk.failure = new Error('no space left on device');
    const stood: string[] = [];
    for (const { node } of cluster.members) node.onRoleChange(({ role }) => stood.push(role));
    // The other two may have committed it before the disk failed; both outcomes are valid.
    await leader.node
      .propose(Buffer.from('a'))
      .catch((error: unknown) => expect(error).toMatchObject({ code: 'STOPPED' }));
    await eventually('it stops itself', () => leader.node.status().role === 'stopped');
    await expect(leader.node.propose(Buffer.from('b'))).rejects.toMatchObject({ code: 'STOPPED' });
    await cluster.waitForLeader();
    expect(stood).toContain('candidate');
    expect(stood).not.toContain('pre-candidate'); // it received TimeoutNow
    await cluster.stop();
  });
});

it('rejects excess and oversized proposals', async () => {
  const cluster = await Cluster.start(1, { ...memoryAndFrames(), options: { maxPending: 3 } });
  const { node } = await cluster.waitForLeader();
  const outcomes = await Promise.allSettled(['a', 'b', 'c', 'd'].map((line) => node.propose(Buffer.from(line))));
  expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'fulfilled', 'rejected']);
  expect(outcomes[3]).toMatchObject({ reason: { code: 'DROPPED' } });
  await expect(node.propose(Buffer.alloc(9 << 20))).rejects.toMatchObject({ code: 'DROPPED' });
  await cluster.stop();
  await expect(node.propose(Buffer.from('x'))).rejects.toMatchObject({ code: 'STOPPED' });
});
