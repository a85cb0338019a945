import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { Traffic, settle } from '../support/traffic';

/** Asynchronous replication: a switch could lose messages that are not replicated yet. */
const brokerProperties = { allAckInSyncStateSet: 'false', inSyncReplicas: '1' };

it('a planned switch waits until the successor has all that was acknowledged', async () => {
  const cluster = new SimulatedCluster({ seed: 4, brokerProperties });
  await cluster.start();
  const traffic = await Traffic.on(cluster);
  const operator = new RemotingClient(cluster.client('operator'));
  const elect = async (brokerId: number): Promise<number> => {
    const header = Requests.ControllerElectMaster.header.encode({
      clusterName: 'DefaultCluster',
      brokerName: 'broker-a',
      brokerId,
      designateElect: true,
    });
    for (const { address } of cluster.controllers) {
      const { code } = await operator.invoke(address, { code: RequestCode.CONTROLLER_ELECT_MASTER, header }, 5000);
      if (code !== 2007) return code;
    }
    return 2007;
  };
  for (let round = 0; round < 6; round++) {
    await traffic.flows();
    const { masterBrokerId = 0 } = cluster.groupState() ?? {};
    const successor = (masterBrokerId % 3) + 1;
    expect(await settle(cluster, elect(successor))).toBe(0);
    await cluster.until('the successor serves', 10_000, () => cluster.groupState()?.masterBrokerId === successor);
  }
  expect(await traffic.missing()).toEqual([]);
}, 120_000);
