import { brokerAddresses } from '@batonmq/config';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type RequestRouter } from '@batonmq/remoting';
import { groupNameProblem, propertyOf, javaHash } from '@batonmq/message';
import type { BrokerCore } from '../../core/core';
import { Backlogs } from '../../core/offsets/backlogs';
import type { StartOffset } from '../../core/offsets/consumer-offsets';

type Deps = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'store'
  | 'queues'
  | 'loadWaits'
  | 'lag'
  | 'topics'
  | 'offsets'
  | 'offsetChanges'
  | 'clients'
  | 'popSubscriptions'
  | 'role'
  | 'traffic'
  | 'rates'
  | 'groups'
  | 'limits'
>;

/** Maximum number of queue entries per response. Each requires a commit log read. */
const MAX_ENTRIES = 1000;
/** The widest row of offsets. */
const MAX_CLONED_QUEUES = 131_072;

/**
 * Handlers that list producers, consumer lag and queue entries (broker.md 11).
 * @source AdminBrokerProcessor
 */
export function overviews(router: RequestRouter, core: Deps): void {
  const { host, config, store, topics, offsets, clients, loadWaits } = core;
  const { brokerName } = config;
  router.handle(Requests.GetAllProducerInfo, ({ reply }) => {
    const bootMs = host.clock.wallMs() - host.clock.monotonicMs();
    const data = [...clients.producerGroups()].map(([group, members]) => [
      group,
      [...members.values()].map(({ clientId, peer, language, version, lastSeenMs }) => {
        const lastUpdateTimestamp = Math.round(bootMs + lastSeenMs);
        return { clientId, remoteIP: `/${peer.remote}`, language, version, lastUpdateTimestamp };
      }),
    ]);
    return reply({}, { data: Object.fromEntries(data) });
  });

  router.handle(
    Requests.GetBrokerConsumeStats,
    loadWaits.reporting(async ({ header: { isOrder: onlyOrdered, withBacklog }, reply }) => {
      const byGroup = new Map<string, object[]>();
      const timeReads: (() => void)[] = [];
      let totalDiff = 0;
      let totalInflightDiff = 0;

      const backlogs = new Backlogs(core);
      for (const { topic, group, queues } of backlogs.all()) {
        const settings = topics.get(topic);
        if (settings === undefined || (onlyOrdered && !settings.order)) continue;

        const offsetTable = new Map<object, object>();
        for (const [queueId, consumerOffset] of queues) {
          const brokerOffset = store.maxOffsetInQueue(topic, queueId);
          const backlog = core.lag.of({ topic, group, queueId }, consumerOffset);
          totalDiff += backlog.lag;
          totalInflightDiff += backlog.inflight;

          const row = {
            brokerOffset,
            consumerOffset,
            lastTimestamp: 0,
            pullOffset: consumerOffset,
            backlog: withBacklog ? backlog : undefined,
          };
          offsetTable.set({ brokerName, queueId, topic }, row);
          timeReads.push(() => {
            if (consumerOffset > 0) row.lastTimestamp = store.timeAt(topic, queueId, consumerOffset - 1);
          });
        }

        const consumeTps = core.rates.perSecond(core.traffic.given.get(topic, group));
        if (!byGroup.has(group)) byGroup.set(group, []);
        byGroup.get(group)?.push({ consumeTps, offsetTable });
      }

      if (!onlyOrdered) totalDiff += backlogs.unlistedMessages;
      await store.reads.forEach(timeReads, (read) => read());
      const consumeStatsList = [...byGroup].map(([group, stats]) => ({ [group]: stats }));
      const brokerAddr = brokerAddresses(config).address;
      return reply({}, { consumeStatsList, brokerAddr, totalDiff, totalInflightDiff });
    }),
  );

  router.handle(
    Requests.QueryConsumeQueue,
    loadWaits.reporting(async ({ header: { topic, queueId, index, count, consumerGroup }, reply }) => {
      if (topics.get(topic) === undefined) {
        throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `topic[${topic}] not exist`);
      }

      const limits = { maxCount: Math.min(MAX_ENTRIES, count), maxBytes: Number.MAX_SAFE_INTEGER };
      const { messages } = await store.reads.complete(() => store.read(topic, queueId, Math.max(0, index), limits));
      const queueData = messages.map(({ physicalOffset, totalSize, properties }) => {
        const tags = propertyOf(properties, 'TAGS');
        const tagsCode = tags === undefined ? 0 : javaHash(tags);
        return { physicOffset: physicalOffset, physicSize: totalSize, tagsCode, eval: false };
      });
      const minQueueIndex = store.minOffsetInQueue(topic, queueId);
      const maxQueueIndex = store.maxOffsetInQueue(topic, queueId);
      const subscriptionData = clients.consumerGroup(consumerGroup ?? '')?.subscriptions.get(topic);
      // There are no precomputed filter bitmaps; RocketMQ reports that as the text `null`.
      const filterData = subscriptionData ? 'null' : consumerGroup && `${consumerGroup}@${topic} is not online!`;
      return reply({}, { subscriptionData, filterData, queueData, maxQueueIndex, minQueueIndex });
    }),
  );

  router.handle(Requests.ResetMasterFlushOffset, () => {
    const why = 'slaves compare their logs with the master’s by epochs, and keep no offset that could be reset';
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, why);
  });

  router.handle(Requests.CloneGroupOffset, async ({ header: { srcGroup, destGroup, topic }, request }) => {
    if (core.role.current !== 'master') {
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'only the master can clone offsets: this broker is a slave');
    }
    const problem = core.groups.get(destGroup) === undefined ? groupNameProblem(destGroup) : undefined;
    if (problem !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problem);
    const targets: StartOffset[] = [];
    for (const one of offsets.all()) {
      if (one.group !== srcGroup || (topic && one.topic !== topic)) continue;
      for (const [queueId, offset] of one.queues) targets.push({ topic: one.topic, group: destGroup, queueId, offset });
      if (targets.length > MAX_CLONED_QUEUES) {
        throw new RequestRejected(
          ResponseCode.INVALID_PARAMETER,
          `more than ${MAX_CLONED_QUEUES} queues: name a topic`,
        );
      }
    }
    core.limits.of(request).resets(targets);
    await core.offsetChanges.reset(targets, false);
    return { code: ResponseCode.SUCCESS };
  });
}
