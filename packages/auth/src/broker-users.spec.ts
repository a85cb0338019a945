import { host, request } from '../test/requests';
import { readPolicies } from './acl-json';
import { brokerUsers } from './broker-users';
import { ClusterUsers } from './cluster-users';
import { Directory } from './directory';
import { userRequests } from './user-requests';

/** The users of one cluster. A master's position in the list identifies its group. */
function usersOf(
  node: ConstructorParameters<typeof ClusterUsers>[0],
  invoke: Parameters<typeof brokerUsers>[0],
  masters: () => string[],
  withPolicies = true,
): ClusterUsers {
  const groups = () =>
    masters().map((masterAddress, at) => ({ clusterName: 'A', brokerName: `g${at}`, masterAddress }));
  return new ClusterUsers(node, brokerUsers(invoke, groups, withPolicies));
}

describe('the users of a name server or proxy', () => {
  let nowMs = 0;
  let asked = 0;
  const broker = new Directory();
  const responses = userRequests(broker, () => true);
  const waits: (() => void)[] = [];
  const timers = {
    after: (_: number, task: () => void) => {
      waits.push(task);
      return () => {};
    },
  };
  const masters = ['a:1', 'dead:1'];
  const users = usersOf(
    { ...host, clock: { monotonicMs: () => nowMs, wallMs: () => 0 }, timers: timers as never },
    async (address, { code }) => {
      asked += 1;
      if (address === 'dead:1') throw new Error('connection refused');
      const response = responses[code]?.(request(code));
      return { ...request(code), code: response?.code ?? 1, body: response?.body as Buffer | undefined };
    },
    () => masters,
  );

  it('caches the users of brokers and rate-limits refreshes', async () => {
    broker.createUser('rocket', { password: 'one' });
    const policies = [{ entries: [{ resource: 'Topic:a', actions: ['Pub'], decision: 'Allow' }] }];
    broker.addPolicies('rocket', readPolicies({ policies }));
    const first = users.refresh();
    expect(users.refresh()).toBe(first);
    await first;
    expect(asked).toBe(4);
    expect(users.account('rocket')?.user).toEqual(broker.account('rocket')?.user);
    expect(users.account('rocket')?.acl.verdict('Topic', 'a', 1, () => undefined)).toBe('allowed');
    const later = users.refresh();
    broker.updateUser('rocket', { password: 'two' });
    expect(users.refresh()).toBe(later);
    expect(asked).toBe(4);
    nowMs += 1000;
    waits[0]?.();
    await later;
    expect(asked).toBe(8);
    expect(users.account('rocket')?.user.password).toBe('two');
  });

  it('keeps cached users when no broker is registered', async () => {
    masters.length = 0;
    nowMs += 1000;
    await users.refresh();
    expect(users.account('rocket')).toBeDefined();
  });
});

it('pauses longer after a table that was slow to load', async () => {
  let nowMs = 0;
  const load = () => {
    nowMs += 100;
    return [];
  };
  const after = jest.fn();
  const groups = [{ clusterName: 'A', brokerName: 'a', masterAddress: 'a:1' }];
  const users = new ClusterUsers(
    { ...host, clock: { monotonicMs: () => nowMs, wallMs: () => 0 }, timers: { after } as never },
    { ...brokerUsers(jest.fn(), () => groups), fetch: async () => load },
  );
  await users.refresh();
  void users.refresh();
  expect(after).toHaveBeenCalledWith(1900, expect.any(Function));
});

describe('after a failover', () => {
  async function failOver() {
    const state = { nowMs: 0, master: 'old:1', users: '[{"username":"rocket","password":"one"}]', isDown: false };
    const users = usersOf(
      { ...host, timers: {} as never, clock: { monotonicMs: () => state.nowMs, wallMs: () => 0 } },
      async () => {
        if (state.isDown) throw new Error('connection refused');
        return { ...request(0), body: Buffer.from(state.users) };
      },
      () => [state.master],
      false,
    );
    const isKnownAfter = async (change: Partial<typeof state>): Promise<boolean> => {
      Object.assign(state, change);
      await users.refresh();
      return users.account('rocket') !== undefined;
    };
    expect(await isKnownAfter({})).toBe(true);
    expect(await isKnownAfter({ nowMs: 1000, master: 'new:1', isDown: true })).toBe(true);
    return isKnownAfter;
  }

  it('keeps the users until those of the new master are loaded', async () => {
    const isKnownAfter = await failOver();
    expect(await isKnownAfter({ nowMs: 2000, users: '[]', isDown: false })).toBe(false);
  });

  it('lets them expire if no new master responds', async () => {
    const isKnownAfter = await failOver();
    expect(await isKnownAfter({ nowMs: 11_000, master: 'third:1' })).toBe(true);
    expect(await isKnownAfter({ nowMs: 14_000 })).toBe(false);
  });
});

describe('with two groups', () => {
  const ROCKET = '[{"username":"rocket","password":"one"}]';

  /** A group without a user list is down. */
  async function start() {
    const state = { nowMs: 0, lists: {} as Record<string, string> };
    const users = usersOf(
      { ...host, timers: {} as never, clock: { monotonicMs: () => state.nowMs, wallMs: () => 0 } },
      async (group) => {
        const list = state.lists[group];
        if (list === undefined) throw new Error('connection refused');
        return { ...request(0), body: Buffer.from(list) };
      },
      () => ['a', 'b'],
      false,
    );
    const passwordAt = async (nowMs: number, lists: Record<string, string>) => {
      Object.assign(state, { nowMs, lists });
      await users.refresh();
      return users.account('rocket')?.user.password;
    };
    expect(await passwordAt(0, { a: ROCKET, b: ROCKET })).toBe('one');
    return passwordAt;
  }

  it('prefers the group that responds', async () => {
    const passwordAt = await start();
    expect(await passwordAt(1000, { b: ROCKET.replace('one', 'two') })).toBe('two');
  });

  it('lets the users of an unreachable group expire, until it is back', async () => {
    const passwordAt = await start();
    expect(await passwordAt(10_000, { b: '[]' })).toBe('one');
    expect(await passwordAt(18_000, { b: '[]' })).toBeUndefined();
    expect(await passwordAt(19_000, { a: ROCKET, b: '[]' })).toBe('one');
  });

  it('keeps the users while no group responds', async () => {
    const passwordAt = await start();
    expect(await passwordAt(60_000, {})).toBe('one');
  });
});
