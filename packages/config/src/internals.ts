/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { asAddressList, asHost } from './address-keys';
export { controllerEtcd, type EtcdSettings } from './controller-etcd';
export { ConfiguredTls } from './host-tls';
export type { EnvironmentSettings } from './java-options';
export { onlyDefault } from './key-spec';
export { LiveConfig, type LiveUpdate } from './live-config';
export type { Defaults } from './machine-defaults';
export { nearestKey } from './nearest-key';
export { controllerPeers, type ControllerPeers, type Peer } from './peers';
export { defaultOf, readValue } from './read-config';
export { readNetworkConfig } from './read-network-config';
export type { MonitoringConfig, NetworkConfig, StoreConfig } from './schemas';
export { controllerRaftPath, controllerStorePath, type StorePaths } from './store-paths';
export { checkNameServers } from './validate-broker';
export { updatedNameServers } from './updated-name-servers';
export { loadConfigLines } from './load-config-file';
export { brokerWarnings } from './validate-broker';
export { liveKeys } from './schema';
