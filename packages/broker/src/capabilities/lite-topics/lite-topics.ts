import { Requests } from '@batonmq/protocol';
import {
  decodeRequest,
  type RemotingCommand,
  type RequestHandler,
  type RequestType,
  type TypedHandler,
} from '@batonmq/remoting';
import { standardCapability } from '../../capability';
import { LiteService, type Core } from './lite-service';
import { liteMetrics } from './metrics';
import { AckRequests } from './requests/ack-requests';
import { adminRequests, routeAdminRequests } from './requests/admin-requests';
import { PopRequests } from './requests/pop-requests';
import { ReadRequests } from './requests/read-requests';
import { RedriveRequests } from './requests/redrive-requests';
import { ResetRequests } from './requests/reset-requests';
import { SubscriptionRequests } from './requests/subscription-requests';
import { keys } from './settings';
import { invalid } from './topics/catalog';

const { AckMessage, ChangeMessageInvisibleTime, Notification, PopMessage, PullMessage, SearchOffsetByTimestamp } =
  Requests;
const { CloneGroupOffset, InvokeBrokerToResetOffset, RedriveDeadLetters, UpdateConsumerOffset } = Requests;

const declaration = {
  keys,
  requests: [Requests.PopLiteMessage, Requests.LiteSubscriptionCtl, Requests.ResetLiteTopics, ...adminRequests],
};

/**
 * Adds lite topics (news-5.5.md 1): ordered channels under a parent topic, created by their first message and deleted
 * some time after their last one. Each consumer of a lite group subscribes to its own set of them.
 * @example
 * const broker = new Broker(host, config, [delayLevels, liteTopics]);
 */
export const liteTopics = standardCapability(declaration, (core: Core, settings) => {
  const service = new LiteService(core, settings);
  const pops = new PopRequests(service);
  const acks = new AckRequests(service);
  const reads = new ReadRequests(service);
  core.requests.handle(Requests.PopLiteMessage, pops.pop);
  core.requests.handle(Requests.LiteSubscriptionCtl, new SubscriptionRequests(service).handle);
  core.requests.handle(Requests.ResetLiteTopics, new ResetRequests(service).reset);
  routeAdminRequests(service);

  // Older requests address a lite topic with a further header field.
  const variants = new Map([
    variant(AckMessage, (request) => AckMessage.header.field(request, 'liteTopic'), acks.ack),
    variant(
      ChangeMessageInvisibleTime,
      (request) => ChangeMessageInvisibleTime.header.field(request, 'liteTopic'),
      acks.changeInvisibleTime,
    ),
    variant(Notification, (request) => Notification.header.field(request, 'isLiteConsumer'), pops.notify),
    variant(PullMessage, (request) => PullMessage.header.field(request, 'liteTopic'), reads.pull),
    variant(
      SearchOffsetByTimestamp,
      (request) => SearchOffsetByTimestamp.header.field(request, 'liteTopic'),
      reads.searchOffset,
    ),
    variant(
      RedriveDeadLetters,
      (request) => service.catalog.group(RedriveDeadLetters.header.field(request, 'group') ?? ''),
      new RedriveRequests(service).redrive,
    ),
    // A proxy that could not look the group up would otherwise give one consumer the messages of all lite topics.
    variant(
      PopMessage,
      (request) => service.catalog.group(PopMessage.header.field(request, 'consumerGroup') ?? ''),
      ({ header }) => Promise.reject(invalid(`${header.consumerGroup} is a lite group; use a lite consumer`)),
    ),
    // The progress of a lite group is in its cursors, which consumer offsets do not move.
    variant(
      InvokeBrokerToResetOffset,
      (request) => service.catalog.group(InvokeBrokerToResetOffset.header.field(request, 'group') ?? ''),
      ({ header }) => Promise.reject(hasNoOffsets(header.group)),
    ),
    variant(
      UpdateConsumerOffset,
      (request) => {
        const { consumerGroup, topic } = UpdateConsumerOffset.header.of(request);
        return service.catalog.group(consumerGroup)?.parent === topic;
      },
      ({ header }) => Promise.reject(hasNoOffsets(header.consumerGroup)),
    ),
    variant(
      CloneGroupOffset,
      (request) => liteGroupIn(service, CloneGroupOffset.header.of(request)),
      ({ header }) => Promise.reject(hasNoOffsets(liteGroupIn(service, header) ?? '')),
    ),
  ]);
  core.requests.handleMatching((request) => variants.get(request.code)?.(request));
  core.metrics.add(...liteMetrics(service));
  core.lag.liteReaders = () => service.leadership?.lag.readers(service.catalog.groups());
  return service;
});

const liteGroupIn = ({ catalog }: LiteService, groups: { srcGroup: string; destGroup: string }): string | undefined =>
  [groups.srcGroup, groups.destGroup].find((name) => catalog.group(name));

const hasNoOffsets = (group: string) =>
  invalid(`${group} is a lite group and has no offsets by queue; use resetOffsetByTime of BatonMQ's mqadmin`);

/** Returns the code of a request, and a matcher that selects `handle` if `marker` returns something truthy. */
function variant<T extends RequestType>(
  type: T,
  marker: (request: RemotingCommand) => unknown,
  handle: TypedHandler<T>,
) {
  const handler: RequestHandler = (request, peer) => handle(decodeRequest(type, request, peer));
  return [type.code, (request: RemotingCommand) => (marker(request) ? handler : undefined)] as const;
}
