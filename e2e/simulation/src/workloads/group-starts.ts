import { RequestCode } from '@batonmq/remoting';
import { expectOk } from '../clients/wire-client';
import type { Workload } from './workload';

const QUEUES = 2;
const MAX_GROUPS = 40;

/** New groups ask where to start in one queue of an idle topic. That answer must outlast every fault, in all queues. */
export const groupStarts: Workload = {
  name: 'group-starts',
  share: 0.3,
  async setUp(context) {
    const { admin, name: topic, disruptions, losses } = context;
    await expectOk(admin.createTopic(topic, QUEUES));
    const started: { consumerGroup: string; askedMs: number; answeredMs: number }[] = [];
    let count = 0;

    context.produce(400, async () => {
      if (started.length >= MAX_GROUPS) return (await admin.call(RequestCode.GET_TOPIC_CONFIG, { topic })).ok;
      const consumerGroup = `starter${count++}`;
      const master = admin.to(context.masterAddress());
      const consumer = { groupName: consumerGroup, consumeType: 'CONSUME_PASSIVELY', messageModel: 'CLUSTERING' };
      if (!(await master.createGroup(consumerGroup, { retryQueueNums: 0 })).ok) return false;
      if (!(await master.call(RequestCode.HEART_BEAT, {}, { clientID: 'starter', consumerDataSet: [consumer] })).ok) {
        return false;
      }

      const askedMs = context.now();
      const { ok } = await master.call(RequestCode.QUERY_CONSUMER_OFFSET, { topic, consumerGroup, queueId: 0 });
      // During a fault, a group is answered even if a send would fail.
      if (ok && !disruptions.since(askedMs)) started.push({ consumerGroup, askedMs, answeredMs: context.now() });
      await master.call(RequestCode.UNREGISTER_CLIENT, { clientID: 'starter', consumerGroup });
      return ok;
    });

    context.eventually(async () => {
      const problems: string[] = [];
      for (const { consumerGroup, askedMs, answeredMs } of started) {
        if (losses.between(askedMs, answeredMs) || disruptions.since(0, 'damage')) continue;
        for (let queueId = 0; queueId < QUEUES; queueId++) {
          const query = { topic, consumerGroup, queueId, setZeroIfNotFound: false };
          const { ok } = await admin.call(RequestCode.QUERY_CONSUMER_OFFSET, query);
          if (!ok) problems.push(`the start of ${consumerGroup} in queue ${queueId} is lost`);
        }
      }
      return problems;
    });
  },
};
