export { ConfigError, type ConfigErrorCode, type ConfigErrorDetails } from './config-error';
export { formatProperties, parseProperties } from './properties';
export { loadConfigFile, loadConfigLines, type ConfigFormat, type LoadedConfig } from './load-config-file';
export { invalidTextError, isValidText, readPem, readTextFile, readValidText } from './read-text';
export { fullWidthHint } from './full-width';
export { rejectMisreadPaths, type DataPaths } from './misread-paths';
export { brokerDataPaths, controllerDataPaths, nameServerDataPaths } from './data-paths';
export { checkControllerKeys, checkMetricsKeys, collectorUrl } from './start-checks';
export { readPairs } from './pairs';
export { asDelayLevels } from './list-keys';
export { readEnvironment, type EnvironmentSettings } from './java-options';
export {
  choice,
  flag,
  int,
  long,
  optionalText,
  ratio,
  text,
  onlyDefault,
  type KeyOptions,
  type KeySpec,
} from './key-spec';
export { part, schema, liveKeys, type AnySchema, type ConfigSchema, type ValuesOf } from './schema';
export { defaultsOf, readConfig, defaultOf, readValue, type ConfigResult } from './read-config';
export { readOptions, type Options } from './read-options';
export { anyMachine, type Defaults } from './machine-defaults';
export {
  accessConfig,
  brokerConfig,
  controllerConfig,
  monitoringConfig,
  namesrvConfig,
  networkConfig,
  remotingClientConfig,
  remotingServerConfig,
  storeConfig,
  type AccessConfig,
  type BrokerConfig,
  type ControllerConfig,
  type NamesrvConfig,
  type RemotingServerConfig,
  type MonitoringConfig,
  type NetworkConfig,
  type StoreConfig,
} from './schemas';
export { ROCKETMQ_NOT_CAUGHT_UP_MS, effectiveAcks, hasDefaultAcks, type AckKeys, type EffectiveAcks } from './ack-keys';
export { brokerAddresses } from './broker-addresses';
export { storePaths, controllerRaftPath, controllerStorePath, type StorePaths } from './store-paths';
export { validateBroker, checkNameServers, brokerWarnings } from './validate-broker';
export { asAddressList, asHost, isWildcard } from './address-keys';
export { controllerEtcd, type EtcdSettings } from './controller-etcd';
export { ConfiguredTls } from './host-tls';
export { LiveConfig, type LiveUpdate } from './live-config';
export { nearestKey } from './nearest-key';
export { controllerPeers, type ControllerPeers, type Peer } from './peers';
export { loadNetworkConfig, readNetworkConfig } from './read-network-config';
export { updatedNameServers } from './updated-name-servers';
