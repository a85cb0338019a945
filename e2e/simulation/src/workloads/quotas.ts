import * as capability from '@batonmq/broker';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { TestTopic } from '../clients/test-topic';
import { expectOk } from '../clients/wire-client';
import type { Workload } from './workload';

const SENDS_PER_SECOND = 3;

/**
 * A producer and a consumer exceed their quotas. Every confirmed message arrives, and the quota outlives the faults.
 */
export const quotas: Workload = {
  name: 'quotas',
  capabilities: [capability.quotas],
  requires: 'acl',
  share: 0.4,
  async setUp(context) {
    const topic = await TestTopic.create(context);
    const queue = { topic: topic.name, consumerGroup: 'limited-readers' };
    const reader = await topic.createGroup(queue.consumerGroup);
    const model = topic.model.subscribeByPull(queue.consumerGroup);
    for (const { credentials } of [topic.producer, reader]) {
      await expectOk(
        context.admin.call(RequestCode.UPDATE_QUOTA, {
          username: credentials?.accessKey,
          sentMessages: SENDS_PER_SECOND,
          readBytes: 1000,
        }),
      );
    }
    let offset = 0;
    context.consume(async () => {
      const { messages, next } = await reader.pull(queue, offset, 1000);
      for (const { body } of messages) model.commit(model.deliver(body));
      offset = next;
    });
    context.produce(200, async () => {
      // A rejection for the quota is what this workload provokes, so it does not count as a failed operation.
      for (;;) {
        const { ok, remark } = await topic.send(topic.model.add());
        if (ok || !String(remark).includes('[LIMIT quota.')) return ok;
        await context.sleep(1000 / SENDS_PER_SECOND);
      }
    });
    context.verify(async () => {
      // That queue does not exist, so these sends count but store nothing.
      const burst = await Promise.all(
        Array.from({ length: 5 * SENDS_PER_SECOND }, () =>
          topic.producer.send(topic.name, 'burst', {}, { queueId: topic.queues }),
        ),
      );
      if (burst.every(({ code }) => code === ResponseCode.INVALID_PARAMETER)) {
        context.fail('the master does not apply the quota');
      }
    });
  },
};
