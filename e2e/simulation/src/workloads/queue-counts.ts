import { RequestCode, readJson } from '@batonmq/remoting';
import { TestTopic } from '../clients/test-topic';
import type { Workload } from './workload';

const QUEUES = 3;

/** A topic grows and shrinks while a producer with an old route sends to it. No message may stay hidden. */
export const queueCounts: Workload = {
  name: 'queue-counts',
  share: 0.3,
  async setUp(context) {
    const { admin } = context;
    const topic = await TestTopic.create(context, { queues: QUEUES });
    const consumerGroup = `${topic.name}-pull`;
    const client = (await topic.createGroup(consumerGroup)).to(() => context.masterAddress());
    const model = topic.model.subscribeByPull(consumerGroup);

    /** Undefined if the master has not answered. */
    const readQueues = async (): Promise<number | undefined> => {
      const { ok, body } = await admin.call(RequestCode.GET_TOPIC_CONFIG, { topic: topic.name });
      return ok ? (readJson(body) as { readQueueNums: number }).readQueueNums : undefined;
    };

    for (let queueId = 0; queueId < QUEUES; queueId++) {
      const queue = { topic: topic.name, consumerGroup, queueId };
      let offset = topic.firstOffset(queueId);
      context.consume(async () => {
        // A pull of a queue that has just gone fails, and leaves the offset as it is.
        if (queueId >= ((await readQueues()) ?? QUEUES)) return context.sleep(300);
        const { next, messages } = await client.pull(queue, offset);
        offset = next;
        for (const { body } of messages) model.commit(model.deliver(body));
        // Also without progress, because a failover can lose the last commit.
        await client.call(RequestCode.UPDATE_CONSUMER_OFFSET, { ...queue, commitOffset: offset });
        await context.sleep(context.random.between(0, 700));
      });
    }

    const send = async (): Promise<boolean> => (await topic.send(topic.model.add())).ok;
    const resize = async (queues: number): Promise<boolean> => (await admin.createTopic(topic.name, queues)).ok;
    context.produce(
      1000,
      async () => (await resize(QUEUES)) && (await send()) && (await send()) && (await resize(1)) && send(),
    );

    context.eventually(async () => {
      await resize(1);
      return (await readQueues()) === 1 ? [] : ['the removed queues stay in the route, although they have been read'];
    });
  },
};
