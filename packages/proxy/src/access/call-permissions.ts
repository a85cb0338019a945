import { PROPERTY, LMQ_PREFIX } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import type { RemotingCommand, RequestType, RequestBody, RequestHeader } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { StatusError } from '../errors';
import { groupName, topicName } from '../names';
import type { MessageQueue, Resource, SendMessageRequest, TelemetryCommand } from '../proto/messaging.gen';

interface ResourceNames {
  readonly topic?: Resource | null | undefined;
  readonly group?: Resource | null | undefined;
  readonly messageQueue?: MessageQueue | null | undefined;
}

/** A request with only the fields that its permissions name. */
const command = <T extends RequestType>(
  type: T,
  fields: Partial<RequestHeader<T>>,
  body?: RequestBody<T>,
): RemotingCommand => commandOf(type.request(fields, body));

export const sendTo = (topic: string): RemotingCommand => command(Requests.SendMessageV2, { topic });

export const receiveFrom = (topic: string, consumerGroup: string): RemotingCommand =>
  command(Requests.PopMessage, { topic, consumerGroup });

export const pullFrom = (topic: string, consumerGroup: string): RemotingCommand =>
  command(Requests.PullMessage, { topic, consumerGroup });

/** For a long poll that has outlasted its permission. */
export const revokedError = (topic: string): StatusError =>
  new StatusError('FORBIDDEN', `the permission to receive from ${topic} was revoked`);

/** Each costs a permission check. */
const MAX_DESTINATIONS = 10_000;

/** The topics of a send, and the LMQs that its messages are dispatched to besides. */
function destinationsOf({ messages }: SendMessageRequest): string[] {
  const names = new Set<string>();
  for (const { topic, userProperties } of messages) {
    names.add(topicName(topic));
    for (const name of userProperties[PROPERTY.lmqNames]?.split(',') ?? []) {
      if (name.startsWith(LMQ_PREFIX)) names.add(name);
    }
    if (names.size > MAX_DESTINATIONS) {
      throw new StatusError('BAD_REQUEST', `the request names more than ${MAX_DESTINATIONS} topics and LMQs`, {
        hint: 'split it',
      });
    }
  }
  return [...names];
}

const topicOf = ({ topic, messageQueue }: ResourceNames): string => topicName(messageQueue?.topic ?? topic);
const both = (request: ResourceNames) => ({ topic: topicOf(request), consumerGroup: groupName(request.group) });
const onTopic = (type: RequestType<{ topic?: string }>) => (request: ResourceNames) => [
  command(type, { topic: topicOf(request) }),
];
const onBoth = (type: RequestType<{ topic: string; consumerGroup: string }>) => (request: ResourceNames) => [
  command(type, both(request)),
];

/** The requests that a client with these settings must be allowed. */
export function ofSettings({ settings }: Pick<TelemetryCommand, 'settings'>): RemotingCommand[] {
  if (settings?.publishing) return settings.publishing.topics.map((topic) => sendTo(topicName(topic)));
  if (!settings?.subscription) return [];
  const { group, subscriptions } = settings.subscription;
  const subscriptionDataSet = subscriptions.map(({ topic }) => ({ topic: topicName(topic) }));
  const body = { consumerDataSet: [{ groupName: groupName(group), subscriptionDataSet }] };
  return [command(Requests.Heartbeat, {}, body)];
}

/**
 * Maps each RPC to the equivalent remoting requests, so that one permission table covers both protocols (proxy.md 15).
 * The functions throw StatusError for an invalid resource name.
 */
export const requestsByCall: Readonly<Record<string, (request: never) => readonly RemotingCommand[]>> = {
  Telemetry: ofSettings,
  // These touch the caller's own session only.
  Heartbeat: () => [],
  NotifyClientTermination: () => [],
  QueryRoute: onTopic(Requests.GetRouteInfoByTopic),
  SendMessage: (request: SendMessageRequest) => destinationsOf(request).map(sendTo),
  EndTransaction: onTopic(Requests.EndTransaction),
  RecallMessage: onTopic(Requests.RecallMessage),
  QueryAssignment: (request: ResourceNames) => [command(Requests.QueryAssignment, {}, both(request))],
  ReceiveMessage: onBoth(Requests.PopMessage),
  SyncLiteSubscription: (request: ResourceNames) => [
    command(
      Requests.LiteSubscriptionCtl,
      {},
      { subscriptionSet: [{ action: 'PARTIAL_ADD', topic: topicOf(request), group: groupName(request.group) }] },
    ),
  ],
  PullMessage: onBoth(Requests.PullMessage),
  AckMessage: onBoth(Requests.AckMessage),
  ChangeInvisibleDuration: onBoth(Requests.ChangeMessageInvisibleTime),
  ForwardMessageToDeadLetterQueue: (request: ResourceNames) => [
    command(Requests.ConsumerSendMsgBack, { originTopic: topicOf(request), group: groupName(request.group) }),
  ],
  GetOffset: onBoth(Requests.QueryConsumerOffset),
  UpdateOffset: onBoth(Requests.UpdateConsumerOffset),
  QueryOffset: onTopic(Requests.GetMaxOffset),
};
