import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { javaProgram } from '../../../harness/client-programs';
import type { Cluster } from '../../../harness/cluster';
import { openCluster } from '../../../harness/open-cluster';
import { removeTemporaryDirectory, temporaryDirectory } from '../../../harness/paths';

/** A cluster and a launcher for Java client 5.4.0 programs, sharing a temporary directory. */
export interface JavaClientCluster {
  readonly directory: string;
  readonly cluster: Cluster;
  readonly start: Awaited<ReturnType<typeof javaProgram>>;
  stop(): Promise<void>;
}

/** Compiling and starting can take up to ten minutes on a slow machine. */
export async function javaClientCluster(
  purpose: string,
  brokerProperties: Record<string, string>,
): Promise<JavaClientCluster> {
  const directory = await temporaryDirectory(purpose);
  const home = join(directory, 'client');
  mkdirSync(home);
  const start = await javaProgram('client-5.4.0', home);
  const cluster = await openCluster({ directory: join(directory, 'cluster'), brokerProperties });
  const stop = async (): Promise<void> => {
    await cluster.stop();
    await removeTemporaryDirectory(directory);
  };
  return { directory, cluster, start, stop };
}
