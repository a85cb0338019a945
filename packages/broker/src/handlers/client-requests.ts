import { brokerAddresses } from '@batonmq/config';
import { Requests, ForwardingHeader, validNames, type ConsumerData, type HeartbeatData } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type RequestRouter } from '@batonmq/remoting';
import { isSignedByNode } from '@batonmq/remoting/internals';
import { RETRY_PREFIX } from '@batonmq/message';
import type { BrokerCore } from '../core/core';
import { ifRoom, type Charges } from '../core/limits/table-limits';
import { ensureTopic } from '../core/topics/create-topic';
import type { ClientConnection } from '../core/clients/client-registry';
import { differingTopics } from '../core/clients/differing-topics';
import type { ReplicatedLocks } from '../core/locks/replicated-locks';

export type ClientRequestDeps = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'clients'
  | 'groups'
  | 'topics'
  | 'role'
  | 'filters'
  | 'tenants'
  | 'budgets'
  | 'limits'
  | 'popSubscriptions'
  | 'symptoms'
>;

/**
 * Registers the handlers for heartbeats, connection lists and queue locks (broker.md 8, 9).
 * @source ClientManageProcessor, ConsumerManageProcessor
 */
export function routeClientRequests(router: RequestRouter, deps: ClientRequestDeps, locks: ReplicatedLocks): void {
  const { clients, tenants, budgets } = deps;

  router.handle(Requests.Heartbeat, ({ header: { confirmsChecks }, body, peer, request, reply }) => {
    const accepts = (consumer: ConsumerData): boolean => acceptConsumer(deps, consumer, deps.limits.of(request));
    const { language, version } = request;
    const reason = heartbeatProblem(body);
    if (reason !== undefined) {
      deps.host.log.warn({ client: peer.remote, language, version, reason }, 'cannot understand a heartbeat');
    }
    const principal = tenants.principalOf(request, peer);
    const payer = budgets.payerOf(request);
    const clientAddress = ForwardingHeader.field(request, 'bornAt');
    const isProxy = isSignedByNode(request);
    clients.heartbeat(
      body,
      { peer, language, version, principal, payer, clientAddress, isProxy, confirmsChecks },
      accepts,
    );
    // Always report a change. Otherwise clients omit subscriptions from later heartbeats, which would clear them here.
    return reply({ supportsV2: true, subscriptionsChanged: true });
  });

  router.handle(Requests.ReportSubscriptions, ({ body, peer, request }) => {
    const payer = budgets.payerOf(request);
    if (body.rejections !== undefined) deps.symptoms.proxyRejections.report(peer, body.rejections);
    for (const { group, topics, members } of body.groups) {
      deps.popSubscriptions.report(peer, group, topics, payer, members);
      // RocketMQ's tools find a group, and the brokers to ask about it, by its retry topic.
      const isKnown = members !== undefined && deps.groups.get(group) !== undefined;
      if (isKnown) acceptConsumer(deps, { groupName: group }, deps.limits.of(request));
    }
    return { code: ResponseCode.SUCCESS };
  });

  router.handle(Requests.UnregisterClient, ({ header, peer }) => {
    clients.unregister(peer, header.producerGroup, header.consumerGroup);
    return { code: ResponseCode.SUCCESS };
  });

  router.handle(Requests.CheckClientConfig, ({ body }) => {
    deps.filters.compile(body.subscriptionData?.expressionType, body.subscriptionData?.subString);
    return { code: ResponseCode.SUCCESS };
  });

  router.handle(Requests.GetConsumerListByGroup, ({ header: { consumerGroup, comparedTopic }, reply }) => {
    const state = clients.consumerGroup(consumerGroup);
    if (state === undefined) {
      // A push consumer of a missing group gets no further than this, and the response is the same as after a restart.
      if (deps.groups.get(consumerGroup) === undefined) {
        deps.host.diagnostics.rejections.add({
          request: Requests.GetConsumerListByGroup.name,
          code: 'SUBSCRIPTION_GROUP_NOT_EXIST',
          ...validNames(undefined, consumerGroup),
        });
      }
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `no consumer for this group, ${consumerGroup}`);
    }
    const consumerIdList = [...new Set([...state.connections.values()].map((one) => one.clientId))];
    const comparison =
      comparedTopic === undefined ? {} : compareSubscriptions(state.connections.values(), comparedTopic);
    return reply(comparison, { consumerIdList });
  });

  router.handle(Requests.GetConsumerConnectionList, ({ header: { consumerGroup, withComparison }, reply }) => {
    const state = clients.consumerGroup(consumerGroup);
    const proxied = deps.popSubscriptions.reportedMembers(consumerGroup).map(({ members }) => members);
    const settings = state ?? proxied[0];
    if (settings === undefined) {
      throw new RequestRejected(ResponseCode.CONSUMER_NOT_ONLINE, `the consumer group[${consumerGroup}] not online`);
    }
    const subscriptions = proxied.flatMap((one) => Object.entries(one.subscriptionTable));
    const subscriptionTable = Object.fromEntries([...subscriptions, ...(state?.subscriptions ?? [])]);
    const { consumeType, messageModel, consumeFromWhere } = settings;
    // A gRPC client can have sessions at several proxies.
    const byClientId = new Map(proxied.flatMap((one) => one.connectionSet).map((one) => [one.clientId, one]));
    const connectionSet = [...connectionList(state?.connections.values() ?? []), ...byClientId.values()];
    // A proxy reports the subscriptions of its gRPC clients as one table, so they cannot be compared here.
    const comparison = withComparison && state && proxied.length === 0 && { differingTopics: differingTopics(state) };
    const popping = [...subscriptions, ...(state?.consumeType === 'CONSUME_POP' ? state.subscriptions : [])];
    const hasPopping = proxied.length > 0 || popping.length > 0;
    const popped = withComparison && hasPopping && { poppedTopics: popping.map(([topic]) => topic) };
    return reply(
      {},
      { connectionSet, subscriptionTable, consumeType, messageModel, consumeFromWhere, ...comparison, ...popped },
    );
  });

  router.handle(Requests.GetProducerConnectionList, ({ header: { producerGroup }, reply }) => {
    const members = clients.producerGroup(producerGroup);
    if (members === undefined) {
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `the producer group[${producerGroup}] not exist`);
    }
    return reply({}, { connectionSet: connectionList(members.values()) });
  });

  router.handle(Requests.LockBatchMq, ({ header: { connectedTo }, body, peer, request, reply }) => {
    if (!deps.role.isMaster) {
      throw new RequestRejected(ResponseCode.SYSTEM_BUSY, '[REJECTREQUEST]system busy: only the master grants locks');
    }
    const { consumerGroup, clientId, mqSet } = body;
    // No budget may refuse a renewal, so nothing else of the parsed body waits for the replicas.
    const queues = mqSet.map(({ topic, brokerName, queueId }) => ({ topic, brokerName, queueId }));
    const endsWith = connectedTo === brokerAddresses(deps.config).address ? peer : undefined;
    const isAsked = connectedTo !== undefined;
    const granted = locks.lock({ group: consumerGroup, clientId, queues, payer: budgets.payerOf(request), endsWith });
    return granted.then(({ held, isRenewal }) => reply(isAsked ? { isRenewal } : {}, { lockOKMQSet: held }));
  });

  router.handle(Requests.UnlockBatchMq, ({ body }) => {
    const { consumerGroup, clientId, mqSet: queues } = body;
    locks.unlock(consumerGroup, clientId, queues);
    return { code: ResponseCode.SUCCESS };
  });
}

