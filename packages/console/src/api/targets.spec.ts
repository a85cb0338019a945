import type { Workspace } from '../workspace/workspace';
import { allMasters, applyToEach } from './targets';

const master = { cluster: 'main', brokerName: 'a', brokerId: 0, address: 'a:1' };
const mastersWith = (brokers: object[], groups: object[]) => {
  const workspace = {
    admin: { brokers: { find: async () => [master, ...brokers] } },
    topology: { get: async () => ({ groups }) },
    seesCluster: true,
  };
  return allMasters(workspace as unknown as Workspace, 'main');
};

describe('allMasters', () => {
  const dead = { cluster: 'main', brokerName: 'b', masterEpoch: 3 };
  it('rejects a change that a group without a master would miss', async () => {
    await expect(mastersWith([{ brokerName: 'b', brokerId: 2 }], [])).rejects.toThrow(/^b has no master/);
    await expect(mastersWith([], [dead])).rejects.toThrow(/^b has no master/);
  });
  it('ignores other clusters', () =>
    expect(mastersWith([], [{ ...dead, cluster: 'other' }])).resolves.toEqual([master]));
});

it('applyToEach says which brokers have a change that failed halfway', async () => {
  const change = jest.fn().mockResolvedValueOnce(undefined).mockRejectedValue(new Error('timeout'));
  await expect(applyToEach([master, { address: 'b:1' }], change)).rejects.toThrow('changed only a:1: timeout');
});

it.each([
  ['failed', true],
  ['unknowable', false],
])('while the inventory of the controllers is %s, a change is refused: %s', async (kind, isRefused) => {
  const workspace = {
    admin: { brokers: { find: async () => [master] }, coverageOf: async () => ({ inventory: { kind, problem: 'x' } }) },
    topology: { get: async () => ({ groups: [], controllerProblem: 'x' }) },
    seesCluster: true,
  };
  const [{ status }] = await Promise.allSettled([allMasters(workspace as unknown as Workspace)]);
  expect(status === 'rejected').toBe(isRefused);
});
