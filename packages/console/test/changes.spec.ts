import { BatonError } from '@batonmq/host';
import { actions, queries } from '../src/api';
import { failureOf } from '../src/errors';
import type { Workspace } from '../src/workspace/workspace';

const TOPIC = { readQueueNums: 4, writeQueueNums: 4, perm: 6 };
const GROUP = { consumeEnable: true, consumeBroadcastEnable: true, consumeMessageOrderly: false, retryMaxTimes: 16 };
const RESET = { group: 'billing', topic: 'orders', to: 'end' };
const LETTER = { messageId: 'A1', deadSinceMs: 5 };

async function handlesLetter(_: unknown, options: unknown): Promise<number> {
  (options as { onProgress(count: number, letters: object[]): void }).onProgress(1, [LETTER]);
  return 1;
}

/** Replica groups `a` and `b`, of which `a` has the topic `orders` and the group `billing`. */
function cluster(registered = ['a', 'b'], brokerIdOfB = 0) {
  const brokers = registered.map((name) => ({
    cluster: 'main',
    brokerName: name,
    address: name,
    brokerId: name === 'b' ? brokerIdOfB : 0,
  }));
  const change = jest.fn(async (..._: unknown[]) => 1);
  const resizeOrder = jest.fn(async (..._: unknown[]) => {});
  const resize = { prepare: jest.fn(async (_: unknown) => {}) };
  const queueResize = jest.fn((_: unknown) => resize);
  const admin = {
    nameServers: { addresses: ['names:1'], resizeOrder },
    topicExpansion: () => ({
      remaining: [],
      warnings: [],
      apply: (_: unknown, topics: object[], save: (topics: object[]) => unknown) => save(topics),
    }),
    queueResize,
    brokers: { find: async () => brokers },
    views: { sources: async () => ({ brokers, unreachable: [] }) },
    topics: {
      clustersOf: async () => ['main'],
      masters: async () => brokers.slice(0, 1),
      config: async () => TOPIC,
      configsOf: async () => [{ address: 'a', config: TOPIC }],
      save: change,
      delete: change,
    },
    groups: {
      exists: async () => true,
      findConfig: async (address: string, groupName: string) => (address === 'a' ? { groupName, ...GROUP } : undefined),
      save: change,
      delete: change,
      deleteTopics: change,
    },
    offsets: { previewReset: async () => [], planReset: async () => ({ apply: change }) },
    access: { updateUser: change, deleteUser: change, oncePerTable: async (_: unknown, apply: unknown) => apply },
    deadLetters: { redrive: change, count: async () => 0 },
    previews: { deadLetters: { read: () => [] } },
  };
  const groups = ['a', 'b'].map((brokerName) => ({ cluster: 'main', brokerName }));
  const workspace = {
    admin,
    user: 'root',
    seesCluster: true,
    topology: { get: async () => ({ groups }) },
  } as unknown as Workspace;
  const endpoints = { ...queries, ...actions };
  const run = (name: keyof typeof endpoints, input: object) => endpoints[name].run(workspace, input);
  return { change, resizeOrder, resize, queueResize, run };
}

it.each([
  ['updateTopic', { name: 'orders', ...TOPIC }],
  ['deleteTopic', { name: 'orders' }],
  ['updateGroup', { name: 'billing', ...GROUP }],
  ['deleteGroup', { name: 'billing' }],
  ['resetPreview', RESET],
  ['resetOffsets', RESET],
] as const)('rejects %s while all brokers of a replica group are down', async (name, input) => {
  await cluster().run(name, input);
  const { run, change } = cluster(['a']);
  await expect(run(name, input)).rejects.toThrow(/^b has no master/);
  expect(change).not.toHaveBeenCalled();
});

it.each([
  ['createTopic', { name: 'orders', messageType: 'UNSPECIFIED', ...TOPIC }, { writeQueueNums: 8 }],
  ['createTopic', { name: 'orders', messageType: 'UNSPECIFIED', ...TOPIC }, { messageType: 'FIFO' }],
  ['createGroup', { name: 'billing', ...GROUP }, { retryMaxTimes: 3 }],
] as const)('%s completes an earlier attempt, but never with other settings', async (name, input, other) => {
  const { run, change } = cluster();
  await expect(run(name, { cluster: 'main', ...input, ...other })).rejects.toMatchObject({ code: 'CONFLICT' });
  await run(name, { cluster: 'main', ...input });
  expect(change.mock.calls.map(([address]) => address)).toEqual(['b']);
});

