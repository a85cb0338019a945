import { printStart } from '../demo/view';
import { durabilityKeys } from '../development-settings';
import { LocalCluster } from '../local-cluster';
import { RestartPrompt } from '../restart-prompt';
import type { ClusterSettings, DevelopmentCluster } from './development-cluster';

/** Name servers with controllers, a replica group and a proxy, each in its own process. */
export function separateProcesses(settings: ClusterSettings, nameServers: number, brokers: number): DevelopmentCluster {
  const { directory, port, listen, advertised, brokerKeys } = settings;
  const cluster = new LocalCluster({
    directory,
    nameServers,
    brokers,
    port,
    proxy: true,
    address: advertised,
    bindAddress: listen,
    brokerProperties: { ...durabilityKeys(brokers), ...brokerKeys },
  });
  let prompt: RestartPrompt | undefined;
  return {
    async start() {
      printStart({ directory, nameServers, brokers });
      await cluster.start();
      const master = await cluster.masterNode();
      prompt = new RestartPrompt(cluster.nodes);
      prompt.start();
      return {
        namesrvAddr: cluster.namesrvAddress,
        grpcEndpoint: cluster.grpcEndpoint,
        controllerAddr: cluster.controllerAddress,
        nodes: cluster.nodes.map(({ name, kind, address, pid }) => ({ name, kind, address, pid })),
        failoverHint: brokers > 1 ? `kill the master (${master.name}, pid ${master.pid}) to see a failover` : undefined,
      };
    },
    async stop() {
      prompt?.stop();
      await cluster.stop();
    },
  };
}
