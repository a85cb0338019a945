import { RequestCode, ResponseCode } from '@batonmq/remoting';
import type { Consumption, GroupModel, ModelMessage } from '../model/message-model';
import type { TestTopic } from './test-topic';
import type { Fields, WireClient } from './wire-client';

const POLL_MS = 2000;

export interface Subscription {
  /** Appended to the topic name to form the group name. */
  readonly name?: string;
  readonly filter?: { readonly type: 'TAG' | 'SQL92'; readonly expression: string };
  /** The same filter for the model. */
  readonly matches?: (message: ModelMessage) => boolean;
}

/**
 * Starts a consumer group that pulls from any replica, commits, and now and then restarts from its committed offset.
 */
export async function consumeByPull(
  topic: TestTopic,
  { name = 'pull', filter, matches }: Subscription = {},
): Promise<void> {
  const consumerGroup = `${topic.name}-${name}`;
  const client = await topic.createGroup(consumerGroup);
  const model = topic.model.subscribeByPull(consumerGroup, matches);
  // RocketMQ's consumers stay with the master unless they fall far behind. Reads can hide that a slave lags.
  const reader = topic.context.has('high-rate') ? client.to(() => topic.context.masterAddress()) : client;
  const expression = filter && { expressionType: filter.type, subscription: filter.expression };
  for (let queueId = 0; queueId < topic.queues; queueId++) {
    pullQueue(topic, reader, model, { topic: topic.name, consumerGroup, queueId, ...expression });
  }
}

export function pullQueue(
  { context, name: topic, isCompacted }: TestTopic,
  client: WireClient,
  model: GroupModel,
  queue: Fields,
): void {
  const seen = new Map<number, ModelMessage>();
  const uncommitted: Consumption[] = [];
  let offset = 0;
  let highest = 0;
  let isCorrected = false;
  const isLost = (message?: ModelMessage): boolean =>
    message !== undefined && context.losses.includes(topic, message.body);

  context.consume(async () => {
    const { code, next, messages } = await client.pull(queue, offset, POLL_MS);
    if (
      code === ResponseCode.PULL_OFFSET_MOVED &&
      next < offset &&
      !context.losses.hasOffset(String(queue['topic']), Number(queue['queueId']), next)
    ) {
      context.fail(`${model.group} was moved back from offset ${offset} to ${next}`);
    }
    for (const { body, queueOffset } of messages) {
      const consumption = model.deliver(body);
      const before = seen.get(queueOffset) ?? consumption.message;
      if (before !== consumption.message && !isLost(before) && !isLost(consumption.message)) {
        context.fail(`offset ${queueOffset} held ${before.body}, then ${consumption.message.body}`);
      }
      seen.set(queueOffset, consumption.message);
      consumption.processed = true;
      uncommitted.push(consumption);
    }
    offset = next;
    highest = Math.max(highest, next);
    // As RocketMQ's consumers do, it commits a corrected offset.
    isCorrected ||= code === ResponseCode.PULL_OFFSET_MOVED;
    if (uncommitted.length > 0 || isCorrected) {
      const { ok } = await client.call(RequestCode.UPDATE_CONSUMER_OFFSET, { ...queue, commitOffset: offset });
      model.hasUnconfirmedCommit ||= !ok;
      if (!ok) return;
      isCorrected = false;
      for (const consumption of uncommitted.splice(0)) model.commit(consumption);
    }
    if (seen.size === 0 || !context.random.chance(0.15)) return;
    const { ok, fields } = await client.call(RequestCode.QUERY_CONSUMER_OFFSET, queue);
    if (!ok) return;
    context.note(`${model.group} restarts at ${fields['offset']} after reaching ${offset}`);
    offset = Number(fields['offset']);
    if (offset > highest) {
      context.fail(`${model.group} reached offset ${highest}, but its committed offset is ${offset}`);
    }
  });

  // What was consumed must still be there after later faults, on every replica.
  context.eventually(async () => {
    const problems: string[] = [];
    const expected = [...seen].filter(([, message]) => message.sentMs > context.expiredUntilMs() && !isLost(message));
    for (const { name, address } of context.cluster.brokers) {
      const { messages } = await client.to(address).readAll(queue);
      const bodies = new Map(messages.map(({ queueOffset, body }) => [queueOffset, String(body)]));
      // Compaction keeps only the later copy of a message that was sent again.
      const isSuperseded = (at: number, body: string): boolean =>
        isCompacted && !bodies.has(at) && [...bodies].some(([later, one]) => later > at && one === body);
      // A filling disk may delete the start of a queue once it is consumed.
      const keptFrom = context.disruptions.since(0, 'crowded-disk') ? (messages[0]?.queueOffset ?? Infinity) : 0;
      for (const [at, { body }] of expected) {
        if (at >= keptFrom && bodies.get(at) !== body && !isSuperseded(at, body)) {
          problems.push(`${name} has ${bodies.get(at) ?? 'nothing'} at offset ${at}, where ${body} was consumed`);
        }
      }
    }
    return problems;
  });
}
