import type { BrokerConfig, EffectiveAcks, RemotingServerConfig } from '@batonmq/config';

/** The RocketMQ configuration keys that a broker reads. */
export type BrokerSettings = BrokerConfig & RemotingServerConfig;

/** The keys of a running broker, with the acknowledgement rule and the size of log files that are in effect. */
export type EffectiveSettings = BrokerSettings & EffectiveAcks & { readonly mappedFileSizeCommitLog: number };
