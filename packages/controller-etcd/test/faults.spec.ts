import { BatonError } from '@batonmq/host';
import { EtcdError } from '../src';
import type { KeyValue, Transaction } from '../src/etcd-client';
import { IDS, TestGroup, type Member } from './test-group';

const numbered = (count: number, prefix = 'c'): string[] => Array.from({ length: count }, (_, at) => `${prefix}${at}`);
const puts = (transaction: Transaction | undefined, part: string): boolean =>
  transaction?.success.some(({ kind, key }) => kind === 'put' && key.includes(part)) === true;

let group: TestGroup;
beforeEach(() => {
  group = new TestGroup().start(...IDS);
});

describe('the lease', () => {
  it('fences a leader that has not noticed its expiry', async () => {
    const { consensus } = await group.leader();
    group.etcd.revokeAll();
    expect(consensus.status().ready).toBe(true);
    expect(await group.outcome(consensus.propose(Buffer.from('stale')))).toBe('DROPPED');
    await group.until('it steps down', () => !consensus.status().ready);
    await group.commit('a');
    await group.allHave(['a']);
  });

  it('outlasts an etcd member that does not respond', async () => {
    const { consensus } = await group.leader();
    const changed = jest.fn();
    consensus.onRoleChange(changed);
    const untilMs = group.world.now() + 1000;
    group.etcd.fault = () => (group.world.now() < untilMs ? 'request-lost' : 'none');
    await group.commit('a');
    await group.world.run(10_000);
    expect(changed).not.toHaveBeenCalled();
    expect(consensus.status().problem).toBeUndefined();
  });

  it('is revoked on stop, and must expire after a crash', async () => {
    const takeoverMs = async (end: 'stop' | 'kill'): Promise<number> => {
      const { id, consensus } = await group.leader();
      const startMs = group.world.now();
      if (end === 'stop') await group.outcome(consensus.stop());
      group.kill(id);
      await group.leader();
      return group.world.now() - startMs;
    };
    expect(await takeoverMs('stop')).toBeLessThan(300);
    expect(await takeoverMs('kill')).toBeLessThan(3300);
  });

  it('of a previous process is not reported as this one leading', async () => {
    const { id } = await group.leader();
    group.kill(id);
    await group.start(id).world.run(500);
    expect(group.members.get(id)?.consensus.status()).toMatchObject({ role: 'candidate', leaderId: undefined });
  });
});

describe('a command', () => {
  it('that a controller does not know stops it there, even when it is the last one left', async () => {
    const leader = await group.leader();
    const older = [...group.members.values()].find((one) => one !== leader) as Member;
    const { apply } = older.state;
    older.state.apply = (data) => {
      if (String(data) === 'new') throw new BatonError('COMMAND_UNSUPPORTED', 'a command of an unknown kind');
      return apply(data);
    };
    await group.commit('a', 'new', 'b');
    await group.until('it stops', () => older.consensus.status().problem !== undefined);
    for (const id of IDS) if (id !== older.id) group.kill(id);
    await group.world.run(20_000);
    expect(older.state.commands).toEqual(['a']);
    expect(older.consensus.status()).toMatchObject({
      ready: false,
      appliedIndex: 1,
      needsNewerRelease: true,
      problem: expect.stringContaining('unknown kind'),
    });
  });

  it.each(['response-lost', 'late'] as const)('is applied once if its first attempt is %s', async (fault) => {
    let attempts = 0;
    group.etcd.fault = (_, transaction) => (puts(transaction, '/log/') && attempts++ === 0 ? fault : 'none');
    await group.commit('a', 'b');
    await group.world.run(10_000);
    expect(attempts).toBe(3);
    await group.allHave(['a', 'b']);
  });

  it('that exceeds the value limit is rejected', async () => {
    const { consensus } = await group.leader();
    await group.commit('x'.repeat(256 << 10));
    expect(await group.outcome(consensus.propose(Buffer.alloc((256 << 10) + 1)))).toBe('TOO_LARGE');
  });
});

describe('a snapshot', () => {
  it('replaces the log and the previous snapshot', async () => {
    await group.commit(...numbered(45, 'x'.repeat(20_000)));
    expect(group.etcd.named('/log/')).toHaveLength(5);
    expect(group.etcd.named('/chunks/').map((key) => Number(key.split('/').at(-2)))).toEqual([40, 40, 40, 40]);
  });

  it('whose publication timed out is not deleted by the next attempt', async () => {
    const leader = await group.leader();
    let isPublished = false;
    group.etcd.fault = (_, transaction) => {
      if (isPublished) return puts(transaction, '/chunks/') ? 'request-lost' : 'none';
      isPublished = puts(transaction, '/snapshot');
      return isPublished ? 'response-lost' : 'none';
    };
    await group.commit(...numbered(23));
    group.kill(leader.id);
    await group.start(leader.id).allHave(numbered(23));
  });

  it('that keeps failing leaves the chunks of one attempt only', async () => {
    group.etcd.fault = (_, transaction) => (puts(transaction, '/snapshot') ? 'request-lost' : 'none');
    await group.commit(...numbered(31));
    expect(group.etcd.named('/chunks/')).toHaveLength(1);
  });
});

