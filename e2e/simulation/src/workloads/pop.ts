import * as capability from '@batonmq/capabilities';
import { consumeByPop } from '../clients/pop-consumer';
import { TestTopic } from '../clients/test-topic';
import type { Workload } from './workload';

/** Two groups pop the same topic, one of them with competing members. */
export const pop: Workload = {
  name: 'pop',
  capabilities: [capability.pop],
  async setUp(context) {
    const topic = await TestTopic.create(context, { queues: 1 + context.random.int(3) });
    await consumeByPop(topic, { name: 'shared' }, 2);
    await consumeByPop(topic, { name: 'single' });
    context.produce(150, () => topic.append(topic.model.add()));
  },
};

/** A message enters the queue of its priority, and every priority is consumed and redelivered. */
export const priorities: Workload = {
  name: 'priorities',
  capabilities: [capability.priorities],
  async setUp(context) {
    const topic = await TestTopic.create(context, { queues: 3, attributes: '+message.type=PRIORITY' });
    await consumeByPop(topic);
    context.produce(200, async () => {
      const priority = context.random.int(topic.queues);
      const { ok, fields } = await topic.send(topic.model.add(), { _SYS_MSG_PRIORITY_: priority });
      if (ok && Number(fields['queueId']) !== priority) {
        context.fail(`priority ${priority} was stored in queue ${fields['queueId']}`);
      }
      return ok;
    });
  },
};
