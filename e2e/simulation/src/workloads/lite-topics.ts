import { liteTopics as capability } from '@batonmq/broker';
import { LiteConsumer, Producer, SuspendError } from '@batonmq/client';
import { decodeMessages } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { TestTopic } from '../clients/test-topic';
import type { ModelMessage } from '../model/message-model';
import type { Workload } from './workload';

const LITE = '+message.type=LITE';
const NAMES = ['a', 'b', 'c'];
/** A request without a response may still take effect for this long. */
const LATE_MS = 30_000;
/** The client acknowledges after its handler has returned, and retries for this long. */
const ACK_WITHIN_MS = 5000;

const nameOf = ({ number }: ModelMessage): string => NAMES[number % NAMES.length] as string;

/**
 * A shared and a wildcard group of two consumers each get every lite topic in order, although they fail and suspend.
 */
export const liteTopics: Workload = {
  name: 'lite',
  capabilities: [capability],
  async setUp(context) {
    const topic = await TestTopic.create(context, { queues: 2, attributes: LITE, allGroups: true });
    for (const isWildcard of [false, true]) {
      const group = isWildcard ? 'lite-wildcard' : 'lite-shared';
      const attributes = { '+lite.bind.topic': topic.name, '+lite.sub.wildcard': String(isWildcard) };
      const user = await topic.createGroup(group, { attributes });
      const model = topic.model.subscribe(group);
      const processed = new Set<ModelMessage>();
      for (const member of [1, 2]) {
        const options = { group, topic: topic.name, invisibleMs: 4000, maxRetries: Infinity, retryDelayMs: 100 };
        const consumer = new LiteConsumer(
          { ...context.clientOptions(`${group}-${member}`, user), ...options },
          async ({ body, liteTopic }) => {
            const consumption = model.deliver(body);
            const { message } = consumption;
            if (liteTopic !== nameOf(message)) context.fail(`${message.body} arrived in ${liteTopic}`);
            for (const earlier of [...topic.model.messages.values()].slice(0, message.number)) {
              if (earlier.state === 'confirmed' && nameOf(earlier) === liteTopic && !processed.has(earlier)) {
                context.fail(`${message.body} overtook ${earlier.body} in ${group}`);
              }
            }
            if (context.isLoaded() && context.random.chance(0.1)) {
              consumption.failures++;
              throw context.random.chance(0.5) ? new SuspendError(150) : new Error('handler failure (simulated)');
            }
            processed.add(message);
            // Further messages arrive while a batch is in flight.
            await context.sleep(context.random.between(0, 250));
            model.commit(consumption, ACK_WITHIN_MS);
          },
        );
        await consumer.start();
        if (!isWildcard) for (const name of NAMES) await consumer.subscribe(name);
      }
    }
    const producer = new Producer(context.clientOptions('producer', topic.producer));
    // A producer whose first route lacks a replica group would move lite topics, as documented.
    await producer.register([topic.name]);
    context.produce(100, async () => {
      const message = topic.model.add();
      message.mayBeResent = true;
      const receipt = await context.attempt(
        producer.send({ topic: topic.name, liteTopic: nameOf(message), body: message.body }),
      );
      message.mayBeResent = receipt?.attempts !== 1;
      if (receipt !== undefined) message.state = 'confirmed';
      return receipt !== undefined;
    });
  },
};

/**
 * Two consumers take a lite topic from each other. Both ignore the notice and keep listing it, as a client that missed
 * the notice does. Only the latest subscriber may get the messages that are sent after its subscription was confirmed.
 */
