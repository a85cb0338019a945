import type { RaftStorage, WriteBatch } from '../src/index';
import { MemoryDisk, MemoryStorage } from '../src/index';
import { Cluster, type Member } from './cluster';

/** A disk that can break: writes fail, or never end. */
class FragileStorage implements RaftStorage {
  broken: 'no' | 'fails' | 'hangs' = 'no';
  private readonly waiting: (() => void)[] = [];
  private readonly inner = new MemoryStorage(new MemoryDisk());

  open = (): ReturnType<RaftStorage['open']> => this.inner.open();
  close = (): Promise<void> => this.inner.close();

  recover(): void {
    this.broken = 'no';
    for (const write of this.waiting.splice(0)) write();
  }

  write(batch: WriteBatch): Promise<void> {
    if (this.broken === 'hangs') {
      return new Promise((resolve, reject) =>
        this.waiting.push(() => void this.inner.write(batch).then(resolve, reject)),
      );
    }
    if (this.broken === 'fails') return Promise.reject(new Error('no space left on device'));
    return this.inner.write(batch);
  }
}

/** Long, so that the test fails if a follower waits for it instead of receiving TimeoutNow. */
const electionTimeoutMs = 3000;

describe('disk-dead-master', () => {
  const disks = new Map<string, FragileStorage>();
  let cluster: Cluster;
  let leader: Member;

  beforeEach(async () => {
    disks.clear();
    cluster = await Cluster.start(3, {
      storage: (id) => {
        const disk = new FragileStorage();
        disks.set(id, disk);
        return disk;
      },
      options: { electionTimeoutMs, heartbeatMs: 50, diskTimeoutMs: 200 },
    });
    leader = await cluster.waitForLeader();
    await cluster.propose(leader, 'a');
  });

  const diskOf = ({ id }: Member): FragileStorage => disks.get(id) as FragileStorage;
  const successor = (): Member | undefined => cluster.members.find((one) => one !== leader && one.node.status().ready);

  it('transfers leadership and stops when its disk fails', async () => {
    diskOf(leader).broken = 'fails';
    const began = cluster.world.now();
    // The other two may have committed it before the disk failed; both outcomes are valid.
    await cluster.propose(leader, 'b').catch((error: unknown) => expect(error).toMatchObject({ code: 'STOPPED' }));
    await cluster.until('it stops itself', () => leader.node.status().role === 'stopped');
    await cluster.until('another leads', () => successor() !== undefined);
    expect(cluster.world.now() - began).toBeLessThan(electionTimeoutMs);
    await cluster.propose(successor() as Member, 'c');
    await cluster.stop();
  });

  it('transfers leadership and becomes follower when its disk hangs', async () => {
    diskOf(leader).broken = 'hangs';
    const began = cluster.world.now();
    // Committed by the two others: its own disk is not needed for that.
    await cluster.propose(leader, 'b');
    await cluster.until('another leads', () => successor() !== undefined);
    expect(cluster.world.now() - began).toBeLessThan(electionTimeoutMs);
    expect(leader.node.status().role).toBe('follower');
    await cluster.propose(successor() as Member, 'c');
    diskOf(leader).recover();
    await cluster.until('it catches up when its disk responds again', () => leader.journal.lines.join('') === 'abc');
    await cluster.stop();
  });
});
