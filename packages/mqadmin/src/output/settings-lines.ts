import type { GroupConfig, TopicConfig } from '@batonmq/admin';

const GROUP_FIELDS = [
  'groupName',
  'consumeEnable',
  'consumeFromMinEnable',
  'consumeBroadcastEnable',
  'consumeMessageOrderly',
  'retryQueueNums',
  'retryMaxTimes',
  'groupRetryPolicy',
  'brokerId',
  'whichBrokerWhenConsumeSlowly',
  'notifyConsumerIdsChangedEnable',
  'groupSysFlag',
  'consumeTimeoutMinute',
  'subscriptionDataSet',
  'attributes',
];
const TOPIC_FIELDS = [
  'topicName',
  'readQueueNums',
  'writeQueueNums',
  'perm',
  'topicFilterType',
  'topicSysFlag',
  'order',
  'attributes',
];
const POLICY_FIELDS = ['type', 'exponentialRetryPolicy', 'customizedRetryPolicy'];

const fieldsOf = (value: object, names = Object.keys(value)): string =>
  names.map((name) => `${name}=${javaText((value as Record<string, unknown>)[name] ?? null)}`).join(', ');

function javaText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(javaText).join(', ')}]`;
  return typeof value === 'object' && value !== null ? `{${fieldsOf(value)}}` : String(value);
}

/** The last line of `updateSubGroup`, by which scripts recognize success. @source SubscriptionGroupConfig.toString */
export function groupLine(config: GroupConfig): string {
  const groupRetryPolicy = `GroupRetryPolicy{${fieldsOf(config.groupRetryPolicy ?? { type: 'CUSTOMIZED' }, POLICY_FIELDS)}}`;
  return `SubscriptionGroupConfig{${fieldsOf({ ...config, groupRetryPolicy }, GROUP_FIELDS)}}`;
}

/** The last line of `updateTopic`. @param attributes as given on the command line @source TopicConfig.toString */
export function topicLine(config: Omit<TopicConfig, 'attributes'>, attributes = ''): string {
  const perm = ['R', 'W', 'X'].map((letter, index) => (config.perm & (4 >> index) ? letter : '-')).join('');
  const shown = { topicFilterType: 'SINGLE_TAG', ...config, perm, attributes: `{${attributes.replaceAll(',', ', ')}}` };
  return `TopicConfig [${fieldsOf(shown, TOPIC_FIELDS)}]`;
}
