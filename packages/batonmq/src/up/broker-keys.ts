import { nodeHost, silentLog } from '@batonmq/host';
import { program } from '@batonmq/mqbroker';
import { strictProperties } from '../embedded/embed-program';
import { ClusterError } from '../errors';

/** Keys that connect the servers of the cluster, with the flag that changes each. */
const MANAGED_KEYS: Readonly<Record<string, string | undefined>> = {
  listenPort: '--port',
  haListenPort: '--port',
  bindAddress: '--listen',
  brokerIP2: '--listen',
  storePathRootDir: '--dir',
  storePathCommitLog: '--dir',
  storePathEpochFile: '--dir',
  storePathBrokerIdentity: '--dir',
  enableControllerMode: '--single',
  brokerClusterName: undefined,
  brokerName: undefined,
  brokerId: undefined,
  brokerRole: undefined,
  namesrvAddr: undefined,
  controllerAddr: undefined,
  enableProxy: undefined,
};

/**
 * Checks the keys before any broker starts, because in a broker's file an unknown key is only a warning in its log.
 * @throws ClusterError BAD_OPTION for an unknown or managed key; ConfigError for an invalid value
 */
export function checkBrokerKeys(brokerKeys: Readonly<Record<string, string>>): void {
  for (const [key, flag] of Object.entries(MANAGED_KEYS)) {
    if (key in brokerKeys) {
      throw new ClusterError('BAD_OPTION', `${key} is set by batonmq up`, {
        hint: flag === undefined ? 'run mqbroker to choose it' : `use ${flag}`,
      });
    }
  }
  strictProperties(program, nodeHost(silentLog), { defaults: {}, config: brokerKeys, derived: {} });
}
