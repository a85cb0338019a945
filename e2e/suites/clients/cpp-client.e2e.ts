import { join } from 'node:path';
import { mkdirSync } from 'node:fs';
import { cppClient } from '../../harness/client-programs';
import type { Cluster } from '../../harness/cluster';
import { runFailover } from '../../harness/failover-run';
import { reportMeasurements } from '../../harness/measurements';
import { clusterImplementation, openCluster } from '../../harness/open-cluster';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import type { Tool } from '../../harness/tools';
import { expectNothingLost } from '../../harness/jest/failover-expectations';
import { interopSuite } from '../../harness/jest/interop-suite';

const MESSAGES = 10_000;
const NEEDS: readonly Tool[] = clusterImplementation() === 'java' ? ['python', 'jdk', 'maven'] : ['python'];

interopSuite('the official C++ client', NEEDS, () => {
  let directory: string;
  let cluster: Cluster;

  beforeAll(async () => {
    directory = await temporaryDirectory('cpp-client');
    cluster = await openCluster({ directory: join(directory, 'cluster') });
  });

  afterAll(async () => {
    await cluster?.stop();
    await removeTemporaryDirectory(directory);
  });

  // Known loss `clients-wait-30s`: the client waits for a route refresh only if the address is unreachable.
  it('loses nothing acknowledged when the master is killed, though it refreshes routes only every 30 s', async () => {
    const home = join(directory, 'client');
    mkdirSync(home);
    await cluster.createTopic('cpp-failover', 4);
    const plan = { topic: 'cpp-failover', messages: MESSAGES, ratePerSecond: 1000, restartAfterMs: 2000 };
    const outcome = await runFailover(cluster, await cppClient(home), plan);
    reportMeasurements('cpp-client', outcome);
    expectNothingLost(outcome, MESSAGES);
  });
});
