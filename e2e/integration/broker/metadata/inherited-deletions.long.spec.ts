import type { Broker } from '@batonmq/broker';
import type { Files } from '@batonmq/host';
import type { SimulatedNode } from '@batonmq/testing';
import { Group, coreOf } from '../../support/metadata-group';

type Node = SimulatedNode<Broker>;
type Leftover = (files: Files) => void;

const TOPICS = '/store/config/topics.json';
const QUEUES = '/store/consumequeue/Returns';

/** What a master's `deleteTopic` removes. A slave of RocketMQ 4 keeps the queues. */
const withoutQueues: Leftover = (files) => files.removeTree(QUEUES);
const withoutTopic =
  (changedAtMs: number): Leftover =>
  (files) => {
    const table = JSON.parse(String(files.readAll(TOPICS))) as Record<string, Record<string, unknown>>;
    delete table['topicConfigTable']?.['Returns'];
    files.replace(TOPICS, JSON.stringify({ ...table, dataVersion: { counter: 9, timestamp: changedAtMs } }));
  };

/** Without controller mode, RocketMQ has neither epochs nor a confirm offset. */
const classic: Leftover = (files) => {
  for (const name of files.list('/store')) if (name.startsWith('epochFileCheckpoint')) files.remove(`/store/${name}`);
  files.replace('/store/checkpoint', Buffer.from(files.readAll('/store/checkpoint') as Buffer).fill(0, 24));
};
const killed: Leftover = (files) => files.replace('/store/abort', '4711');

/** A stopped pair whose topic `Returns` has had one message, with stores as RocketMQ would have left them. */
async function inheritedPair({ hasLaterMessage = true } = {}) {
  const group = await Group.start({}, 3);
  const { cluster, master } = group;
  const [slave, spare] = cluster.brokers.filter((node) => node !== master) as [Node, Node];
  await group.createTopic('Returns');
  const beforeMs = coreOf(master).host.clock.wallMs() - 1000;
  await group.send('Orders', 'first');
  await group.send('Returns', 'old');
  await cluster.world.run(2000);
  if (hasLaterMessage) await group.send('Orders', 'last');
  await cluster.world.run(2000);
  const afterMs = coreOf(master).host.clock.wallMs();

  const disks = new Map<Node, Files>();
  for (const node of [spare, slave, master]) disks.set(node, (await group.stop(node)).files);
  disks.get(spare)?.removeTree('/store');

  const leave = (node: Node, ...leftovers: Leftover[]): void => {
    const files = disks.get(node) as Files;
    files.replace('/store/lock', 'lock');
    files.remove('/store/config/metadata.key');
    files.remove('/store/config/metadata.key.bak');
    for (const leftover of leftovers) leftover(files);
  };
  /** Starts the former master first, and waits until all three are in sync. */
  const upgrade = async (): Promise<void> => {
    master.start();
    await group.until(() => master.service?.role.isMaster === true);
    for (const node of [slave, spare]) node.start();
    await group.until(() => cluster.isComplete());
  };
  const bodies = (): string[][] =>
    [master, slave, spare].map((node) =>
      coreOf(node)
        .store.read('Returns', 0, 0)
        .messages.map(({ body }) => String(body)),
    );
  return { group, master, slave, beforeMs, afterMs, leave, upgrade, bodies };
}

it('a deleted topic stays deleted on the master, its former slave and a new replica', async () => {
  const { group, master, slave, afterMs, leave, upgrade, bodies } = await inheritedPair();
  leave(master, withoutQueues, withoutTopic(afterMs));
  leave(slave, withoutTopic(afterMs));

  await upgrade();

  expect(coreOf(master).topics.get('Returns')).toBeUndefined();
  expect(bodies()).toEqual([[], [], []]);
  await group.createTopic('Returns');
  await group.send('Returns', 'new');
  await group.until(() => bodies().every((found) => found.join() === 'new'));
});

it.each([
  ['stopped', []],
  ['was killed', [killed]],
])('a deleted topic with the last messages of a classic master that %s stays deleted', async (_, leftovers) => {
  const { group, master, afterMs, leave } = await inheritedPair({ hasLaterMessage: false });
  leave(master, classic, withoutQueues, withoutTopic(afterMs), ...leftovers);

  master.start();
  await group.until(() => master.service?.role.isMaster === true);
  await group.cluster.world.run(2000);

  expect(coreOf(master).topics.get('Returns')).toBeUndefined();
  expect(coreOf(master).store.read('Returns', 0, 0).messages).toEqual([]);
});

it('a topic that was created again keeps its settings, but not its old messages', async () => {
  const { group, master, slave, leave, upgrade, bodies } = await inheritedPair();
  leave(master, withoutQueues);
  leave(slave);

  await upgrade();

  expect(bodies()).toEqual([[], [], []]);
  for (const node of group.cluster.brokers) expect(coreOf(node).topics.get('Returns')).toBeDefined();
  for (const node of group.cluster.brokers) {
    expect(coreOf(node).host.files.stat('/store/inherited.json')).toBeUndefined();
  }
});

it('a former slave that is elected first does not bring back a deleted topic from its queues', async () => {
  const { master, slave, afterMs, leave, upgrade, bodies } = await inheritedPair();
  leave(master, withoutTopic(afterMs));
  leave(slave, withoutQueues, withoutTopic(afterMs));

  await upgrade();

  expect(coreOf(master).topics.get('Returns')).toBeUndefined();
  expect(bodies()).toEqual([[], [], []]);
});

describe('nothing is deleted', () => {
  it('if only a slave lacks the queues, or the entry', async () => {
    for (const lacks of ['queues', 'entry']) {
      const { master, slave, afterMs, leave, upgrade, bodies } = await inheritedPair();
      leave(master);
      leave(slave, lacks === 'queues' ? withoutQueues : withoutTopic(afterMs));

      await upgrade();

      expect(bodies()).toEqual([['old'], ['old'], ['old']]);
    }
  });

  it('if the first master has messages of a topic that is newer than its table', async () => {
    const { master, slave, beforeMs, leave, upgrade, bodies } = await inheritedPair();
    leave(master, withoutTopic(beforeMs), (files) => {
      const { batonSnapshot: _, ...table } = JSON.parse(String(files.readAll(TOPICS))) as Record<string, unknown>;
      files.replace(TOPICS, JSON.stringify(table));
    });
    leave(slave);

    await upgrade();

    expect(coreOf(master).topics.get('Returns')).toBeDefined();
    expect(bodies()).toEqual([['old'], ['old'], ['old']]);
  });
});
