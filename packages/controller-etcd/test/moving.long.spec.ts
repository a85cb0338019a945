import { Controller, raftConsensus, type ConsensusFactory } from '@batonmq/controller';
import { MemoryDisk, MemoryStorage } from '@batonmq/raft';
import { IDS, Journal, TestGroup } from './test-group';

/** Whole controllers, which respond to each other's requests. */
class Controllers {
  readonly group = new TestGroup();
  private readonly running = new Map<string, { engine: string; controller: Controller }>();

  /** @param engine `raft`, or the prefix in etcd */
  restart(id: string, engine: string): Controller {
    const { group } = this;
    this.kill(id);
    const host = group.world.machine(id).boot();
    const { controllerDLegerPeers, controllerDLegerSelfId } = group.keysOf(id);
    const keys = { controllerDLegerPeers, controllerDLegerSelfId };
    const disk = new MemoryDisk();
    const raft = raftConsensus(host, keys, {
      storage: () => new MemoryStorage(disk, { timers: host.timers }),
      isBlank: () => disk.isBlank,
    });
    const etcd: ConsensusFactory = (state) => {
      const consensus = group.create(id, state, host, engine);
      // Any command gives the log a length.
      consensus.onRoleChange(({ ready }) => void (ready && consensus.propose(Buffer.from('{}')).catch(() => {})));
      return consensus;
    };
    const controller = new Controller(host, keys, engine === 'raft' ? raft : etcd);
    this.running.set(id, { engine, controller });
    void controller.start();
    return controller;
  }

  kill(id: string): void {
    if (this.running.delete(id)) this.group.kill(id);
  }

  leaderOn(engine: string): string | undefined {
    return [...this.running].find(([, one]) => one.engine === engine && one.controller.status().ready)?.[0];
  }

  /** Whether a controller on `engine` leads within 20 s. */
  elects(engine: string): Promise<boolean> {
    return this.group.world.run(20_000, () => this.leaderOn(engine) !== undefined);
  }
}

test.each([
  ['raft', '/etcd'],
  ['/etcd', 'raft'],
  ['/etcd', '/other'],
])('restarting one by one from %s to %s never yields two leaders', async (from, to) => {
  const controllers = new Controllers();
  for (const id of IDS) controllers.restart(id, from);
  expect(await controllers.elects(from)).toBe(true);
  for (const id of IDS) {
    expect(await controllers.elects(to)).toBe(false);
    controllers.restart(id, to);
  }
  expect(await controllers.elects(to)).toBe(true);
});

test('a controller with another prefix says so, and does not lead even while nobody else does', async () => {
  const controllers = new Controllers();
  for (const id of ['n0', 'n1']) controllers.restart(id, '/etcd');
  expect(await controllers.elects('/etcd')).toBe(true);
  const mistaken = controllers.restart('n2', '/typo');
  expect(await controllers.elects('/typo')).toBe(false);
  controllers.kill(controllers.leaderOn('/etcd') as string);
  expect(await controllers.elects('/typo')).toBe(false);
  expect(controllers.leaderOn('/etcd')).toBeDefined();
  expect(mistaken.status().problem).toMatch(/need the same etcd cluster, controllerEtcdPrefix/);
});

test('the last controller on etcd does not lead again after a crash during which Raft started', async () => {
  const controllers = new Controllers();
  controllers.restart('n0', '/etcd');
  expect(await controllers.elects('/etcd')).toBe(true);
  controllers.kill('n0');
  for (const id of ['n1', 'n2']) controllers.restart(id, 'raft');
  await controllers.group.world.run(1000);
  // Its leader key has not expired yet.
  controllers.restart('n0', '/etcd');
  expect(await controllers.elects('/etcd')).toBe(false);
});

test('a controller with a Raft store does not start on etcd', async () => {
  const group = new TestGroup();
  const host = group.world.machine('n0').boot();
  host.files.makeDirs('/store/raft-n0');
  host.files.replace('/store/raft-n0/CURRENT', '');
  expect(await group.outcome(group.create('n0', new Journal(), host).start())).toBe('RAFT_IN_USE');
});
