import * as capability from '@batonmq/broker';
import { consumeByPop } from '../clients/pop-consumer';
import { consumeByPull } from '../clients/pull-consumer';
import { TestTopic } from '../clients/test-topic';
import type { ModelMessage } from '../model/message-model';
import type { Workload } from './workload';

/** Every replica keeps the latest value of every key, also after the commit log has expired. */
export const compaction: Workload = {
  name: 'compaction',
  capabilities: [capability.compaction],
  brokerProperties: {
    compactionMappedFileSize: '16000',
    compactionCqMappedFileSize: '1000',
    compactionScheduleInternal: '3000',
  },
  async setUp(context) {
    const topic = await TestTopic.create(context, { attributes: '+cleanup.policy=COMPACTION' });
    const queue = { topic: topic.name, consumerGroup: 'compaction-readers' };
    const reader = await topic.createGroup(queue.consumerGroup);
    const writes = new Map<string, ModelMessage[]>();
    // Only if no key is overwritten must a consumer see every message.
    const hasUniqueKeys = context.random.chance(0.3) || context.has('high-rate');
    if (hasUniqueKeys) await (context.has('high-rate') ? consumeByPull : consumeByPop)(topic);

    context.produce(100, () => {
      const key = `key${hasUniqueKeys || context.random.chance(0.3) ? writes.size : context.random.int(writes.size)}`;
      const message = topic.model.add(key);
      writes.set(key, [...(writes.get(key) ?? []), message]);
      return topic.append(message, { KEYS: key });
    });
    context.eventually(async () => {
      const problems: string[] = [];
      for (const { name, address } of context.cluster.brokers) {
        const { messages } = await reader.to(address).readAll(queue);
        const values = new Map(messages.map(({ properties, body }) => [properties.get('KEYS'), String(body)]));
        for (const [key, all] of writes) {
          const expected = all.findLast(({ state }) => state === 'confirmed')?.body;
          const found = values.get(key);
          // An unconfirmed write may have arrived after later ones.
          if (found !== expected && !all.some(({ state, body }) => state === 'unknown' && body === found)) {
            problems.push(`${name} has ${found ?? 'no value'} for ${key}, expected ${expected}`);
          }
        }
      }
      return problems;
    });
  },
};
