import { consoleLog, nodeHost, startAll } from '@batonmq/host';
import { program as proxyProgram } from '@batonmq/mqproxy';
import { joinAddress } from '../address';
import { bindKeys } from '../bind-keys';
import { BROKER_KEYS, GRPC_PORT, LISTEN_PORT, proxyKeys, shiftedPorts } from '../development-settings';
import { embedProgram } from '../embedded/embed-program';
import { startBroker, type EmbeddedServer } from '../embedded/servers';
import type { ClusterAddresses, ClusterSettings, DevelopmentCluster } from './development-cluster';

/** A name server, one broker and a proxy in this process. There is no controller, because nothing can fail over. */
export function singleProcess(settings: ClusterSettings): DevelopmentCluster {
  const { directory, port, listen, advertised, brokerKeys } = settings;
  let broker: EmbeddedServer | undefined;
  let stopProxy: (() => Promise<void>) | undefined;
  let starting: Promise<ClusterAddresses> | undefined;

  async function start(): Promise<ClusterAddresses> {
    process.stderr.write(`starting a name server, a broker and a proxy in one process, in ${directory}\n`);
    const [brokerPort = 0] = await shiftedPorts(port, LISTEN_PORT, 1, [-2, 0, 1]);
    broker = await startBroker({
      directory,
      address: advertised,
      port: brokerPort,
      nameServerPort: port ?? 0,
      config: { ...BROKER_KEYS, ...bindKeys(listen), ...brokerKeys },
    });

    const [grpcPort = 0] = await shiftedPorts(port, GRPC_PORT, 1, [0, 1]);
    const host = nodeHost(consoleLog('warn'));
    const defaults = proxyKeys(broker.nameServers, listen, grpcPort);
    stopProxy = await startAll(embedProgram(proxyProgram, host, { defaults, derived: {} }).components, host.log);

    const grpcEndpoint = joinAddress(advertised, grpcPort);
    const { pid } = process;
    return {
      namesrvAddr: broker.nameServers,
      grpcEndpoint,
      controllerAddr: undefined,
      failoverHint: undefined,
      nodes: [
        { name: 'namesrv-0', kind: 'namesrv', address: broker.nameServers, pid },
        { name: 'broker-a', kind: 'broker', address: broker.address, pid },
        { name: 'proxy', kind: 'proxy', address: grpcEndpoint, pid },
      ],
    };
  }

  return {
    start: () => {
      starting = start();
      return starting;
    },
    async stop() {
      // The caller of `start` reports its failure.
      await starting?.catch(() => {});
      await stopProxy?.();
      await broker?.stop();
    },
  };
}
