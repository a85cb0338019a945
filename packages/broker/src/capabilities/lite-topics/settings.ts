import { brokerConfig, part, type ConfigSchema } from '@batonmq/config';

export const keys = part(brokerConfig, 'liteTopics', [
  'brokerName',
  'brokerPermission',
  'enableControllerMode',
  'enableLmq',
  'enableLmqQuota',
  'maxLmqConsumeQueueNum',
  'maxLiteSubscriptionCount',
  'maxPopPollingSize',
  'liteSubscriptionCheckInterval',
  'liteSubscriptionCheckTimeoutMills',
  'liteTtlCheckInterval',
  'minLiteTTl',
  'liteLagCountMetricsEnable',
  'liteLagLatencyMetricsEnable',
  'liteLagLatencyTopK',
  'namesrvAddr',
]);

/** A live view: read the values on use. */
export type LiteSettings = typeof keys extends ConfigSchema<infer T> ? Readonly<T> : never;
