import { NameServers, Routes, queueOfHash } from '@batonmq/cluster-client';
import { yieldToEventLoop } from '@batonmq/host/internals';
import { liteQueueName } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { committedOf } from '../cursors/cursor';
import type { LiteService } from '../lite-service';
import { invalid } from '../topics/catalog';

const MAX_LISTED_LITE_TOPICS = 10_000;
const MAX_LISTED_CLIENTS = 1000;

export const adminRequests = [
  Requests.GetBrokerLiteInfo,
  Requests.GetParentTopicInfo,
  Requests.GetLiteTopicInfo,
  Requests.GetLiteClientInfo,
  Requests.GetLiteGroupInfo,
  Requests.TriggerLiteDispatch,
];

/** Registers the handlers of {@link adminRequests} (news-5.5.md 3.8). @source LiteManagerProcessor */
export function routeAdminRequests(service: LiteService): void {
  routeTopicRequests(service);
  routeGroupRequests(service);
}

function routeTopicRequests(service: LiteService): void {
  const { core, catalog, settings } = service;
  const { requests, store, host } = core;
  const routes = new Routes(host, new NameServers(core.remoting, () => settings.namesrvAddr, { timeoutMs: 1000 }));
  core.topics.onDeleted((topic) => routes.invalidate(topic));

  requests.handle(Requests.GetBrokerLiteInfo, ({ reply }) => {
    const { state } = service.requireMaster();
    const groupMeta = new Map<string, string[]>();
    let offsetTableSize = 0;
    for (const { parent, name } of catalog.groups()) {
      groupMeta.getOrInsert(parent, []).push(name);
      offsetTableSize += catalog.count(`${parent}@${name}`);
    }
    return reply(
      {},
      {
        storeType: 'default',
        maxLmqNum: settings.maxLmqConsumeQueueNum,
        currentLmqNum: catalog.count(),
        liteSubscriptionCount: state.totals.subscriptions,
        orderInfoCount: [...state.sessionsOf()].reduce((sum, { blockedCount }) => sum + blockedCount, 0),
        cqTableSize: store.lmqs.count(),
        offsetTableSize,
        eventMapSize: state.totals.clients,
        topicMeta: Object.fromEntries(catalog.parents().map((parent) => [parent, catalog.expirationMinutes(parent)])),
        groupMeta: Object.fromEntries(groupMeta),
      },
    );
  });

  requests.handle(Requests.GetParentTopicInfo, ({ header: { topic }, reply }) => {
    catalog.requireParent(topic);
    const groups = catalog.groups(topic).map(({ name }) => name);
    return reply(
      {},
      {
        topic,
        ttl: catalog.expirationMinutes(topic),
        groups,
        lmqNum: catalog.count(),
        liteTopicCount: catalog.count(topic),
      },
    );
  });

  requests.handle(Requests.GetLiteTopicInfo, async ({ header: { parentTopic, liteTopic }, request, reply }) => {
    catalog.requireParent(parentTopic);
    // First, so that no list of subscribers waits for a name server.
    const route = await core.budgets.holding(request, async () => {
      const found = await routes.of(parentTopic).catch(() => undefined);
      await yieldToEventLoop(core.host.timers);
      return found;
    });
    const { state } = service.requireMaster();
    const { queue, first, end } = catalog.bounds(parentTopic, liteTopic);
    const subscriber = [...state.sessionsOf(parentTopic)].flatMap((session) => {
      const ids = session.group.isWildcard ? ['*'] : [...session.subscribersOf(liteTopic)].map(({ id }) => id);
      return ids.map((clientId) => ({ clientId, group: session.group.name }));
    });
    const topicOffset = {
      minOffset: first,
      maxOffset: end,
      lastUpdateTimestamp: first < end ? core.queues.latestTimeAt(queue, 0, end - 1) : 0,
    };
    const shardingToBroker = route === undefined || queueOfHash(route, liteTopic)?.brokerName === settings.brokerName;
    return reply({}, { parentTopic, liteTopic, subscriber, topicOffset, shardingToBroker });
  });
}

