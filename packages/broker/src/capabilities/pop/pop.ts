/**
 * Pop consumption. A consumer receives messages without owning a queue, and acknowledges each one. A message that is
 * not acknowledged within its invisible time is delivered again, also after a failover.
 *
 * The group's consumer offset moves past a message when the message is popped, not when it is acknowledged. From then
 * on, only a checkpoint remembers that the message may need a redelivery:
 *
 * 1. A pop reads messages (read/), and writes a checkpoint that lists their offsets (in-flight/). The checkpoint is a
 *    timer message, which is due shortly before the invisible time ends.
 * 2. Each ack is a timer message too, which is due just after its checkpoint (requests/, records/).
 * 3. The timer delivers both to the revive topic. The master matches them there, and copies each message without an ack
 *    to the group's retry topic (revive/). RocketMQ calls this reviving the message.
 * 4. Later pops read the retry topic as well as the original one.
 *
 * Two rules prevent a loss. The consumer offset is committed only when the checkpoints of all earlier messages are
 * flushed and replicated (`InFlightBatches`). And retention keeps a popped message until its checkpoint is processed
 * (retention/). If an ack is lost instead, the message is delivered twice, which is allowed.
 *
 * The consumer offset therefore does not show the messages that await their ack. They are listed for the lag (lag/).
 *
 * Ordered pops have no checkpoints, because a copy in the retry topic would change the order. They lock the queue for
 * one batch at a time, and the consumer offset moves only with the acks (ordered/).
 *
 * This file connects pop to the broker. `PopService` connects the parts of pop to each other.
 */
import { isLmqTopic } from '@batonmq/broker-store/internals';
import { readableQueues } from '@batonmq/cluster-client';
import { brokerConfig, part } from '@batonmq/config';
import { yieldToEventLoop } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { holdNameOf } from '../../state/state-runtime';
import { ensureTopic } from '../../core/topics/create-topic';
import { CheckpointSearch } from './lookup/checkpoint-search';
import { AssignedRoutes } from './modes/assigned-routes';
import { RequestModes } from './modes/request-modes';
import { popMetrics } from './pop-metrics';
import { PopService, type PopDeps } from './pop-service';
import { ModeRequests } from './requests/mode-requests';
import { popRedrive } from './requests/redrive';
import { POPPED_STATE, PoppedRetention } from './retention/popped-retention';

const keys = part(brokerConfig, 'pop', [
  'brokerName',
  'brokerClusterName',
  'brokerPermission',
  'namesrvAddr',
  'timerWheelEnable',
  'timerMaxDelaySec',
  'clearRetryTopicWhenDeleteTopic',
  'popPollingSize',
  'maxPopPollingSize',
  'popLongPollingForceNotifyInterval',
  'reviveQueueNum',
  'reviveInterval',
  'enablePopBufferMerge',
  'popCkStayBufferTime',
  'popCkStayBufferTimeOut',
  'popCkMaxBufferSize',
  'popCkOffsetMaxQueueSize',
  'initPopOffsetByCheckMsgInMem',
  'retrieveMessageFromPopRetryTopicV1',
  'enableRetryTopicV2',
  'useSeparateRetryQueue',
  'popFromRetryProbability',
  'popFromRetryProbabilityForPriority',
  'priorityOrderAsc',
  'popResponseReturnActualRetryTopic',
  'skipWhenCKRePutReachMaxTimes',
  'serverLoadBalancerEnable',
  'defaultMessageRequestMode',
  'defaultPopShareQueueNum',
  'enablePopMetrics',
]);

const declaration = {
  keys,
  requests: [
    Requests.PopMessage,
    Requests.AckMessage,
    Requests.BatchAckMessage,
    Requests.ChangeMessageInvisibleTime,
    Requests.Notification,
    Requests.PollingInfo,
    Requests.PeekMessage,
    Requests.QueryAssignment,
    Requests.SetMessageRequestMode,
    Requests.GetAllMessageRequestMode,
  ],
  // Checkpoints wait for their invisible time as timer messages.
  requires: ['timers'],
};