/**
 * Creates a consumer's group and retry topic if needed (broker.md 8.2). Returns false if the group cannot be created.
 */
function acceptConsumer(deps: ClientRequestDeps, consumer: Pick<ConsumerData, 'groupName'>, charges: Charges): boolean {
  const { groups, topics, role } = deps;
  // A slave accepts all consumers, because it may become master before the next heartbeat.
  if (!role.isMaster) return true;
  // A limit must not end the registrations of the heartbeat's other groups. A pull reports it.
  const group = ifRoom(() => groups.find(consumer.groupName, charges));
  if (group === undefined) return false;
  if (group.retryQueueNums > 0) {
    ifRoom(() => ensureTopic(topics, RETRY_PREFIX + consumer.groupName, group.retryQueueNums, charges));
  }
  return true;
}

const HEARTBEAT_MEMBERS = ['clientID', 'consumerDataSet', 'producerDataSet', 'heartbeatFingerprint', 'withoutSub'];

/** RocketMQ responds to such a heartbeat with success, so only the log can tell why its client gets no messages. */
function heartbeatProblem(body: HeartbeatData): string | undefined {
  const groups = [...body.producerDataSet, ...body.consumerDataSet];
  const unknown = groups.length === 0 && Object.keys(body).find((name) => !HEARTBEAT_MEMBERS.includes(name));
  if (unknown) return `it names no group, but has the unknown member ${unknown.slice(0, 100)}`;
  if (body.clientID === '') return 'it has no clientID';
  if (groups.some(({ groupName }) => groupName === '')) return 'a group has no groupName';
  for (const { groupName, messageModel, subscriptionDataSet } of body.consumerDataSet) {
    if (subscriptionDataSet.some(({ topic }) => topic === '')) return `a subscription of ${groupName} has no topic`;
    if (!['CLUSTERING', 'BROADCASTING', 'LITE_SELECTIVE'].includes(messageModel)) {
      return `${groupName} has the unknown messageModel ${messageModel.slice(0, 100)}`;
    }
  }
  return undefined;
}

const connectionList = (connections: Iterable<ClientConnection>) =>
  [...connections].map(({ clientId, peer, language, version }) => ({
    clientId,
    clientAddr: peer.remote,
    language,
    version,
  }));

function compareSubscriptions(members: Iterable<ClientConnection>, topic: string) {
  const filters = new Set<number>();
  let unsubscribedCount = 0;
  for (const { topics, filterHashes } of members) {
    const hash = filterHashes[topics.indexOf(topic)];
    if (hash === undefined) unsubscribedCount += 1;
    else filters.add(hash);
  }
  return { filterCount: filters.size, unsubscribedCount };
}
