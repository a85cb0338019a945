import { encodeBatch, LMQ_PREFIX } from '@batonmq/message';
import { consumeByPullOrPop } from '../clients/pop-consumer';
import { pullQueue } from '../clients/pull-consumer';
import { TestTopic } from '../clients/test-topic';
import { expectOk } from '../clients/wire-client';
import type { Workload } from './workload';

/** Single messages and batches, sent to any replica. */
export const sends: Workload = {
  name: 'sends',
  async setUp(context) {
    const topic = await TestTopic.create(context, { queues: 1 + context.random.int(2) });
    await consumeByPullOrPop(topic);
    context.produce(100, () => topic.append(topic.model.add()));
    context.produce(500, async () => {
      const messages = Array.from({ length: 2 + context.random.int(3) }, () => topic.model.add('batch'));
      const batch = encodeBatch(messages.map(({ body }) => ({ body: Buffer.from(body), properties: '' })));
      const { ok } = await topic.producer.send(topic.name, batch, {}, { batch: true });
      if (ok) for (const message of messages) message.state = 'confirmed';
      return ok;
    });
  },
};

/** Every other message is also dispatched to a light message queue (LMQ). */
export const lmq: Workload = {
  name: 'light-queues',
  brokerProperties: { enableLmq: 'true', enableMultiDispatch: 'true' },
  async setUp(context) {
    const topic = await TestTopic.create(context);
    const queue = { topic: `${LMQ_PREFIX}even`, consumerGroup: 'light-readers', queueId: 0 };
    await expectOk(context.admin.createGroup(queue.consumerGroup));
    const producer = await context.user('light-writer', 'Pub', [`Topic:${topic.name}`, `Topic:${queue.topic}`]);
    const consumer = await context.user('light-reader', 'Sub', [
      `Topic:${queue.topic}`,
      `Group:${queue.consumerGroup}`,
    ]);
    pullQueue(
      topic,
      consumer,
      topic.model.subscribeByPull(queue.consumerGroup, ({ number }) => number % 2 === 0),
      queue,
    );
    context.produce(150, async () => {
      const message = topic.model.add();
      const { ok } = await producer.send(
        topic.name,
        message.body,
        message.number % 2 === 0 ? { INNER_MULTI_DISPATCH: queue.topic } : {},
      );
      if (ok) message.state = 'confirmed';
      return ok;
    });
  },
};