function routeGroupRequests(service: LiteService): void {
  const { core, catalog } = service;
  const { requests, store, host } = core;

  requests.handle(Requests.GetLiteClientInfo, ({ header: { parentTopic, group, clientId, maxCount }, reply }) => {
    const { state } = service.requireMaster();
    catalog.requireParent(parentTopic);
    catalog.requireGroup(group, parentTopic);
    const client = state.sessionOf(group)?.clients.get(clientId);
    const names = [...(client?.liteTopics ?? [])].slice(0, Math.min(Math.max(0, maxCount), MAX_LISTED_LITE_TOPICS));
    return reply(
      {},
      {
        parentTopic,
        group,
        clientId,
        lastConsumeTime: 0,
        lastAccessTime:
          client === undefined ? 0 : Math.round(host.clock.wallMs() - host.clock.monotonicMs() + client.seenMs),
        liteTopicCount: client?.liteTopics.size ?? -1,
        liteTopicSet: names.map((name) => liteQueueName(parentTopic, name)),
      },
    );
  });

  requests.handle(
    Requests.GetLiteGroupInfo,
    core.loadWaits.reporting(async ({ header: { group: name, liteTopic, topK }, request, peer, reply }) => {
      const { state, lag } = service.requireMaster();
      const group = catalog.requireGroup(name);

      // Binding a group to a topic requires no permission on that topic.
      const readParent = commandOf(Requests.GetParentTopicInfo.request({ topic: group.parent }));
      if (core.tenants.access?.alsoAllows(request, peer.remote, readParent) === false) {
        throw new RequestRejected(
          ResponseCode.NO_PERMISSION,
          `the lag of ${name} also requires Get on Topic:${group.parent}`,
        );
      }

      const connected = [...(state.sessionOf(name)?.clients.values() ?? [])].filter((client) => !client.peer.closed);
      const batonClients = connected.slice(0, MAX_LISTED_CLIENTS).map(({ id }) => id);
      const common = { group: name, parentTopic: group.parent, batonClients };

      if (!liteTopic) {
        if (topK < 1) throw invalid(`topK must be at least 1, not ${topK}`);
        await lag.load([group]);
        const { measuredAt, isOutdated = false, lagCountTopK, lagTimestampTopK, ...totals } = lag.of(group);
        const top = { lagCountTopK: lagCountTopK.slice(0, topK), lagTimestampTopK: lagTimestampTopK.slice(0, topK) };
        return reply({}, { ...common, ...totals, ...top, batonMeasuredAt: isOutdated ? 0 : measuredAt });
      }

      return store.reads.complete(() => {
        const { queue, first, end, cursor } = state.cursors.get(group, liteTopic);
        const consumerOffset = committedOf(cursor);
        const timeAt = (offset: number): number =>
          offset >= first && offset < end ? core.queues.latestTimeAt(queue, 0, offset) : -1;
        return reply(
          {},
          {
            ...common,
            liteTopic,
            batonMeasuredAt: host.clock.wallMs(),
            totalLagCount: end - consumerOffset,
            earliestUnconsumedTimestamp: timeAt(consumerOffset),
            liteTopicOffsetWrapper: { brokerOffset: end, consumerOffset, lastTimestamp: timeAt(consumerOffset - 1) },
          },
        );
      });
    }),
  );

  requests.handle(Requests.TriggerLiteDispatch, ({ header: { group, clientId }, reply }) => {
    catalog.requireGroup(group);
    const session = service.requireMaster().state.sessionOf(group);
    const names = new Set<string>();
    for (const { id, liteTopics, inbox } of session?.clients.values() ?? []) {
      if (clientId && id !== clientId) continue;
      for (const liteTopic of liteTopics) names.add(liteTopic);
      inbox.wake();
    }
    // Once each, because a recheck visits all subscribers.
    for (const liteTopic of names) session?.recheck(liteTopic);
    return reply({});
  });
}
