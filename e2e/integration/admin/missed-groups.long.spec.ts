import { Admin } from '@batonmq/admin';
import { A, B, RelayedCluster } from '../support/relayed-cluster';
import { settle } from '../support/traffic';

async function start() {
  const relayed = await RelayedCluster.start({ hasAccessControl: true });
  const { cluster } = relayed;
  const credentials = { accessKey: 'cluster', secretKey: 'cluster-secret' };
  const admin = new Admin({ host: cluster.client('observer'), nameServers: cluster.namesrvAddress, credentials });
  const run = <T>(work: Promise<T>) => settle(cluster, work);
  return { cluster, admin, run, a: relayed.master(A).address, b: relayed.master(B).address };
}

it('finds a stopped group through the controllers, and says if they cannot be asked', async () => {
  const { cluster, admin, run } = await start();
  const coverage = () => run(admin.coverageOf('DefaultCluster'));
  expect(await coverage()).toEqual({ missed: [], inventory: { kind: 'complete' } });
  cluster.kill('broker-b-1');
  await cluster.world.run(1000);
  expect(await coverage()).toEqual({ missed: [B], inventory: { kind: 'complete' } });
  cluster.kill('controller-1');
  const inventory = { kind: 'failed', problem: expect.stringContaining('no controller') };
  expect(await coverage()).toEqual({ missed: [], inventory });
});

it('lets doctor report users, passwords and policies that differ, without a secret', async () => {
  const { admin, run, a, b } = await start();
  const findings = async () => {
    const report = await run(admin.doctor({ gracePeriodMs: 0 }));
    expect(JSON.stringify(report)).not.toContain('-secret');
    return report.findings.filter(({ kind }) => kind.endsWith('-differ')).map(({ what }) => what);
  };
  for (const [address, topics] of Object.entries({ [a]: 'xy', [b]: 'yx' })) {
    for (const username of ['shop', 'leaver']) {
      await run(admin.access.createUser(address, { username, password: 'old-secret' }));
    }
    const entries = [...topics].map((name) => ({ resource: `Topic:${name}`, actions: ['Pub'], decision: 'Allow' }));
    await run(admin.access.createAcl(address, { subject: 'User:shop', policies: [{ entries }] }));
  }
  expect(await findings()).toEqual([]);
  await run(admin.access.deleteUser(b, 'leaver'));
  await run(admin.access.updateUser(b, { username: 'shop', password: 'new-secret' }));
  await run(admin.access.deleteAcl(b, 'User:shop', 'Topic:x'));
  const expected = ['of the users leaver', 'passwords for shop', 'policies for shop'];
  expect(await findings()).toEqual(expected.map((text) => expect.stringContaining(text)));
});
