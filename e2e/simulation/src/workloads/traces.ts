import { traceTopic } from '@batonmq/broker';
import { TRACE_TOPIC } from '@batonmq/message';
import { expectOk } from '../clients/wire-client';
import { MessageModel } from '../model/message-model';
import type { Workload } from './workload';

/** Every master accepts and keeps message traces, although their topic is never created. */
export const traces: Workload = {
  name: 'traces',
  capabilities: [traceTopic],
  brokerProperties: { traceTopicEnable: 'true' },
  async setUp(context) {
    const queue = { topic: TRACE_TOPIC, consumerGroup: 'trace-readers' };
    await expectOk(context.admin.createGroup(queue.consumerGroup));
    const producer = await context.user('tracer', 'Pub', [`Topic:${TRACE_TOPIC}`]);
    const model = new MessageModel(context, TRACE_TOPIC);
    const group = model.subscribeByPull(queue.consumerGroup);
    context.produce(500, async () => {
      const message = model.add();
      const { ok } = await producer.send(TRACE_TOPIC, message.body);
      if (ok) message.state = 'confirmed';
      return ok;
    });
    let offset = 0;
    context.consume(async () => {
      const { messages, next } = await context.admin.pull(queue, offset, 2000);
      for (const { body } of messages) group.commit(group.deliver(body));
      offset = next;
    });
  },
};
