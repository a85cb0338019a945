import * as capability from '@batonmq/broker';
import { RequestCode } from '@batonmq/remoting';
import { TestTopic } from '../clients/test-topic';
import { expectOk } from '../clients/wire-client';
import type { Workload } from './workload';

/** A group that exceeds its limit for cold data is throttled, and still receives everything. */
export const coldReads: Workload = {
  name: 'cold-reads',
  capabilities: [capability.coldReads],
  // All data counts as cold.
  brokerProperties: { coldDataFlowControlEnable: 'true', accessMessageInMemoryMaxRatio: '0' },
  async setUp(context) {
    const topic = await TestTopic.create(context);
    const queue = { topic: topic.name, consumerGroup: 'cold-readers' };
    const reader = await topic.createGroup(queue.consumerGroup);
    const model = topic.model.subscribeByPull(queue.consumerGroup);
    for (const { address } of context.cluster.brokers) {
      await expectOk(
        context.admin.to(address).call(RequestCode.UPDATE_COLD_DATA_FLOW_CTR_CONFIG, {}, `${queue.consumerGroup}=1500`),
      );
    }
    let offset = 0;
    context.consume(async () => {
      const { messages, next } = await reader.pull(queue, offset, 1000);
      for (const { body } of messages) model.commit(model.deliver(body));
      offset = next;
    });
    context.produce(300, () => topic.append(topic.model.add()));
  },
};