describe('etcd', () => {
  const statuses = () => [...group.members.values()].map(({ consensus }) => consensus.status());

  it('is unreachable: no leader is named until it returns', async () => {
    await group.commit('a');
    group.etcd.fault = () => 'request-lost';
    await group.world.run(6000);
    for (const status of statuses()) expect(status).toMatchObject({ leaderId: undefined, problem: 'no response' });
    group.heal();
    await group.commit('b');
    await group.until('no problems', () => statuses().every(({ problem }) => problem === undefined));
    await group.allHave(['a', 'b']);
  });

  it('rejects writes: reads go on, and the problem is reported until it ends', async () => {
    const { consensus } = await group.leader();
    group.etcd.writeError = new EtcdError('ETCD_REJECTED', 'database space exceeded');
    expect(await group.outcome(consensus.propose(Buffer.from('a')))).toBe('ETCD_REJECTED');
    expect(await group.outcome(consensus.readIndex())).toBe('ok');
    await group.world.run(10_000);
    expect(consensus.status().problem).toMatch(/space exceeded/);
    group.etcd.writeError = undefined;
    await group.until('the problem ends', () => consensus.status().problem === undefined);
  });

  it.each([5, 25])(
    'is restored from a backup of %i commands: nobody leads until the keys are deleted',
    async (count) => {
      await group.commit(...numbered(count));
      const backup = new Map(group.etcd.keys);
      await group.commit('lost');
      const { consensus } = await group.leader();
      group.etcd.keys = backup;
      expect(await group.outcome(consensus.readIndex())).toBe('NOT_LEADER');
      // New processes do not remember the lost command.
      for (const id of IDS) group.kill(id);
      group.start(...IDS);
      expect(await group.world.run(20_000, () => group.leaders.length > 0)).toBe(false);
      for (const { problem } of statuses()) expect(problem).toMatch(/etcdctl del --prefix \/batonmq\/\w+\/;/);
      group.etcd.keys.clear();
      await group.commit('new');
      await group.allHave(['new']);
    },
  );

  it('is restored and written to before a member that remembers reads it: that member stops the leader', async () => {
    await group.commit('a');
    const backup = new Map(group.etcd.keys);
    await group.commit('lost');
    await group.allHave(['a', 'lost']);
    group.isolate('n0');
    for (const id of ['n1', 'n2']) group.kill(id);
    await group.world.run(5000);
    group.etcd.keys = backup;
    group.etcd.keys.delete(group.etcd.named('/leader')[0] as string);
    await group.start('n1').commit('b');
    const { consensus } = await group.leader();
    group.heal();
    await group.until('the rollback is recorded', () => group.etcd.named('/rollback').length > 0);
    expect(await group.outcome(consensus.propose(Buffer.from('c')))).not.toBe('ok');
    await group.until('it steps down', () => !consensus.status().ready);
    expect(await group.world.run(20_000, () => group.leaders.length > 0)).toBe(false);
  });

  it.each([1, 2, 25])('is erased, and has %i new commands when a member returns: it follows them', async (count) => {
    await group.commit('a', 'b');
    await group.allHave(['a', 'b']);
    const leader = await group.leader();
    group.isolate(IDS.find((id) => id !== leader.id) as string);
    group.etcd.keys.clear();
    await group.world.run(5000);
    await group.commit(...numbered(count));
    group.heal();
    await group.allHave(numbered(count));
  });

  const modify = (key: string, change: (text: string) => string): void => {
    const stored = group.etcd.keys.get(key) as KeyValue;
    group.etcd.keys.set(key, { ...stored, value: Buffer.from(change(stored.value.toString())) });
  };
  it.each<[string, string, (key: string) => void]>([
    ['a missing entry', '/log/', (key) => group.etcd.keys.delete(key)],
    ['a modified entry', '/log/', (key) => modify(key, (text) => text.replace('["', '["AAAA'))],
    ['a missing chunk', '/chunks/', (key) => group.etcd.keys.delete(key)],
    ['a modified chunk', '/chunks/', (key) => modify(key, (text) => text.replace('c1', 'c2'))],
    ['a newer format', '/head', (key) => modify(key, (text) => text.replace('"v":1', '"v":2'))],
  ])('has %s: no member leads with an incomplete state', async (_, part, damage) => {
    await group.commit(...numbered(25));
    for (const id of IDS) group.kill(id);
    damage(group.etcd.named(part)[0] as string);
    group.start(...IDS);
    expect(await group.world.run(20_000, () => group.leaders.length > 0)).toBe(false);
    for (const { problem } of statuses()) expect(problem).toMatch(/the state in etcd is unreadable/);
  });
});
