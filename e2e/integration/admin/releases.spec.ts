import { Admin } from '@batonmq/admin';
import { FORMAT_VERSION, RELEASE } from '@batonmq/host/internals';
import { SimulatedCluster } from '@batonmq/testing';
import { coreOf } from '../support/metadata-group';
import { settle } from '../support/traffic';

const OWN = { version: RELEASE, formatVersion: FORMAT_VERSION };

async function start() {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 2, controllers: 1 });
  await cluster.start();
  await cluster.world.run(2000);
  const admin = new Admin({ host: cluster.client('operator'), nameServers: cluster.namesrvAddress });
  const doctor = async () => {
    const { releases, findings, warnings } = await settle(cluster, admin.doctor({ gracePeriodMs: 0 }));
    const mixed = warnings.filter(({ kind }) => kind === 'releases-mixed').map(({ what }) => what);
    return { releases, findings, mixed };
  };
  return { cluster, admin, doctor };
}

it('shows the release and the format version of every server', async () => {
  const { cluster, admin, doctor } = await start();
  const { releases, mixed } = await doctor();
  expect(releases.map(({ release }) => release)).toEqual([OWN]);
  expect(releases[0]?.addresses.toSorted()).toEqual(cluster.nodes.map(({ address }) => address).sort());
  expect(mixed).toEqual([]);
  const summary = { release: OWN, storeFormat: 4, version: 'V5_3_3' };
  expect(await settle(cluster, admin.views.topology())).toMatchObject({
    nameServers: [{ release: OWN }],
    controllers: [{ release: OWN }],
    groups: [{ replicas: [{ summary }, { summary }] }],
  });
});

it('warns of a mixed cluster and names the odd server, without counting a problem', async () => {
  const { cluster, doctor } = await start();
  const master = cluster.master!;
  coreOf(master).runtimeInfo.add(() => ({ batonmqRelease: '99.0.0', batonmqFormatVersion: '99' }));
  expect(await doctor()).toMatchObject({
    findings: [],
    mixed: [expect.stringContaining(`BatonMQ 99.0.0 (format version 99): ${master.address}; BatonMQ ${RELEASE}`)],
  });
});

it('does not take a server that is down for another release', async () => {
  const { cluster, doctor } = await start();
  cluster.kill('broker-2');
  expect((await doctor()).mixed).toEqual([]);
});
