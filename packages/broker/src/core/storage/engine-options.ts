import { isHostName } from '@batonmq/host/internals';
import type { HaOptions } from '@batonmq/broker-ha';
import type { StoreOptions } from '@batonmq/broker-store';
import {
  anyMachine,
  brokerAddresses,
  brokerConfig,
  defaultsOf,
  storePaths,
  liveKeys,
  type BrokerConfig,
  type EffectiveAcks,
} from '@batonmq/config';

/** Derives the store options from the broker configuration. `ownIp` replaces a host name until it resolves. */
export function storeOptions(
  config: BrokerConfig & { readonly mappedFileSizeCommitLog: number },
  ownIp: string,
): StoreOptions {
  const { root } = storePaths(config);
  const host = isHostName(config.brokerIP1) ? ownIp : config.brokerIP1;
  return { ...config, storePathRootDir: root, storeHost: { host, port: config.listenPort } };
}

const { controllerHeartBeatTimeoutMills: DEFAULT_HEARTBEAT_TIMEOUT_MS } = defaultsOf(brokerConfig, anyMachine);

export function haOptions(config: BrokerConfig & EffectiveAcks, hasDefaultAcks = false): HaOptions {
  const addresses = brokerAddresses(config);
  const paths = storePaths(config);
  const options: HaOptions = {
    ...config,
    hasDefaultAcks,
    // Timer progress names slots, so a replica with other slots would take pending messages for delivered.
    sharedSettings: `timerPrecisionMs=${config.timerPrecisionMs}, timerRollWindowSlot=${config.timerRollWindowSlot}`,
    haBindAddress: addresses.haBindAddress,
    haListenPort: addresses.haPort,
    brokerAddr: addresses.address,
    haServerAddr: addresses.haAddress,
    storePathEpochFile: paths.epochFile,
    storePathBrokerIdentity: paths.brokerIdentity,
    // A custom heartbeat timeout disables the watchdog, which would fail over sooner than configured.
    watchdogProbeFile:
      config.controllerHeartBeatTimeoutMills === DEFAULT_HEARTBEAT_TIMEOUT_MS ? `${paths.commitLog}.pulse` : undefined,
  };
  // Replication reads these on use, and must see the updates of the running broker.
  for (const key of liveKeys(brokerConfig) as (keyof BrokerConfig)[]) {
    Object.defineProperty(options, key, { get: () => config[key] });
  }
  return options;
}