it.each([
  ['updateUser', { password: 'new', userType: 'Super', userStatus: 'enable' }],
  ['deleteUser', {}],
] as const)('rejects %s for the account that signs it', async (name, input) => {
  const { run, change } = cluster();
  await expect(run(name, { username: 'root', ...input })).rejects.toThrow('would lose access');
  await run(name, { username: 'ann', ...input });
  expect(change).toHaveBeenCalledTimes(2);
});

it('keeps the group that records redrives', () =>
  expect(cluster().run('deleteGroup', { name: 'TOOLS_CONSUMER' })).rejects.toThrow('redriven'));

it('runs one redrive of a group at a time, over all users', async () => {
  const ann = cluster();
  const bob = cluster();
  const input = { group: 'billing', letters: [LETTER] };
  ann.change.mockRejectedValue(new Error('timeout'));
  expect(await Promise.allSettled([ann.run('redrive', input), bob.run('redrive', input)])).toMatchObject([
    { reason: { message: 'timeout' } },
    { reason: { code: 'CONFLICT' } },
  ]);
  bob.change.mockImplementation(handlesLetter);
  expect(await bob.run('redrive', input)).toEqual({ redriven: 1 });
});

it('redrives only the letters that the user has seen, and names those that are gone', async () => {
  const { run, change } = cluster();
  change.mockImplementation(handlesLetter);
  const letters = [LETTER, { messageId: 'B2', deadSinceMs: 6 }];
  await expect(run('redrive', { group: 'billing', letters })).rejects.toThrow(/handled 1, .* id B2$/);
  expect(change).toHaveBeenCalledWith('billing', expect.objectContaining({ letters, max: 2 }));
  await expect(run('redrive', { group: 'billing', max: 1 })).rejects.toMatchObject({ code: 'BAD_REQUEST' });
});

it('lists dead letters without the replica groups that have only slaves', async () =>
  expect(await cluster(['a', 'b'], 1).run('deadLetters', { group: 'billing' })).toMatchObject({ unreachable: ['b'] }));

it.each(['%RETRY%billing+orders', 'broker.example'])('accepts the name %s, which brokers create', (name) =>
  expect(cluster().run('updateTopic', { name, ...TOPIC })).resolves.toBeUndefined(),
);

it('edits a topic without granting access to it', async () => {
  const { run, change } = cluster();
  await run('updateTopic', { name: 'orders', ...TOPIC, perm: 0 });
  expect(change).toHaveBeenCalledWith('a', { ...TOPIC, perm: 0 }, { allowsUnread: false });
});

it('passes a new number of queues on to the order list', async () => {
  const { run, resizeOrder } = cluster();
  const grown = { ...TOPIC, readQueueNums: 8, writeQueueNums: 8 };
  await run('updateTopic', { name: 'orders', ...grown });
  expect(resizeOrder).toHaveBeenCalledWith('orders', new Map([['a', grown]]));
});

it.each([
  ['updateTopic', { name: 'orders', ...TOPIC }],
  ['createTopic', { name: 'orders', cluster: 'main', messageType: 'UNSPECIFIED', ...TOPIC }],
] as const)('%s changes nothing if that would hide messages, unless it is allowed', async (name, input) => {
  const { run, change, resize, queueResize } = cluster();
  resize.prepare.mockRejectedValueOnce(new BatonError('HIDES_MESSAGES', '3 unread messages'));
  expect(await run(name, input).catch(failureOf)).toMatchObject({
    status: 409,
    message: expect.stringMatching(/^3 unread messages/),
  });
  expect(resize.prepare).toHaveBeenCalledWith([expect.objectContaining({ after: expect.objectContaining(TOPIC) })]);
  expect(change).not.toHaveBeenCalled();

  await run(name, { ...input, allowsUnread: true });
  expect(queueResize.mock.calls).toMatchObject([[{ allowsUnread: false }], [{ allowsUnread: true }]]);
});