type Core = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'store'
  | 'kept'
  | 'role'
  | 'metadata'
  | 'metadataLog'
  | 'topics'
  | 'groups'
  | 'offsets'
  | 'tenants'
  | 'budgets'
  | 'remoting'
  | 'acks'
  | 'traffic'
  | 'symptoms'
  | 'consumeHooks'
  | 'clients'
  | 'popSubscriptions'
  | 'groupStarts'
  | 'givenUp'
  | 'popLookup'
  | 'lag'
  | 'popRedrive'
  | 'requests'
  | 'pendingTimers'
  | 'putHooks'
  | 'metadataSync'
  | 'queues'
  | 'loadWaits'
  | 'limits'
  | 'state'
  | 'filters'
  | 'metrics'
  | 'runtimeInfo'
  | 'importedFile'
  | 'sealedFile'
>;

/**
 * Adds pop consumption (broker.md 14) and server-side queue assignment (9.2). A popped message stays invisible to its
 * group and is redelivered unless it is acked in time. Requires the `timers` capability.
 * @source PopMessageProcessor, PopReviveService
 * @example
 * const broker = new Broker(host, config, [delayLevels, timers, pop]);
 */
export const pop = standardCapability(declaration, (core: Core, settings) => {
  const deps = partsOf(core);
  const service = new PopService(deps, () => settings);
  const { pops, acks, notifications, reviveTopic } = service;
  if (settings.enablePopMetrics) core.metrics.add(...popMetrics(service.counts, service));

  const modes = new RequestModes(core);
  const routes = new AssignedRoutes(core, () => settings.namesrvAddr);
  core.topics.onDeleted((topic) => routes.invalidate(topic));
  const modeRequests = new ModeRequests(
    {
      ...core,
      modes,
      queuesOf: async (topic, { request, peer }) => {
        // An LMQ has no route: its only queue is on the broker that is asked.
        if (core.config.enableLmq && isLmqTopic(topic)) return [{ topic, brokerName: settings.brokerName, queueId: 0 }];
        const route = await routes.of(topic, request).catch(() => undefined);

        // Many requests can wait for the same lookup, and each builds a list of up to 65,536 queues. Yield, so that
        // they do not all run in one event-loop tick.
        await yieldToEventLoop(core.host.timers);
        if (peer.busy) return undefined;
        return route && readableQueues(topic, route);
      },
      clientsOf: (group) => clientsOf(core, group),
    },
    () => settings,
  );

  core.requests.handle(Requests.PopMessage, pops.pop);
  core.requests.handle(Requests.AckMessage, acks.ack);
  core.requests.handle(Requests.BatchAckMessage, acks.batchAck);
  core.requests.handle(Requests.ChangeMessageInvisibleTime, acks.changeInvisibleTime);
  core.requests.handle(Requests.Notification, notifications.notify);
  core.requests.handle(Requests.PollingInfo, notifications.pollingInfo);
  core.requests.handle(Requests.PeekMessage, (incoming) =>
    core.loadWaits.readThrough(incoming, () => notifications.peek(incoming)),
  );

  core.requests.handle(Requests.QueryAssignment, (incoming) =>
    core.budgets.holding(incoming.request, () => modeRequests.assign(incoming)),
  );
  core.requests.handle(Requests.SetMessageRequestMode, modeRequests.set);
  core.requests.handle(Requests.GetAllMessageRequestMode, modeRequests.all);

  const search = new CheckpointSearch(core, service, settings);
  core.popLookup = (message) => search.stateOf(message);
  core.popRedrive = popRedrive(core, service.retryTopics);
  core.lag.pops = {
    nextOffset: ({ topic, group, queueId }) => service.inFlightBatches.next(topic, group, queueId),
    unackedBelow: (queue, end) => service.unacked.below(queue, end),
    heldCount: (queue) => service.unacked.heldCount(queue),
    isComplete: () => service.unacked.isComplete,
  };
  // The needs of their groups include the other popped messages.
  core.kept.pendingWork.set(holdNameOf(POPPED_STATE), () => service.orderInfo.unacked());

  core.topics.reserve({ topicName: reviveTopic, queues: settings.reviveQueueNum, closed: true });
  core.metadataSync.onOffsetsCopied(() => service.recent.copied());
  core.store.onArrival((topic, queueId, maxOffset, tagsCode) => service.arrived(topic, queueId, maxOffset, tagsCode));
  core.state.addLongLived(new PoppedRetention(deps, service, core));
  core.topics.addDependents((topic) => service.retryTopics.dependentsOf(topic));
  core.topics.onDeleted((topic) => service.topicDeleted(topic));
  core.groups.onDeleted((group) => service.groupDeleted(group));
  core.offsets.onReset((reset) => service.offsetReset(reset));

  core.runtimeInfo.add(() => ({
    popParked: String(service.suspended.size),
    popReviveLagMs: String(service.reviveLagMs),
    popRevived: String(service.revivedCount),
  }));

  return {
    beforeLead: (scope) => service.beforeLead(scope),
    lead: (_epoch, scope) => service.lead(scope),
    follow: () => service.follow(),
  };
});

