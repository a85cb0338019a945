import * as capability from '@batonmq/broker';
import { RequestCode } from '@batonmq/remoting';
import { reportedLag } from '../clients/check-lag';
import { consumeByPop, popMessages } from '../clients/pop-consumer';
import { TestTopic } from '../clients/test-topic';
import type { Workload } from './workload';

const LAG_READINGS = 3;
/** Ends the name of the group that withholds an ack. */
export const WITHHOLDING_SUFFIX = '-withholding';

/** Starts a group that acknowledges all but one message of each round. Its lag must not be zero in the meantime. */
async function withholdOneAck(topic: TestTopic): Promise<void> {
  const { context } = topic;
  const group = topic.name + WITHHOLDING_SUFFIX;
  const client = await topic.createGroup(group);
  const seen = new Set<string>();
  let withheld: string | undefined;
  context.consume(async () => {
    const popped = await popMessages(client, topic.name, group, { pollTime: 2000, bornTime: context.wallMs() });
    const acks = popped.map(async ({ message, receipt }) => {
      const body = String(message.body);
      if (context.isLoaded() && !seen.has(body)) withheld ??= body;
      seen.add(body);
      if (body !== withheld) await client.call(RequestCode.ACK_MESSAGE, receipt);
    });
    await Promise.all(acks);
  });
  context.verify(async () => {
    for (let reading = 0; withheld !== undefined && reading < LAG_READINGS; reading++) {
      // A permitted loss can take the message, its retry or its checkpoint.
      if ((await reportedLag(context, group)) === 0 && context.losses.count === 0) {
        context.fail(`the lag of ${group} is 0, although ${withheld} is not acknowledged`);
      }
      await context.sleep(300);
    }
    withheld = undefined;
  });
}

/** Three groups pop the same topic, one of them with competing members. */
export const pop: Workload = {
  name: 'pop',
  capabilities: [capability.pop],
  async setUp(context) {
    const topic = await TestTopic.create(context, { queues: 1 + context.random.int(3) });
    await consumeByPop(topic, { name: 'shared' }, 2);
    await consumeByPop(topic, { name: 'single' });
    await withholdOneAck(topic);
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
