import { brokerConsumerKeys, brokerPopKeys } from './broker-consumer-keys';
import { brokerIdentityKeys, brokerModeKeys, registrationKeys } from './broker-identity-keys';
import { brokerAccessKeys } from './access-keys';
import { brokerMetricsKeys, brokerTransactionKeys } from './broker-service-keys';
import { brokerThreadKeys } from './broker-thread-keys';
import { liteKeys } from './lite-keys';
import { rejectedBrokerKeys } from './rejected-keys';

/** Broker keys, excluding the store keys. @source BrokerConfig, AuthConfig */
export const brokerKeys = {
  ...brokerIdentityKeys,
  ...brokerModeKeys,
  ...registrationKeys,
  ...brokerThreadKeys,
  ...brokerConsumerKeys,
  ...brokerPopKeys,
  ...liteKeys,
  ...brokerTransactionKeys,
  ...brokerAccessKeys,
  ...brokerMetricsKeys,
  ...rejectedBrokerKeys,
};
