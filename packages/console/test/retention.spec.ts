import { actions, queries } from '../src/api';
import type { Workspace } from '../src/workspace/workspace';

/** The replica groups `a` and `b` have the topic `audit`, and only `b` has old messages. */
function cluster({ seesCluster = true, brokerIdOfB = 0 } = {}) {
  const brokers = Object.entries({ a: 0, b: brokerIdOfB }).map(([name, brokerId]) => ({
    cluster: 'main',
    brokerName: name,
    address: name,
    brokerId,
  }));
  const retention = {
    set: jest.fn(async (..._: unknown[]) => {}),
    preview: async ({ brokerName }: { brokerName: string }, topic: string, hours?: number) =>
      brokerName === 'b' ? { brokerName, topic, hours, messages: 5 } : undefined,
    at: jest.fn(async () => undefined),
  };
  const admin = {
    retention,
    brokers: { find: async () => brokers },
    topics: { clustersOf: async () => ['main'], masters: async () => brokers },
  };
  const groups = brokers.map((one) => ({ ...one, replicas: [one] }));
  const workspace = { admin, seesCluster, topology: { get: async () => ({ groups }) } } as unknown as Workspace;
  const endpoints = { ...queries, ...actions };
  return { retention, run: (name: keyof typeof endpoints, input: object) => endpoints[name].run(workspace, input) };
}

it.each([24, undefined])('previews a retention of %s for a team, and sets it in every replica group', async (hours) => {
  const { run, retention } = cluster({ seesCluster: false });
  expect(await run('retentionPreview', { name: 'audit', hours })).toEqual({
    deletions: [{ brokerName: 'b', topic: 'audit', hours, messages: 5 }],
  });
  expect(retention.set).not.toHaveBeenCalled();

  await run('setRetention', { name: 'audit', hours });
  expect(retention.set.mock.calls).toEqual(['a', 'b'].map((address) => [address, 'audit', hours]));
});

it.each([0, -1, 1.5, null, '24'])('rejects %j as a retention', async (hours) => {
  await expect(cluster().run('setRetention', { name: 'audit', hours })).rejects.toMatchObject({ code: 'BAD_REQUEST' });
});

it('changes no retention while a replica group has no master', async () => {
  const { run, retention } = cluster({ brokerIdOfB: 2 });
  await expect(run('setRetention', { name: 'audit', hours: 1 })).rejects.toThrow('b has no master');
  expect(retention.set).not.toHaveBeenCalled();
});

it('asks only brokers of the cluster what fills their disks, and only for an operator', async () => {
  const { run, retention } = cluster();
  await expect(run('brokerRetention', { address: 'elsewhere' })).rejects.toMatchObject({ code: 'NOT_FOUND' });
  expect(retention.at).not.toHaveBeenCalled();
  const team = cluster({ seesCluster: false });
  await expect(team.run('brokerRetention', { address: 'a' })).rejects.toMatchObject({ code: 'DENIED' });
});
