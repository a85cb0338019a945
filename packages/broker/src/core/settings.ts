import type { BrokerConfig, EffectiveAcks, RemotingServerConfig } from '@batonmq/config';

/** The RocketMQ configuration keys that a broker reads. */
export type BrokerSettings = BrokerConfig & RemotingServerConfig;

/** The keys of a running broker, with the acknowledgement rule that is in effect. */
export type EffectiveSettings = BrokerSettings & EffectiveAcks;
