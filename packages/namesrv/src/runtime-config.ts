import {
  checkControllerKeys,
  controllerConfig,
  namesrvConfig,
  readConfig,
  readOptions,
  remotingServerConfig,
  LiveConfig,
  type NamesrvConfig,
  type Options,
  type RemotingServerConfig,
} from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { splitAddresses as splitItems } from '@batonmq/host/internals';

/** The keys of RocketMQ's NamesrvConfig and NettyServerConfig. */
export type NameServerConfig = NamesrvConfig & RemotingServerConfig;
export type RuntimeConfig = LiveConfig<NameServerConfig>;

/** Creates the live configuration (318, 319). Omitted keys have their defaults. */
export function runtimeConfig(
  host: Pick<Host, 'files' | 'machine' | 'log'>,
  given: Options<NameServerConfig>,
): RuntimeConfig {
  const schemas = [namesrvConfig, remotingServerConfig] as const;
  const values = readOptions(schemas, given, 'the options of NameServer', host.machine);
  return new LiveConfig(host, {
    schemas,
    values,
    file: values.configStorePath,
    checkStart: ({ enableControllerInNamesrv }, file) => {
      if (enableControllerInNamesrv) checkControllerKeys(readConfig(controllerConfig, file, 'the file').values);
    },
    blackList: [
      'configBlackList',
      'configStorePath',
      'kvConfigPath',
      'rocketmqHome',
      ...splitItems(values.configBlackList),
    ],
  });
}
