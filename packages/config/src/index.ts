export { ConfigError, type ConfigErrorCode, type ConfigErrorDetails } from './config-error';
export { formatProperties, parseProperties } from './properties';
export { loadConfigFile } from './load-config-file';
export { readEnvironment, type EnvironmentSettings } from './java-options';
export { choice, flag, int, long, onlyDefault, optionalText, ratio, text } from './key-spec';
export { asAddressList, asHost } from './address-keys';
export { part, schema } from './schema';
export { defaultOf, defaultsOf, readConfig, readValue } from './read-config';
export { nearestKey } from './nearest-key';
export { anyMachine } from './machine-defaults';
export { configTable } from './config-table';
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
} from './schemas';
export { controllerPeers, parsePeers } from './peers';
export { brokerAddresses } from './broker-addresses';
export { controllerEtcd, type EtcdKeys, type EtcdSettings } from './controller-etcd';
export { controllerRaftPath, controllerStorePath, storePaths } from './store-paths';
export { ConfiguredTls } from './host-tls';
export { readNetworkConfig } from './read-network-config';
export { LiveConfig, type LiveConfigOptions, type LiveUpdate } from './live-config';
export { validateBroker } from './validate-broker';
export type { Defaults } from './machine-defaults';
export type { ChoiceOptions, Fallback, KeyOptions, KeySpec, NumberOptions, ParseResult } from './key-spec';
export type { AnySchema, ConfigSchema, KeySpecs, ValuesOf } from './schema';
export type { ConfigResult } from './read-config';
export type {
  AccessConfig,
  BrokerConfig,
  ControllerConfig,
  MonitoringConfig,
  NamesrvConfig,
  NetworkConfig,
  RemotingServerConfig,
  StoreConfig,
} from './schemas';
export type { ControllerPeers, Peer, PeerKeys } from './peers';
export type { BrokerAddresses } from './broker-addresses';
export type { StorePaths } from './store-paths';
export type { ValidatedKeys } from './validate-broker';
