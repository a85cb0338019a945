import { controllerAccess, nameServerAccess } from '@batonmq/auth';
import {
  accessConfig,
  controllerConfig,
  defaultsOf,
  nameServerDataPaths,
  namesrvConfig,
  readConfig,
  remotingClientConfig,
  remotingServerConfig,
} from '@batonmq/config';
import { Controller, raftConsensus } from '@batonmq/controller';
import type { Host, Lifecycle } from '@batonmq/host';
import { warnOfSetting } from '@batonmq/host/internals';
import { isSafeToStop } from '@batonmq/admin-node';
import type { Composition, Program, Properties } from '@batonmq/launcher';
import { NameServer } from '@batonmq/namesrv';
import { loadEtcd } from './load-etcd';

/**
 * The `mqnamesrv` command, for `launch` of `@batonmq/launcher`. With enableControllerInNamesrv=true it also runs an
 * independent controller in the same process.
 * @example process.exit(await launch(program));
 */
export const program: Program = {
  name: 'mqnamesrv',
  description: 'Name server, with the controller embedded when enableControllerInNamesrv=true',
  schemas: [namesrvConfig, controllerConfig, remotingServerConfig, remotingClientConfig, accessConfig],
  important: [
    'listenPort',
    'bindAddress',
    'kvConfigPath',
    'enableControllerInNamesrv',
    'controllerDLegerGroup',
    'controllerDLegerPeers',
    'controllerDLegerSelfId',
    'controllerStorePath',
    'controllerConsensus',
    'enableElectUncleanMaster',
    'notifyBrokerRoleChanged',
  ],
  dataPaths: nameServerDataPaths,
  storedAt: (machine) => defaultsOf(namesrvConfig, machine).configStorePath,
  compose,
};

const DEFAULT_PORT = '9876';

function compose(host: Host, { map, source, file, machine }: Properties): Composition {
  const properties = new Map(map.has('listenPort') ? map : [...map, ['listenPort', DEFAULT_PORT]]);
  if (file !== undefined) properties.set('configStorePath', file);
  const { values: config } = readConfig([namesrvConfig, remotingServerConfig], properties, source, machine);
  const keys = { ...readConfig(accessConfig, map, source, machine).values, rocketmqHome: config.rocketmqHome };

  const access = nameServerAccess(host, keys, () => nameServer);
  const extraConfig = (): string => controller?.configText() ?? '';
  const nameServer = new NameServer(host, config, { ...access, extraConfig });
  const components: Lifecycle[] = [access, nameServer];

  const bindAddress = config.bindAddress || '0.0.0.0';
  const isAnywhere = bindAddress === '0.0.0.0';
  const addresses = [`${isAnywhere ? '127.0.0.1' : bindAddress}:${config.listenPort}`];
  let controller: Controller | undefined;
  const lines = [`The Name Server boot success. serializeType=JSON, address ${bindAddress}:${config.listenPort}`];

  if (config.enableControllerInNamesrv) {
    const stored = file === undefined ? map : new Map(map).set('configStorePath', file);
    const { values } = readConfig([controllerConfig, remotingServerConfig], stored, source, machine);
    const own = controllerAccess(host, keys);
    const engine = values.controllerConsensus === 'etcd' ? loadEtcd().etcdConsensus : raftConsensus;
    controller = new Controller(host, values, engine(host, values), own);
    components.push(own, controller);
    addresses.push(controller.address);
    lines.push('The ControllerManager boot success. serializeType=JSON');
  } else if (map.get('controllerDLegerPeers') || map.get('jRaftInitConf') || map.get('controllerEtcdEndpoints')) {
    warnOfSetting(host, 'the controller keys have no effect without enableControllerInNamesrv=true');
  }

  const status = controller === undefined ? undefined : () => (controller as Controller).status();
  return {
    components,
    ready: () => lines,
    monitoring: {
      metrics: [...nameServer.metrics(), ...(controller?.metrics() ?? [])],
      labels: { node_type: 'namesrv', peer_id: status?.().selfId },
      notReady: () =>
        status !== undefined && status().leaderId === undefined ? 'no controller leads the group' : undefined,
      checks: { '/isSafeToStop': isSafeToStop(host, { addresses, nameServers: addresses[0], access: keys }) },
    },
  };
}
