import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type RequestRouter } from '@batonmq/remoting';
import { groupNameProblem, propertyOf, javaHash } from '@batonmq/message';
import type { BrokerCore } from '../../core/core';
import type { StartOffset } from '../../core/offsets/consumer-offsets';

type Deps = Pick<
  BrokerCore,
  'host' | 'store' | 'loadWaits' | 'topics' | 'offsets' | 'offsetChanges' | 'clients' | 'role' | 'groups' | 'limits'
>;

/** Maximum number of queue entries per response. Each requires a commit log read. */
const MAX_ENTRIES = 1000;
/** The widest row of offsets. */
const MAX_CLONED_QUEUES = 131_072;

/**
 * Handlers that list producers and queue entries (broker.md 11).
 * @source AdminBrokerProcessor
 */
export function overviews(router: RequestRouter, core: Deps): void {
  const { host, store, topics, offsets, clients, loadWaits } = core;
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
