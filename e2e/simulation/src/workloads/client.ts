import { Consumer, Producer, PullConsumer, SimpleConsumer } from '@batonmq/client';
import { sleep } from '@batonmq/host/internals';
import { expectDeadLetters } from '../clients/dead-letters';
import { TestTopic } from '../clients/test-topic';
import type { ModelMessage } from '../model/message-model';
import type { Workload } from './workload';

/** The client commits in the background at this interval. */
const COMMIT_INTERVAL_MS = 5000;
/** It polls its routes at this interval. */
const POLL_ROUTE_MS = 1000;
const HANDLER_TIMEOUT_MS = 400;
const SLOW_MS = 250;

/**
 * A push consumer with few slots and little memory. Its handler is slow for some messages. It fails once for others,
 * and always for a third kind, which must become dead letters. A failing handler throws, hangs, or returns after its
 * timeout.
 */
export const clientPush: Workload = {
  name: 'client-push',
  async setUp(context) {
    const topic = await TestTopic.create(context, { queues: 2, allGroups: true });
    const { options, model } = await subscribe(topic, 'push');
    const expectDeadLetter = await expectDeadLetters(context, options.group);
    const limits = { maxRetries: 1, concurrency: 4, handlerTimeoutMs: HANDLER_TIMEOUT_MS, maxBufferedBytes: 32 * 1024 };
    await new Consumer({ ...options, ...limits, from: 'first' }, async ({ body }) => {
      const consumption = model.deliver(body);
      const { number } = consumption.message;
      if (number % 7 === 3) await sleep(options.host.timers, SLOW_MS);
      if (number % 7 === 1) {
        expectDeadLetter(consumption);
      } else if (number % 7 !== 2 || consumption.failures > 0) {
        return model.commit(consumption, COMMIT_INTERVAL_MS + HANDLER_TIMEOUT_MS);
      }
      consumption.failures++;
      if (number % 3 === 0) throw new Error('handler failure (simulated)');
      await (number % 3 === 1 ? new Promise(() => {}) : sleep(options.host.timers, 2 * HANDLER_TIMEOUT_MS));
    }).start();
    produce(topic);
  },
};

/**
 * An ordered consumer sees the confirmed messages of a key in order and one at a time, although its handler sometimes
 * throws or exceeds its timeout. A broadcast consumer sees them all as well.
 */
export const clientOrdered: Workload = {
  name: 'client-ordered',
  async setUp(context) {
    const topic = await TestTopic.create(context, { queues: 2 });
    const keyOf = ({ number }: ModelMessage): string => `customer${number % 3}`;
    const ordered = await subscribe(topic, 'ordered');
    // It locks its queues again at a new master, and another member may have advanced them meanwhile.
    ordered.model.followsMasterWithinMs = POLL_ROUTE_MS;
    const seen = new Set<ModelMessage>();
    const busyQueues = new Set<number>();
    const limits = { handlerTimeoutMs: HANDLER_TIMEOUT_MS, retryDelayMs: 50 };
    await new Consumer({ ...ordered.options, ...limits, from: 'first', ordered: true }, async ({ body, queueId }) => {
      const consumption = ordered.model.deliver(body);
      const { message } = consumption;
      if (busyQueues.has(queueId)) context.fail(`${message.body} was handled beside another message of its queue`);
      if (message.number % 13 === 5 && consumption.failures === 0) {
        consumption.failures++;
        if (message.number % 2 === 0) throw new Error('handler failure (simulated)');
        busyQueues.add(queueId);
        await sleep(ordered.options.host.timers, HANDLER_TIMEOUT_MS + SLOW_MS);
        busyQueues.delete(queueId);
        return;
      }
      seen.add(message);
      for (const earlier of [...topic.model.messages.values()].slice(0, message.number)) {
        if (keyOf(earlier) === keyOf(message) && !seen.has(earlier) && ordered.model.mustReceive(earlier)) {
          context.fail(`${message.body} overtook ${earlier.body}`);
        }
      }
      ordered.model.commit(consumption, COMMIT_INTERVAL_MS);
    }).start();
    const { options, model } = await subscribe(topic, 'broadcast');
    await new Consumer({ ...options, from: 'first', broadcast: true }, ({ body }) =>
      model.commit(model.deliver(body)),
    ).start();
    produce(topic, keyOf);
  },
};

/** The consumers that the application polls: PullConsumer and SimpleConsumer. */
export const clientPolling: Workload = {
  name: 'client-polling',
  async setUp(context) {
    const topic = await TestTopic.create(context, { allGroups: true });
    const pull = await subscribe(topic, 'pull');
    const puller = new PullConsumer({ ...pull.options, from: 'first' });
    context.consume(async () => {
      const messages = (await context.attempt(puller.receive({ timeoutMs: 2000 }))) ?? [];
      for (const { body } of messages) pull.model.commit(pull.model.deliver(body), COMMIT_INTERVAL_MS);
      if (messages.length > 0) await context.attempt(puller.commit());
    });

    const { options, model } = await subscribe(topic, 'simple');
    const worker = new SimpleConsumer({ ...options, invisibleMs: 5000 });
    context.consume(async () => {
      for (const message of (await context.attempt(worker.receive({ timeoutMs: 2000 }))) ?? []) {
        const consumption = model.deliver(message.body);
        consumption.processed = true;
        void context.attempt(worker.acknowledge(message).then(() => model.commit(consumption)));
      }
    });
    produce(topic);
  },
};

async function subscribe(topic: TestTopic, role: string) {
  const group = `${topic.name}-${role}`;
  const options = { ...topic.context.clientOptions(role, await topic.createGroup(group)), group, topic: topic.name };
  return { options, model: role === 'simple' ? topic.model.subscribe(group) : topic.model.subscribeByPull(group) };
}

export function produce(topic: TestTopic, keyOf?: (message: ModelMessage) => string): void {
  const { context } = topic;
  const producer = new Producer(context.clientOptions('producer', topic.producer));
  context.produce(200, async () => {
    const message = topic.model.add();
    message.mayBeResent = true;
    const receipt = await context.attempt(
      producer.send({ topic: topic.name, body: message.body, ...(keyOf && { orderKey: keyOf(message) }) }),
    );
    context.note(`sent ${message.body}: ${receipt?.queueId}@${receipt?.queueOffset}`);
    message.mayBeResent = receipt?.attempts !== 1;
    if (receipt !== undefined) message.state = 'confirmed';
    return receipt !== undefined;
  });
}
