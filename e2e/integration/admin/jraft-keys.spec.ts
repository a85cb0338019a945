import { Admin } from '@batonmq/admin';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/traffic';

// With jRaft keys, the id of a controller is itself an address.
describe('a controller with jRaft keys', () => {
  let cluster: SimulatedCluster;
  let admin: Admin;

  beforeAll(async () => {
    const controllerProperties: Record<string, string> = {
      controllerType: 'jRaft',
      jRaftServerId: 'controller-1:9880',
      jRaftInitConf: 'controller-1:9880',
    };
    cluster = new SimulatedCluster({ seed: 1, controllers: 1, brokers: 1, controllerProperties });
    controllerProperties['jRaftControllerRPCAddr'] = cluster.controllerAddress;
    await cluster.start();
    admin = new Admin({ host: cluster.client('operator'), nameServers: cluster.namesrvAddress });
  });

  it('passes the health check', async () => {
    expect(await settle(cluster, admin.doctor())).toMatchObject({ findings: [], checked: { controllers: 1 } });
  });

  it('is not safe to stop if the quorum needs it', async () => {
    expect(await settle(cluster, admin.stopRisks(cluster.controllerAddress))).toMatchObject([{ kind: 'quorum' }]);
  });
});
