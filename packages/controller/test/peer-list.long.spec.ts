import type { RaftStatus } from '@batonmq/raft';
import { RemotingClient, RequestCode, type RemotingCommand } from '@batonmq/remoting';
import type { FakeBroker } from './fake-broker';
import { IDS, TestCluster } from './test-cluster';

let cluster: TestCluster;

async function found(ids: string[]): Promise<void> {
  cluster = new TestCluster();
  cluster.listed = ids;
  await cluster.createSet();
}

const statusOf = (id: string): RaftStatus => cluster.rafts.get(id)?.status() as RaftStatus;
const leaderId = (): string => cluster.leader()?.status().selfId ?? '';
const broker = (id: number): FakeBroker => cluster.brokers.get(id) as FakeBroker;

/** Waits until these are the voters, and all have the leader's history and log. */
async function areVoters(ids: string[]): Promise<void> {
  const view = (id: string): string => {
    const { configuration, historyId, commitIndex } = statusOf(id);
    return [[...configuration.voters].sort(), historyId, commitIndex].join(' ');
  };
  const agrees = (id: string): boolean => view(id) === view(leaderId()) && view(id).startsWith(`${ids.join()} `);
  await cluster.until(() => cluster.leader() !== undefined && ids.every(agrees), 30_000);
}

async function restart(...ids: string[]): Promise<void> {
  for (const id of ids) cluster.killController(id);
  await cluster.startControllers(ids);
}

async function tell(code: number, header: Record<string, string>, body?: Buffer): Promise<RemotingCommand> {
  await cluster.until(() => cluster.leader() !== undefined);
  const client = new RemotingClient(cluster.world.machine('tools').boot());
  const response = await cluster.settle(client.invoke(cluster.addressOf(leaderId()), { code, header, body }, 10_000));
  cluster.world.machine('tools').kill();
  return response;
}

const add = (id: string, address = cluster.addressOf(id)) => tell(RequestCode.CONTROLLER_ADD_PEER, { id, address });
const remove = (id: string) => tell(RequestCode.CONTROLLER_REMOVE_PEER, { id });

async function failsOver(): Promise<void> {
  await cluster.until(() => cluster.leader() !== undefined);
  expect(cluster.set).toMatchObject({ masterBrokerId: 1, syncStateSet: [1, 2] });
  cluster.world.machine('b1').kill();
  await cluster.until(() => cluster.set?.masterBrokerId === 2);
}

describe('from one controller to three', () => {
  beforeEach(() => found(['n0']));

  test.each([
    ['the old one first', [['n0'], ['n1', 'n2']]],
    ['all at once', [IDS]],
    ['a new one first', [['n1'], ['n0'], ['n2']]],
    ['the new ones 3 s earlier', [['n1', 'n2'], ['n0']]],
  ])('by editing the list, %s', async (_, order) => {
    const { historyId } = statusOf('n0');
    cluster.killController('n0');
    cluster.listed = IDS;
    for (const ids of order) {
      await cluster.startControllers(ids);
      await cluster.pass(3000);
      if (ids.includes('n0')) expect(cluster.leader()).toBeDefined();
    }
    await areVoters(IDS);
    expect(statusOf('n2').historyId).toBe(historyId);
    cluster.killController('n0');
    await failsOver();
  });

  test("by the chart's steps, and back", async () => {
    // A new pod starts beside the old ones, which are then restarted with the new list, the highest first.
    for (const ids of [['n0', 'n1'], IDS]) {
      const id = ids.at(-1) as string;
      cluster.listed = ids;
      await cluster.startControllers([id]);
      await cluster.pass(3000);
      expect((await add(id)).code).toBe(0);
      await areVoters(ids);
      for (const old of ids.slice(0, -1).reverse()) {
        await restart(old);
        await areVoters(ids);
      }
    }
    for (const ids of [['n0', 'n1'], ['n0']]) {
      const id = `n${ids.length}`;
      expect((await remove(id)).code).toBe(0);
      cluster.killController(id);
      cluster.listed = ids;
      for (const old of [...ids].reverse()) {
        await restart(old);
        await areVoters(ids);
      }
    }
    await failsOver();
  });

  test('the founder rejoins with an empty store', async () => {
    cluster.listed = IDS;
    await restart(...IDS);
    await areVoters(IDS);
    cluster.loseStore('n0');
    await cluster.startControllers(['n0']);
    await cluster.pass(10_000);
    await areVoters(IDS);
    cluster.killController('n1');
    await failsOver();
  });

  test('a list that predates addControllerPeer stops no start, although it names no majority', async () => {
    await cluster.startControllers(['n1']);
    expect((await add('n1')).code).toBe(0);
    await areVoters(['n0', 'n1']);
    cluster.killController('n1');
    await restart('n0');
    await cluster.startControllers(['n1']);
    await failsOver();
  });

  describe('the new ones found a group while the old one is away', () => {
    const foundAnother = async (): Promise<void> => {
      cluster.killController('n0');
      cluster.listed = IDS;
      await cluster.startControllers(['n1', 'n2']);
      await cluster.until(() => statusOf('n1').historyId !== undefined && cluster.leader() !== undefined);
    };
    const error = { code: 'OTHER_HISTORY', message: expect.stringMatching(/n1, n2.*two groups.*move \S+ away/s) };

    test('it does not start, and joins them once its store is moved away', async () => {
      await foundAnother();
      const { historyId } = statusOf('n1');
      await expect(cluster.startControllers(['n0'])).rejects.toMatchObject(error);
      cluster.loseStore('n0');
      await cluster.startControllers(['n0']);
      await areVoters(IDS);
      expect(statusOf('n0').historyId).toBe(historyId);
    });

    test('its state is kept if their stores are moved away instead', async () => {
      await foundAnother();
      await expect(cluster.startControllers(['n0'])).rejects.toMatchObject(error);
      for (const id of ['n1', 'n2']) cluster.loseStore(id);
      await restart('n0');
      await cluster.startControllers(['n1', 'n2']);
      await areVoters(IDS);
      await failsOver();
    });

    test('if it meets them only after its start, it stops leading, and they continue', async () => {
      await foundAnother();
      const before = statusOf(leaderId());
      cluster.world.partition(['n0'], ['n1', 'n2']);
      await cluster.startControllers(['n0']);
      await cluster.until(() => statusOf('n0').ready);
      cluster.world.heal();
      await cluster.until(() => statusOf('n0').role === 'stopped', 5000);
      await cluster.pass(10_000);
      expect(cluster.controllers.get('n0')?.status()).toMatchObject({ role: 'stopped', problem: error.message });
      expect(statusOf(leaderId())).toMatchObject({ term: before.term, historyId: before.historyId });
    });
  });
});

