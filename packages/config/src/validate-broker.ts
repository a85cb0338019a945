import type { ConfigWarning, FixedText } from '@batonmq/host';
import { splitAddresses } from '@batonmq/host/internals';
import { effectiveAcks } from './ack-keys';
import { badAddress } from './address-list';
import { brokerAddresses } from './broker-addresses';
import { ConfigError } from './config-error';
import { fullWidthHint } from './full-width';
import { type BrokerConfig } from './schemas';

const NAME_THE_NAME_SERVERS = 'set namesrvAddr=host:port;host:port, or use -n or NAMESRV_ADDR';

/** The keys that {@link validateBroker} reads. */
export type ValidatedKeys = Pick<
  BrokerConfig,
  | 'allAckInSyncStateSet'
  | 'brokerIP1'
  | 'brokerIP2'
  | 'brokerName'
  | 'controllerAddr'
  | 'duplicationEnable'
  | 'enableAutoInSyncReplicas'
  | 'enableControllerMode'
  | 'enableDLegerCommitLog'
  | 'fetchControllerAddrByDnsLookup'
  | 'haContinueWhenCutOff'
  | 'haListenPort'
  | 'inSyncReplicas'
  | 'indexFileWriteEnable'
  | 'indexRocksDBEnable'
  | 'listenPort'
  | 'minInSyncReplicas'
  | 'namesrvAddr'
  | 'storePathRootDir'
>;

/**
 * Validates address lists, ports, and keys that require or exclude each other.
 * @returns one warning per setting that is valid but probably unintended
 * @throws ConfigError CONFIG_INVALID
 */
export function validateBroker(config: ValidatedKeys): string[] {
  if (config.brokerName === '') throw invalid('brokerName', 'is empty', 'leave it out for the host name');
  // An empty value would put the store in the file system root.
  if (config.storePathRootDir === '') throw invalid('storePathRootDir', 'is empty', 'leave it out for ~/store');
  checkAddresses('namesrvAddr', config.namesrvAddr ?? '');
  checkPorts(config);
  checkMode(config);
  if (config.indexRocksDBEnable && !config.indexFileWriteEnable) {
    throw invalid(
      'indexRocksDBEnable',
      'with indexFileWriteEnable=false left the key index in RocksDB, which BatonMQ cannot read',
      'run RocketMQ with indexFileWriteEnable=true until the older messages have expired, or remove both keys and accept that key queries miss them',
    );
  }
  return brokerWarnings(config).map(({ text }) => text);
}

function checkMode(config: ValidatedKeys): void {
  if (!config.enableControllerMode) {
    if (config.enableDLegerCommitLog) {
      throw invalid(
        'enableDLegerCommitLog',
        'is not supported',
        'use enableControllerMode=true for automatic failover',
      );
    }
    return;
  }

  for (const key of ['enableDLegerCommitLog', 'duplicationEnable'] as const) {
    if (config[key]) throw invalid(key, 'and enableControllerMode exclude each other', `remove ${key}=true`);
  }

  if (splitAddresses(config.controllerAddr).length === 0) {
    throw invalid(
      'controllerAddr',
      'is missing, and enableControllerMode needs it',
      'name the controllers: controllerAddr=host:port;host:port',
    );
  }

  checkAddresses('controllerAddr', config.controllerAddr);
  if (config.fetchControllerAddrByDnsLookup && splitAddresses(config.controllerAddr).length > 1) {
    throw invalid(
      'controllerAddr',
      'names several addresses with fetchControllerAddrByDnsLookup=true',
      'it must be one domain:port',
    );
  }

  if (config.namesrvAddr === undefined) {
    throw invalid(
      'namesrvAddr',
      'is missing: this replica could be elected master, and no client would find it',
      NAME_THE_NAME_SERVERS,
    );
  }
}

/**
 * Checks a new `namesrvAddr` for a running broker, which an empty or malformed list would take out of all routes.
 * @throws ConfigError CONFIG_INVALID
 */
export function checkNameServers(list = ''): void {
  if (splitAddresses(list).length === 0) throw invalid('namesrvAddr', 'is empty', 'expected host:port;host:port');
  checkAddresses('namesrvAddr', list);
}

function checkAddresses(key: string, list: string): void {
  const bad = badAddress(list);
  if (bad === undefined) return;
  throw invalid(
    key,
    `has an entry "${bad}" that is not an address`,
    fullWidthHint(bad) ?? 'expected host:port;host:port',
    bad,
  );
}

function checkPorts(config: ValidatedKeys): void {
  const { listenPort, fastPort, haPort } = brokerAddresses(config);
  if (haPort > 65535) throw invalid('listenPort', `${listenPort} leaves no HA port above it`, 'set haListenPort');
  const clash = haPort !== 0 && (haPort === listenPort || haPort === fastPort);
  if (clash) {
    throw invalid(
      'haListenPort',
      `${haPort} is taken by ${haPort === listenPort ? 'listenPort' : 'the fast port (listenPort - 2)'}`,
      'choose another',
    );
  }
}

/** The warnings of {@link validateBroker}, for `host.diagnostics`. */
export function brokerWarnings(config: ValidatedKeys): ConfigWarning[] {
  const warnings: ConfigWarning[] = [];
  const add = <Text extends string>(kind: ConfigWarning['kind'], text: FixedText<Text>): void =>
    void warnings.push({ kind, text });

  if (config.namesrvAddr === undefined) {
    add('doubtful', `without name servers, clients and replicas cannot find this broker: ${NAME_THE_NAME_SERVERS}`);
  }
  if (config.indexRocksDBEnable) add('harmless', 'indexRocksDBEnable has no effect; key queries use the index files');
  if (!config.indexFileWriteEnable) add('harmless', 'indexFileWriteEnable has no effect; use messageIndexEnable=false');

  if (config.enableControllerMode && config.enableAutoInSyncReplicas) {
    add(
      'harmless',
      'enableAutoInSyncReplicas has no effect in controller mode; allAckInSyncStateSet=true does the same',
    );
  }

  if (!config.enableControllerMode && config.controllerAddr !== '') {
    add('doubtful', 'controllerAddr has no effect without enableControllerMode=true');
  }

  const { allAckInSyncStateSet, inSyncReplicas } = effectiveAcks(config);
  if (!config.enableControllerMode && allAckInSyncStateSet) {
    add('doubtful', 'allAckInSyncStateSet has no effect without enableControllerMode=true');
  }

  if (!allAckInSyncStateSet && config.minInSyncReplicas > inSyncReplicas) {
    add(
      'harmless',
      'minInSyncReplicas is above inSyncReplicas: sends need that many members, but do not wait for them',
    );
  }

  return warnings;
}

function invalid(key: string, what: string, hint: string, found?: string): ConfigError {
  return new ConfigError('CONFIG_INVALID', `${key} ${what}`, { key, hint, found });
}
