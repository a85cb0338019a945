import { delimiter, resolve } from 'node:path';
import {
  flag,
  int,
  long,
  optionalText,
  part,
  namesrvConfig,
  schema,
  text,
  asAddressList,
  type ValuesOf,
  type AccessConfig,
  type RemotingServerConfig,
} from '@batonmq/config';

const perBroker = { accepted: 'no effect', reason: 'each broker finds the name servers by its own keys' } as const;

/** @source BrokerContainerConfig; listenPort from BrokerContainerStartup */
export const containerConfig = schema('broker container', {
  ...part(namesrvConfig, 'home', ['rocketmqHome']).keys,
  listenPort: int(10811, { min: 3, max: 65535, unit: 'port', doc: 'port for admin tools; the fast port is two below' }),
  namesrvAddr: asAddressList(
    optionalText(
      { defaultText: '`NAMESRV_ADDR`', doc: 'name servers of the brokers whose files name none' },
      (machine) => machine.namesrvAddr,
    ),
  ),
  brokerConfigPaths: text('', {
    fileOnly: true,
    doc: 'configuration files of the brokers to start, separated by : (on Windows by ;)',
  }),
  brokerConfigDirs: optionalText({
    fileOnly: true,
    defaultText: "the directories of the container's file and of `brokerConfigPaths`",
    doc: 'directories whose files addBroker may name, separated like brokerConfigPaths',
  }),
  configBlackList: text('configBlackList;brokerConfigPaths', {
    fileOnly: true,
    doc: 'keys that may not change at run time',
  }),
  brokerContainerIP: optionalText({
    accepted: 'no effect',
    reason: 'a container advertises no address; see bindAddress and brokerIP1',
    doc: 'address of the container',
  }),
  fetchNameSrvAddrByDnsLookup: flag(false, { ...perBroker, doc: 'resolves namesrvAddr to all its addresses' }),
  fetchNamesrvAddrByAddressServer: flag(false, {
    ...perBroker,
    doc: 'fetches the name servers from an address server',
  }),
  fetchNamesrvAddrInterval: long(10_000, { ...perBroker, unit: 'ms', doc: 'polling interval of the address server' }),
  updateNamesrvAddrInterval: long(120_000, { ...perBroker, unit: 'ms', doc: 'DNS refresh interval for namesrvAddr' }),
});

export type ContainerConfig = ValuesOf<typeof containerConfig> & RemotingServerConfig & AccessConfig;

/** Splits a list like the PATH variable, and makes each path absolute. */
export const pathsOf = (list: string): string[] =>
  list
    .split(delimiter)
    .map((path) => path.trim())
    .filter((path) => path !== '')
    .map((path) => resolve(path));
