import type { Defaults } from './machine-defaults';
import type { DataPaths } from './misread-paths';
import { readConfig } from './read-config';
import { part } from './schema';
import { brokerConfig, controllerConfig, namesrvConfig } from './schemas';
import { controllerStorePath, storePaths } from './store-paths';

const SOURCE = 'the configuration';

const brokerKeys = part(brokerConfig, 'paths', [
  'storePathRootDir',
  'storePathCommitLog',
  'storePathEpochFile',
  'storePathBrokerIdentity',
  'authConfigPath',
]);
const controllerKeys = part(controllerConfig, 'paths', ['controllerStorePath', 'controllerType']);
const nameServerKeys = part(namesrvConfig, 'paths', ['kvConfigPath']);

/** Leaves out the other keys, for each of which `readConfig` would search the nearest one. */
const only = (keys: object, map: ReadonlyMap<string, string>): Map<string, string> =>
  new Map([...map].filter(([key]) => Object.hasOwn(keys, key)));

/** Where a broker keeps its state. */
export const brokerDataPaths =
  (machine: Defaults): DataPaths =>
  (map) => {
    const { values } = readConfig(brokerKeys, only(brokerKeys.keys, map), SOURCE, machine);
    const paths = storePaths(values);
    return {
      storePathRootDir: [paths.root],
      storePathCommitLog: paths.commitLogs,
      storePathEpochFile: [paths.epochFile],
      storePathBrokerIdentity: [paths.brokerIdentity],
      authConfigPath: [values.authConfigPath ?? paths.config],
    };
  };

/** Where a controller keeps its state. */
export const controllerDataPaths =
  (machine: Defaults): DataPaths =>
  (map) => {
    const { values } = readConfig(controllerKeys, only(controllerKeys.keys, map), SOURCE, machine);
    return { controllerStorePath: [controllerStorePath(values, machine.homeDir)] };
  };

/** Where a name server and its embedded controller keep their state. */
export const nameServerDataPaths =
  (machine: Defaults): DataPaths =>
  (map) => {
    const { values } = readConfig(nameServerKeys, only(nameServerKeys.keys, map), SOURCE, machine);
    return { kvConfigPath: [values.kvConfigPath], ...controllerDataPaths(machine)(map) };
  };
