import { firstFew, type Check } from './check';

/**
 * A consumer never receives a message that a failover later truncates: every delivered message is on the final master,
 * at the same queue and offset (known loss `read-uncommitted`).
 */
export const consumerSawOnlyTheLog: Check = {
  name: 'the consumer saw only what is in the log',
  run({ history, final: { master } }) {
    const wrong: string[] = [];
    for (const { number, queueId, queueOffset, atMs } of history.delivered) {
      const found = master.queues.get(queueId)?.get(queueOffset)?.number;
      if (found !== number) {
        wrong.push(
          `the consumer got ${number} from ${queueId}@${queueOffset} at ${atMs.toFixed(1)}, where ${found ?? 'nothing'} is in the end`,
        );
      }
    }
    return firstFew(wrong);
  },
};
