import { accessKeys } from './keys/access-keys';
import { brokerKeys } from './keys/broker-keys';
import { controllerKeys } from './keys/controller-keys';
import { monitoringKeys } from './keys/metrics-keys';
import { namesrvKeys } from './keys/namesrv-keys';
import { networkKeys } from './keys/network-keys';
import { remotingClientKeys, remotingServerKeys } from './keys/remoting-keys';
import { storeKeys } from './keys/store-keys';
import { schema, type ValuesOf } from './schema';

/** Name server keys. @source NamesrvConfig */
export const namesrvConfig = schema('namesrv', namesrvKeys);
/** Controller keys, including the jRaft keys. @source ControllerConfig, JraftConfig */
export const controllerConfig = schema('controller', controllerKeys);
/** Broker, store, replication, authentication and metrics, flat as in RocketMQ's file. */
export const brokerConfig = schema('broker', { ...brokerKeys, ...storeKeys });
/** The store's part of {@link brokerConfig}, replication included. */
export const storeConfig = schema('store', storeKeys);
/** Keys for inbound remoting connections. @source NettyServerConfig */
export const remotingServerConfig = schema('remoting-server', remotingServerKeys);
/** Keys for outbound remoting connections. @source NettyClientConfig */
export const remotingClientConfig = schema('remoting-client', remotingClientKeys);
/** Health check and metrics keys. The broker and controller schemas also include the metrics keys. */
export const monitoringConfig = schema('monitoring', monitoringKeys);
/** Access control keys of nodes that do not store users. Also included in {@link brokerConfig}. */
export const accessConfig = schema('access', accessKeys);
/** TLS, PROXY protocol and connection limit keys. */
export const networkConfig = schema('network', networkKeys);

/** The parsed values of {@link namesrvConfig}, with defaults applied. */
export type NamesrvConfig = ValuesOf<typeof namesrvConfig>;
/** The parsed values of {@link controllerConfig}, with defaults applied. */
export type ControllerConfig = ValuesOf<typeof controllerConfig>;
/** The parsed values of {@link brokerConfig}, with defaults applied. */
export type BrokerConfig = ValuesOf<typeof brokerConfig>;
/** The parsed values of {@link storeConfig}, with defaults applied. */
export type StoreConfig = ValuesOf<typeof storeConfig>;
/** The parsed values of {@link remotingServerConfig}, with defaults applied. */
export type RemotingServerConfig = ValuesOf<typeof remotingServerConfig>;
/** The parsed values of {@link networkConfig}, with defaults applied. */
export type NetworkConfig = ValuesOf<typeof networkConfig>;
/** The parsed values of {@link accessConfig}, with defaults applied. */
export type AccessConfig = ValuesOf<typeof accessConfig>;
/** The parsed values of {@link monitoringConfig}, with defaults applied. */
export type MonitoringConfig = ValuesOf<typeof monitoringConfig>;
