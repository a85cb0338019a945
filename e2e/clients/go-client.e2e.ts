import { join } from 'node:path';
import { mkdirSync } from 'node:fs';
import { goClient } from '../harness/client-programs';
import type { Cluster } from '../harness/cluster';
import { runFailover } from '../harness/failover-run';
import { reportMeasurements } from '../harness/measurements';
import { builtGoPrograms } from '../harness/go-programs';
import { clusterImplementation, openCluster } from '../harness/open-cluster';
import { removeTemporaryDirectory, temporaryDirectory } from '../harness/paths';
import type { Tool } from '../harness/tools';
import { expectNothingLost } from '../support/failover-expectations';
import { interopSuite } from '../support/interop-suite';

const MESSAGES = 20_000;
const NEEDS: readonly Tool[] = clusterImplementation() === 'java' ? ['go', 'jdk', 'maven'] : ['go'];

interopSuite('G19: the official Go client', NEEDS, () => {
  let directory: string;
  let cluster: Cluster;

  beforeAll(async () => {
    directory = await temporaryDirectory('go-client');
    await builtGoPrograms();
    cluster = await openCluster({
      directory: join(directory, 'cluster'),
      brokerProperties: { allAckInSyncStateSet: 'false' },
    });
  });

  afterAll(async () => {
    await cluster?.stop();
    await removeTemporaryDirectory(directory);
  });

  // Known loss `clients-wait-30s`: the client waits for a route refresh only if the address is unreachable.
  it('loses nothing acknowledged when the master is killed, though it refreshes routes only every 30 s', async () => {
    const home = join(directory, 'client');
    mkdirSync(home);
    await cluster.createTopic('go-failover', 4);
    const plan = { topic: 'go-failover', messages: MESSAGES, ratePerSecond: 2000, restartAfterMs: 2000 };
    const outcome = await runFailover(cluster, await goClient(home), plan);
    reportMeasurements('go-client', outcome);
    expectNothingLost(outcome, MESSAGES);
  });
});
