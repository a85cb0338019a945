import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@batonmq/host';
import { LevelStorage, MemoryDisk, MemoryStorage, RSocketTransport, RaftNode } from '../src/index';
import type { Peer, RaftStorage, RaftTransport } from '../src/index';
import { FramedTransport } from '../src/transport/framed';
import { eventually, host } from './cluster';
import { Journal } from './journal';

const localhost = '127.0.0.1';

/** A group of real nodes whose members change. */
class Changing {
  readonly nodes = new Map<string, RaftNode>();
  readonly journals = new Map<string, Journal>();

  constructor(
    private readonly peers: readonly Peer[],
    private readonly storageOf: (id: string) => RaftStorage,
    private readonly transportOf: (port: number) => RaftTransport,
  ) {}

  peer(id: string): Peer {
    return this.peers.find((peer) => peer.id === id) as Peer;
  }

  async start(
    id: string,
    founders: readonly string[],
    snapshotEveryEntries = 0,
    contacts: readonly string[] = [],
  ): Promise<void> {
    const journal = new Journal();
    const join_ = !founders.includes(id);
    const node = new RaftNode({
      host,
      id,
      group: 'test',
      peers: (join_ ? [...founders, id] : founders).map((one) => this.peer(one)),
      contacts: contacts.map((one) => this.peer(one)),
      join: join_,
      storage: this.storageOf(id),
      transport: this.transportOf(Number(this.peer(id).address.split(':')[1])),
      machine: journal,
      electionTimeoutMs: 300,
      heartbeatMs: 50,
      snapshotEveryEntries,
    });
    this.nodes.set(id, node);
    this.journals.set(id, journal);
    await node.start();
  }

  get(id: string): RaftNode {
    return this.nodes.get(id) as RaftNode;
  }

  async leader(among = [...this.nodes.keys()]): Promise<RaftNode> {
    const find = (): RaftNode | undefined => among.map((id) => this.get(id)).find((node) => node.status().ready);
    await eventually('a ready leader', () => find() !== undefined);
    return find() as RaftNode;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node.stop()));
  }
}

describe.each(['memory and frames', 'level and RSocket'])('on %s', (kind) => {
  let group: Changing;
  let directory: string | undefined;

  const make = async (): Promise<Changing> => {
    const ports = await freePorts(6);
    const peers = ports.map((port, i) => ({ id: `n${i + 1}`, address: `${localhost}:${port}` }));
    const disks = new Map<string, MemoryDisk>();
    if (kind === 'memory and frames') {
      const diskOf = (id: string): MemoryDisk => disks.get(id) ?? disks.set(id, new MemoryDisk()).get(id)!;
      const transport = (port: number): RaftTransport =>
        new FramedTransport(host, { listen: { host: localhost, port } });
      return new Changing(peers, (id) => new MemoryStorage(diskOf(id)), transport);
    }
    const folder = mkdtempSync(join(tmpdir(), 'raft-members-'));
    directory = folder;
    const transport = (port: number): RaftTransport =>
      new RSocketTransport(host, { listen: { host: localhost, port } });
    return new Changing(peers, (id) => new LevelStorage(join(folder, id)), transport);
  };

  afterEach(async () => {
    await group.stop();
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
    directory = undefined;
  });

  it('replaces an initial voter with a new node, which catches up by snapshot', async () => {
    group = await make();
    const founders = ['n1', 'n2', 'n3'];
    for (const id of founders) await group.start(id, founders, 10);
    let leader = await group.leader();
    for (let i = 0; i < 25; i++) await leader.propose(Buffer.from(`${i} `));
    await group.start('n4', founders, 10);
    await leader.addVoter(group.peer('n4'));
    expect(leader.status().configuration).toMatchObject({ voters: ['n1', 'n2', 'n3', 'n4'], learners: [] });
    expect(leader.status().followers.map(({ learner }) => learner)).toEqual([false, false, false]);

    const former = leader;
    const goneId = [...group.nodes].find(([, node]) => node === former)?.[0] as string;
    await former.removeMember(goneId); // the leader itself
    leader = await group.leader([...founders, 'n4'].filter((id) => id !== goneId));
    expect(leader).not.toBe(former);
    expect(leader.status().configuration.voters).not.toContain(goneId);
    await leader.propose(Buffer.from('last'));
    await eventually('n4 has all', () => group.journals.get('n4')?.lines.length === 26);
    expect(former.status().role).not.toBe('leader');
  });

  it('rejects the removal of an unknown id, and removes only the learner that a failed addVoter has added', async () => {
    group = await make();
    await group.start('n1', ['n1']);
    const leader = await group.leader();
    await expect(leader.removeMember('n9')).rejects.toMatchObject({ code: 'CONFIG' });
    await leader.addLearner(group.peer('n2'));
    for (const id of ['n2', 'n3']) {
      await expect(leader.addVoter(group.peer(id), 50)).rejects.toMatchObject({ because: 'not-caught-up' });
    }
    expect(leader.status().configuration).toMatchObject({ voters: ['n1'], learners: ['n2'] });
  });

  it('a new node catches up through old configurations that do not name the leader', async () => {
    group = await make();
    await group.start('n1', ['n1']);
    const founder = await group.leader();
    // More than one append holds, so that the founding entry arrives without the later configurations.
    for (let i = 0; i < 3; i++) await founder.propose(Buffer.alloc(600_000, 'x'));
    await group.start('n2', ['n1']);
    await founder.addVoter(group.peer('n2'));
    await founder.removeMember('n1');
    const leader = await group.leader(['n2']);
    await founder.stop();
    await group.start('n3', ['n2']);
    await leader.addLearner(group.peer('n3'));
    await eventually('n3 has all', () => group.journals.get('n3')?.lines.length === 3);
  });

  it('replaces members by joint consensus; a node that was down rejoins the new ones', async () => {
    group = await make();
    const founders = ['n1', 'n2', 'n3'];
    for (const id of founders) await group.start(id, founders);
    let leader = await group.leader();
    const away = founders.find((id) => group.get(id) !== leader) as string;
    await group.get(away).stop();
    for (const id of ['n4', 'n5', 'n6']) await group.start(id, founders);
    for (const id of ['n4', 'n5', 'n6']) await leader.addLearner(group.peer(id));
    await eventually('learners have the log', () =>
      leader.status().followers.every(({ learner, lag }) => !learner || lag === 0),
    );
    const gone = founders.filter((id) => id !== away);
    await leader.changeMembership({ voters: ['n4', 'n5', 'n6'].map((id) => group.peer(id)), removed: gone });
    leader = await group.leader(['n4', 'n5', 'n6']);
    expect([...leader.status().configuration.voters].sort()).toEqual([away, 'n4', 'n5', 'n6'].sort());
    for (const id of gone) await group.get(id).stop();
    await leader.propose(Buffer.from('without the founders'));
    await group.start(away, founders, 0, ['n5']); // of n4 and n6 it learns by asking n5
    await eventually('it has caught up', () => group.journals.get(away)?.lines.length === 1);
    await leader.leaseRead();
  });
});