describe('three controllers', () => {
  beforeEach(() => found(IDS));

  test('a store of an earlier group with the same voters is not merged, and does not disturb the others', async () => {
    const restore = cluster.copyStore('n0');
    for (const id of IDS) cluster.loseStore(id);
    await cluster.startControllers();
    await areVoters(IDS);
    restore();
    const { entries } = cluster.diskOf('n0').read();
    const before = [...entries];
    await cluster.startControllers(['n0']);
    await cluster.pass(10_000);
    expect(cluster.diskOf('n0').read().entries).toEqual(before);
    expect(cluster.controllers.get('n0')?.status().problem).toMatch(/two groups/);
    expect(['n1', 'n2']).toContain(leaderId());
  });

  test('a list without a majority of the voters stops the start, until the former list is back', async () => {
    for (const id of IDS) cluster.killController(id);
    cluster.listed = ['n0'];
    for (let tries = 0; tries < 2; tries++) {
      await expect(restart('n0')).rejects.toMatchObject({
        code: 'PEERS_CHANGED',
        message: expect.stringMatching(/no longer names n1, n2.*removeControllerPeer/s),
      });
    }
    cluster.listed = IDS;
    await restart(...IDS);
    await failsOver();
  });

  test('a list without one voter works, and that voter still counts', async () => {
    cluster.killController('n2');
    cluster.listed = ['n0', 'n1'];
    await restart('n0', 'n1');
    await failsOver();
    expect(statusOf(leaderId()).configuration.voters).toEqual(IDS);
  });

  test('all get new addresses by an edit, also after a change of members', async () => {
    cluster.loseStore('n1');
    await cluster.startControllers(['n1']);
    await cluster.pass(10_000);
    for (const id of IDS) {
      cluster.killController(id);
      cluster.moved.set(id, `${id}-moved`);
    }
    await cluster.startControllers();
    await areVoters(IDS);
    const { peers } = (await tell(RequestCode.CONTROLLER_GET_METADATA_INFO, {})).extFields;
    for (const id of IDS) expect(peers).toContain(`${id}:${cluster.addressOf(id)};`);
    expect(cluster.set).toMatchObject({ masterBrokerId: 1, syncStateSet: [1, 2] });
  });

  test('one moves by an edit and a rolling restart, and not by addControllerPeer', async () => {
    cluster.killController('n2');
    cluster.moved.set('n2', 'n2-moved');
    await cluster.startControllers(['n2']);
    expect((await add('n2')).remark).toMatch(/has n2 at .*edit the list/s);
    for (const id of ['n1', 'n0']) {
      await restart(id);
      await cluster.until(() => cluster.leader() !== undefined);
    }
    await areVoters(IDS);
  });
});

test.each([[['n0']], [IDS]])(
  '%j: started empty after an old copy was restored, they keep the newer master',
  async (ids) => {
    await found(ids);
    const backup = (await tell(RequestCode.CONTROLLER_SAVE_STATE, {})).body;
    const restores = ids.map((id) => cluster.copyStore(id));
    await failsOver();
    const epoch = cluster.set.masterEpoch;
    Object.assign(broker(2), { serves: true, epoch });
    for (const restore of restores) restore();
    await cluster.startControllers();
    await cluster.until(() => cluster.leader() !== undefined);
    expect(cluster.set.masterEpoch).toBeLessThan(epoch);

    for (const id of ids) cluster.loseStore(id);
    await cluster.startControllers();
    await cluster.until(() => cluster.leader() !== undefined);
    await cluster.pass(1000);
    expect((await cluster.settle(broker(3).register())).code).toBe(0);
    expect((await tell(RequestCode.CONTROLLER_RESTORE_STATE, {}, backup)).code).toBe(0);
    expect(cluster.set.masterBrokerId).toBe(2);
    expect(cluster.set.masterEpoch).toBeGreaterThan(epoch);
  },
);
