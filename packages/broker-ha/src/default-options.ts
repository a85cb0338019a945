import { brokerConfig, defaultsOf, effectiveAcks, hasDefaultAcks, part, type Options } from '@batonmq/config';
import { parseAddress } from '@batonmq/host';
import type { HaOptions } from './options';

/** The keys of `HaOptions` that have the defaults of a broker. */
export const TUNING_KEYS = [
  'allAckInSyncStateSet',
  'asyncLearner',
  'brokerClusterName',
  'brokerElectionPriority',
  'brokerHeartbeatInterval',
  'checkSyncStateSetPeriod',
  'controllerHeartBeatTimeoutMills',
  'haFlowControlEnable',
  'haHousekeepingInterval',
  'haMaxTimeSlaveNotCatchup',
  'haSendHeartbeatInterval',
  'haTransferBatchSize',
  'inSyncReplicas',
  'maxHaTransferByteInSecond',
  'minInSyncReplicas',
  'slaveTimeout',
  'syncBrokerMetadataPeriod',
  'syncControllerMetadataPeriod',
  'syncFromLastFile',
] as const;

/** The options of a `ReplicationService`. Only its identity, addresses and files have no default. */
export type ReplicationOptions = Options<HaOptions> &
  Pick<
    HaOptions,
    'brokerName' | 'brokerAddr' | 'haServerAddr' | 'controllerAddr' | 'storePathEpochFile' | 'storePathBrokerIdentity'
  >;

/** Adds the defaults. Getters are kept, because a broker passes its dynamic keys that way. */
export function withDefaults<T extends Options<HaOptions> & Pick<HaOptions, 'haServerAddr'>, D extends object>(
  given: T,
  more: D,
  enableControllerMode: boolean,
): T & D & Pick<HaOptions, (typeof TUNING_KEYS)[number] | 'haBindAddress' | 'haListenPort'> {
  const ackKeys = { ...given, enableControllerMode };
  const defaults = {
    ...defaultsOf(part(brokerConfig, 'replication', TUNING_KEYS)),
    ...effectiveAcks(ackKeys),
    hasDefaultAcks: hasDefaultAcks(ackKeys),
    haBindAddress: '0.0.0.0',
    haListenPort: parseAddress(given.haServerAddr)?.port ?? 0,
    ...more,
  };
  const missing = Object.entries(defaults).filter(
    ([key, value]) => value !== undefined && given[key as keyof T] === undefined,
  );
  const descriptors = {
    ...Object.getOwnPropertyDescriptors(given),
    ...Object.getOwnPropertyDescriptors(Object.fromEntries(missing)),
  };
  return (missing.length === 0 ? given : Object.defineProperties({}, descriptors)) as T & typeof defaults;
}