function partsOf(core: Core): PopDeps {
  const { host, store, queues, role, topics, groups, offsets, acks, putHooks, filters, traffic, tenants, budgets } =
    core;
  return {
    host,
    store,
    queues,
    loadWaits: core.loadWaits,
    role,
    topics,
    groups,
    offsets,
    traffic,
    redeliveries: core.symptoms.redeliveries,
    tenants,
    budgets,
    limits: core.limits,
    consumeHooks: core.consumeHooks,
    popSubscriptions: core.popSubscriptions,
    state: core.state,
    pendingTimers: core.pendingTimers,
    orderFile: core.importedFile('consumerOrderInfo.json'),
    compile: (expressionType, expression) => filters.compile(expressionType, expression),
    priorityFactor: (topic, group) =>
      topics.get(topic)?.attributes['message.type'] === 'PRIORITY'
        ? Number(groups.get(group)?.attributes['priority.factor'] ?? 100)
        : 0,
    recordStarts: (starts) => core.groupStarts.record(starts),
    whenStarted: (topic, group) => core.groupStarts.whenSafe(topic, group),
    beforePop: ({ topic, group, queueId, begin }, charges) => {
      core.givenUp.noteRead(topic, group);
      const getsWaiting = begin === 'last' && core.config.initPopOffsetByCheckMsgInMem;
      if (getsWaiting) core.store.reads.attempt(() => core.groupStarts.beginPops(topic, group, queueId, charges));
    },
    makeTopic: (name, queues) => {
      // The pop has normally counted this topic against its user's limit already. If a limit rejects the topic here,
      // the retry is postponed and not lost, because its checkpoint stays in the log.
      const topic = ensureTopic(
        topics,
        name,
        queues,
        core.limits.retryTopics.isCharged(name) ? undefined : core.limits.of(),
      );
      // A client may have created the topic with too few read queues. A retry in a queue beyond those would never be
      // popped, so the missing queues are added.
      if (queues <= topic.readQueueNums) return;
      const wider = { ...topic, readQueueNums: queues, writeQueueNums: Math.max(queues, topic.writeQueueNums) };
      if (!topics.isSystem(name)) core.limits.of().topics([wider]);
      topics.put(wider);
    },
    // Wait for the slaves only in controller mode. In a classic group no slave becomes master, so waiting protects
    // nothing, and a dead slave would stop all consumers.
    whenConfirmed: (logEnd, done) =>
      acks.whenSafe(logEnd, core.config.enableControllerMode, ({ code, remark = `code ${code}` }) =>
        done(code === ResponseCode.SUCCESS ? undefined : remark),
      ),
    put: (message) => {
      const placed = acks.rejection() ?? putHooks.place(message);
      if ('code' in placed) return placed.remark ?? `code ${placed.code}`;
      const put = store.putDerived(placed);
      return put.status === 'PUT_OK' ? put.endOffset : put.reason;
    },
    // An ack that is stored but not yet replicated still succeeds: at worst the message is redelivered.
    whenSafe: (logEnd) =>
      new Promise((resolve) =>
        acks.whenSafe(logEnd, true, ({ code, remark = '', stored }) =>
          resolve(stored ? { code: ResponseCode.SUCCESS } : { code, remark }),
        ),
      ),
  };
}

function clientsOf({ clients }: Core, group: string): string[] | undefined {
  const connections = clients.consumerGroup(group)?.connections.values();
  return connections === undefined ? undefined : [...connections].map(({ clientId }) => clientId);
}
