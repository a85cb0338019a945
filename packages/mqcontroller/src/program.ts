import { controllerAccess } from '@batonmq/auth';
import {
  accessConfig,
  controllerConfig,
  controllerDataPaths,
  defaultsOf,
  readConfig,
  remotingClientConfig,
  remotingServerConfig,
} from '@batonmq/config';
import { Controller, raftConsensus } from '@batonmq/controller';
import type { Host } from '@batonmq/host';
import { isSafeToStop } from '@batonmq/admin-node';
import type { Composition, Program, Properties } from '@batonmq/launcher';
import { loadEtcd } from './load-etcd';

/**
 * The standalone controller, with the flags and keys of RocketMQ's `mqcontroller`.
 * @example process.exit(await launch(program));
 */
export const program: Program = {
  name: 'mqcontroller',
  description: 'Controller: elects the masters of replica groups',
  schemas: [controllerConfig, remotingServerConfig, remotingClientConfig, accessConfig],
  important: [
    'controllerDLegerGroup',
    'controllerDLegerPeers',
    'controllerDLegerSelfId',
    'controllerStorePath',
    'controllerConsensus',
    'enableElectUncleanMaster',
    'notifyBrokerRoleChanged',
  ],
  dataPaths: controllerDataPaths,
  storedAt: (machine) => defaultsOf(controllerConfig, machine).configStorePath,
  compose,
};

function compose(host: Host, { map, source, file, machine }: Properties): Composition {
  const stored = file === undefined ? map : new Map(map).set('configStorePath', file);
  const { values } = readConfig([controllerConfig, remotingServerConfig], stored, source, machine);
  const keys = readConfig(accessConfig, map, source, machine).values;
  const access = controllerAccess(host, { ...keys, rocketmqHome: values.rocketmqHome });
  const engine = values.controllerConsensus === 'etcd' ? loadEtcd().etcdConsensus : raftConsensus;
  const controller = new Controller(host, values, engine(host, values), access);
  const { address, groupName } = controller;
  return {
    components: [access, controller],
    monitoring: {
      metrics: controller.metrics(),
      labels: { address, group: groupName, peer_id: controller.status().selfId },
      notReady: () => (controller.status().leaderId === undefined ? 'no controller leads the group' : undefined),
      checks: { '/isSafeToStop': isSafeToStop(host, { addresses: [address], access: keys }) },
    },
    ready: () => ['The Controller Server boot success. serializeType=JSON'],
  };
}
