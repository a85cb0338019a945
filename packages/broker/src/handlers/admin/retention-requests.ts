import { isLmqTopic } from '@batonmq/broker-store/internals';
import { decodeMessage, parseLiteQueueName } from '@batonmq/message';
import { RESERVE_TIME, Requests, type Retention } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { bytesFrom } from '../../core/kept/kept-catalog';
import { sampleSizes } from '../../core/kept/message-size';
import { masterOnly } from '../topic-requests';

const MAX_LARGEST = 100;

interface Usage {
  logBytes: number;
  keptBytes: number;
  readonly queueIds: number[];
}

/** The requests of `mqadmin retention` and `mqadmin keepFiles`. */
export function routeRetentionRequests(core: BrokerCore): void {
  const { requests, role, kept, queues, budgets, loadWaits } = core;
  requests.handle(
    Requests.GetRetention,
    loadWaits.reporting(async ({ header, reply }) => reply({}, await describe(core, header.topic))),
  );

  requests.handle(Requests.SetKeptFiles, ({ header: { isOn }, request }) => {
    masterOnly(role);
    const refuse = (remark: string): RequestRejected => new RequestRejected(ResponseCode.ILLEGAL_OPERATION, remark);
    if (isOn && queues.hasBucket) throw refuse('this broker has tiered storage, whose bucket is its only archive');
    const [reserving] = kept.retention.topics.keys();
    if (!isOn && kept.switch.isOn && reserving !== undefined) {
      throw refuse(`the ${RESERVE_TIME} of ${reserving} would no longer apply; remove it from all topics first`);
    }
    return budgets.holding(request, async () => {
      await kept.switch.set({ isOn });
      core.store.cleanSoon();
      return { code: ResponseCode.SUCCESS };
    });
  });
}

async function describe(core: BrokerCore, named: string | undefined): Promise<Retention> {
  const { store, kept, queues, topics, config } = core;
  if (named !== undefined && topics.get(named) === undefined) {
    throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `this replica group has no topic ${named}`);
  }
  const usages = await measure(core, named);
  const reserving = kept.retention.topics;
  const always = new Set(named === undefined ? reserving.keys() : [named]);
  for (const name of always) usages.getOrInsert(name, { logBytes: 0, keptBytes: 0, queueIds: [] });

  const sorted = [...usages].sort(([, a], [, b]) => b.logBytes + b.keptBytes - a.logBytes - a.keptBytes);
  const listed: Retention['topics'][number][] = [];
  for (const [topic, usage] of sorted.filter(([name], at) => at < MAX_LARGEST || always.has(name))) {
    listed.push({
      topic,
      reserveHours: reserving.get(topic),
      oldestMs: await oldestMsOf(core, topic, usage.queueIds),
      logBytes: Math.round(usage.logBytes),
      keptBytes: Math.round(usage.keptBytes),
    });
  }
  return {
    keepsFiles: kept.switch.isOn,
    hasTieredStorage: queues.hasBucket,
    brokerHours: config.fileReservedTime,
    logBytes: store.log.maxOffset() - Math.max(0, store.log.minOffset()),
    keptBytes: kept.files.catalog.bytes,
    keptFileCount: kept.files.catalog.segments.length,
    topics: listed,
    omitted: usages.size - listed.length,
  };
}

/** The records of LMQs count for the topics that they were sent to. */
async function measure({ store, kept, queues }: BrokerCore, named: string | undefined): Promise<Map<string, Usage>> {
  const usages = new Map<string, Usage>();
  const usageOf = (topic: string): Usage =>
    usages.getOrInsertComputed(topic, () => ({ logBytes: 0, keptBytes: 0, queueIds: [] }));
  const isAsked = (topic: string): boolean => named === undefined || topic === named;

  await store.reads.forEach(store.topicQueues, ({ topic, queueId, minOffset, maxOffset }) => {
    if (!isAsked(topic) || Math.min(minOffset, queues.minOffsetInQueue(topic, queueId)) >= maxOffset) return;
    const sizes = sampleSizes(store, topic, queueId, minOffset, maxOffset);
    const usage = usageOf(topic);
    usage.logBytes += ((maxOffset - minOffset) * sizes.reduce((a, b) => a + b)) / sizes.length;
    usage.queueIds.push(queueId);
  });
  const { catalog } = kept.files;
  await store.reads.forEach(catalog.names(), (name) => {
    const topic = parseLiteQueueName(name)?.parent ?? name;
    if (!isAsked(topic) || isLmqTopic(topic)) return;
    for (const part of catalog.partsIn(name)) usageOf(topic).keptBytes += bytesFrom(part, part.from);
  });
  return usages;
}

/** A message that cannot be read counts with the earliest time that it can have. */
async function oldestMsOf(
  { queues }: BrokerCore,
  topic: string,
  queueIds: readonly number[],
): Promise<number | undefined> {
  let oldestMs = Infinity;
  for (const queueId of queueIds) {
    const read = (): number => {
      const { chunks, release } = queues.getMessages(topic, queueId, queues.minOffsetInQueue(topic, queueId), 1, 1);
      const storedMs = chunks[0] === undefined ? Infinity : decodeMessage(chunks[0]).storeTimestamp;
      release?.();
      return storedMs;
    };
    oldestMs = Math.min(oldestMs, await queues.complete(read).catch(() => queues.earliestTime(topic, queueId)));
  }
  return oldestMs > 0 && oldestMs < Infinity ? oldestMs : undefined;
}