export const liteExclusive: Workload = {
  name: 'lite-exclusive',
  async setUp(context) {
    const topic = await TestTopic.create(context, { attributes: LITE });
    const group = 'lite-gateways';
    const client = await topic.createGroup(group, {
      attributes: { '+lite.bind.topic': topic.name, '+lite.sub.model': 'Exclusive' },
    });
    client.onRequest(RequestCode.NOTIFY_UNSUBSCRIBE_LITE, () => {});
    const model = topic.model.subscribe(group);
    const control = (clientId: string, action: string) =>
      client.call(
        RequestCode.LITE_SUBSCRIPTION_CTL,
        {},
        { subscriptionSet: [{ action, clientId, group, topic: topic.name, liteTopicSet: ['chat'] }] },
      );
    const consumers = ['one', 'two'].map((id) => ({
      id,
      evictingMs: Infinity,
      evictedMs: Infinity,
      unconfirmedMs: -Infinity,
    }));
    let turn = 0;
    const takeOver = async (): Promise<boolean> => {
      const [next, previous] = turn++ % 2 === 0 ? consumers : consumers.toReversed();
      if (next === undefined || previous === undefined) return false;
      next.evictedMs = Infinity;
      const evictingMs = context.now();
      const { ok } = await control(next.id, 'PARTIAL_ADD');
      if (!ok) {
        next.unconfirmedMs = context.now();
      } else if (context.now() > previous.unconfirmedMs + LATE_MS) {
        Object.assign(previous, { evictingMs, evictedMs: context.now() });
      }
      return ok;
    };
    await takeOver();
    context.produce(2500, takeOver);
    context.produce(200, () => topic.append(topic.model.add(), { __LITE_TOPIC: 'chat' }));
    // The owner is a record in the log, and expires with it.
    context.on('expired', async () =>
      consumers.forEach((consumer) => {
        consumer.evictedMs = Infinity;
      }),
    );

    for (const consumer of consumers) {
      context.consume(async () => {
        await control(consumer.id, 'COMPLETE_ADD');
        const common = { consumerGroup: group, topic: topic.name };
        const popped = await client.call(RequestCode.POP_LITE_MESSAGE, {
          ...common,
          clientId: consumer.id,
          maxMsgNum: 8,
          invisibleTime: 3000,
          pollTime: 500,
          bornTime: context.wallMs(),
        });
        if (!popped.ok) return context.sleep(100);
        for (const { body, properties } of decodeMessages(popped.body)) {
          const consumption = model.deliver(body);
          // The change of owner is as durable as a message.
          const { evictingMs, evictedMs } = consumer;
          if (consumption.message.sentMs > evictedMs && !context.losses.between(evictingMs, evictedMs)) {
            context.fail(`two owners: ${consumer.id} received ${String(body)} after it was evicted`);
          }
          consumption.processed = true;
          const offset = properties.get('INNER_MULTI_QUEUE_OFFSET');
          const extraInfo = `${offset} ${popped.fields['popTime']} 3000 999 0 broker-a 0 ${offset}`;
          const ack = await client.call(RequestCode.ACK_MESSAGE, {
            ...common,
            liteTopic: 'chat',
            queueId: 0,
            offset,
            extraInfo,
          });
          model.acknowledge(consumption, ack.ok);
        }
      });
    }
  },
};

/** Lite topics expire after a minute, and every replica agrees on which ones exist. */
export const liteExpiry: Workload = {
  name: 'lite-expiry',
  brokerProperties: { minLiteTTl: '2000', liteTtlCheckInterval: '1000' },
  async setUp(context) {
    const topic = await TestTopic.create(context, { attributes: `${LITE},+lite.topic.expiration=1` });
    const prefix = `%LMQ%$${topic.name}$`;
    context.produce(300, () => topic.append(topic.model.add(), { __LITE_TOPIC: `task${context.random.int(12)}` }));
    context.eventually(() => {
      // A replica rebuilds a damaged `lmqindex` from its log, without the lite topics whose messages have all expired.
      const mayLackEmpty = context.disruptions.since(0, 'damage');
      const lists = context.cluster.brokers.flatMap(({ service }) => {
        if (service === undefined) return [];
        const { store } = service;
        const all = [...store.lmqs.list(prefix)];
        return [all.filter(({ name, maxOffset }) => !mayLackEmpty || store.minOffsetInQueue(name, 0) < maxOffset)];
      });
      const texts = lists.map((list) =>
        list
          .map(({ name, maxOffset }) => `${name.slice(prefix.length)}@${maxOffset}`)
          .sort()
          .join(),
      );
      // A truncation does not restore what a master whose clock was ahead has expired.
      const mayDiffer = context.disruptions.since(0, 'clock') && context.losses.between(0);
      if (new Set(texts).size > 1 && !mayDiffer) {
        return [`the replicas have different lite topics: ${texts.join(' | ')}`];
      }
      if (context.disruptions.since(0, 'clock')) return [];
      // The days that a scenario skips look like a wrong clock, which expires nothing for an hour.
      const hasSkipped = context.expiredUntilMs() >= 0;
      const nowMs =
        (hasSkipped ? context.cluster.master?.service?.store.expiryClock.nowMs() : undefined) ?? context.wallMs();
      const overdue = lists.flat().filter(({ lastStoreTimestamp }) => nowMs - lastStoreTimestamp > 65_000);
      return overdue.map(({ name }) => `${name} has not expired`);
    });
  },
};
