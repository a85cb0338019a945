import { Admin } from '@batonmq/admin';
import { ClusterChoice, NO_CLUSTER } from './cluster-choice';

async function choiceAmong(choice: ClusterChoice, ...registered: string[]) {
  const clusters = new Map(registered.map((name) => [name, new Set<string>()]));
  jest.spyOn(Admin.prototype, 'registeredClusters').mockResolvedValue(clusters);
  return (await choice.accessAs(undefined)).cluster;
}

afterEach(() => jest.restoreAllMocks());

it('waits for the only cluster, and keeps to it', async () => {
  const choice = new ClusterChoice({ nameServers: 'names:1' });
  expect(await choiceAmong(choice)).toBe(NO_CLUSTER);
  expect(await choiceAmong(choice, 'Shop')).toBe('Shop');
  expect(await choiceAmong(choice, 'Pay')).toBe('Shop');
});

it('keeps asking for a cluster when only one of several is left running', async () => {
  const choice = new ClusterChoice({ nameServers: 'names:1' });
  await expect(choiceAmong(choice, 'Shop', 'Pay')).rejects.toThrow('Pay, Shop');
  await expect(choiceAmong(choice, 'Pay')).rejects.toMatchObject({ code: 'CLUSTER_REQUIRED' });
});
