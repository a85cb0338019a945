export { ConfigError, type ConfigErrorCode, type ConfigErrorDetails } from './config-error';
export { formatProperties, parseProperties } from './properties';
export { loadConfigFile } from './load-config-file';
export { readEnvironment } from './java-options';
export { choice, flag, int, long, optionalText, ratio, text } from './key-spec';
export { part, schema } from './schema';
export { defaultsOf, readConfig } from './read-config';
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
} from './schemas';
export { brokerAddresses } from './broker-addresses';
export { storePaths } from './store-paths';
export { validateBroker } from './validate-broker';
export type { KeyOptions, KeySpec } from './key-spec';
export type { AnySchema, ConfigSchema, ValuesOf } from './schema';
export type { ConfigResult } from './read-config';
export type { AccessConfig, BrokerConfig, ControllerConfig, NamesrvConfig, RemotingServerConfig } from './schemas';
