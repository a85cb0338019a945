import { sqlFilters } from '@batonmq/broker';
import { consumeByPullOrPop } from '../clients/pop-consumer';
import { TestTopic } from '../clients/test-topic';
import type { Workload } from './workload';

/** Groups with a tag or SQL92 subscription receive exactly the matching messages. */
export const filters: Workload = {
  name: 'filters',
  capabilities: [sqlFilters],
  brokerProperties: { enablePropertyFilter: 'true' },
  async setUp(context) {
    const topic = await TestTopic.create(context);
    await consumeByPullOrPop(topic, {
      name: 'tag',
      filter: { type: 'TAG', expression: 't0 || t1' },
      matches: ({ number }) => number % 3 < 2,
    });
    await consumeByPullOrPop(topic, {
      name: 'sql',
      filter: { type: 'SQL92', expression: 'amount > 1' },
      matches: ({ number }) => number % 4 > 1,
    });
    context.produce(200, () => {
      const message = topic.model.add();
      return topic.append(message, { TAGS: `t${message.number % 3}`, amount: message.number % 4 });
    });
  },
};
