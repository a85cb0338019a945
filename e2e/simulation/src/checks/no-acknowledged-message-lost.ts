import { firstFew, type Check } from './check';

/**
 * Every acknowledged message that the guarantees cover is in a queue of the final master with its body intact,
 * and the queues have no gaps.
 */
export const noAcknowledgedMessageLost: Check = {
  name: 'no acknowledged message is lost',
  run({ history, final: { master } }) {
    const present = new Set<number>();
    const holes: string[] = [];
    for (const [queueId, messages] of master.queues) {
      let expected: number | undefined;
      for (const [offset, { number }] of messages) {
        if (number < 0) holes.push(`the message at ${queueId}@${offset} is damaged`);
        if (expected !== undefined && offset !== expected) holes.push(`queue ${queueId} has nothing at ${expected}`);
        expected = offset + 1;
        present.add(number);
      }
    }
    const lost = history.acknowledged
      .filter(({ number }) => !present.has(number))
      .map(({ number, broker, queueId, queueOffset, physicalOffset, atMs }) => {
        const outcome = master.logged.has(number) ? 'is in the log, but in no queue' : 'is lost';
        const place = `${queueId}@${queueOffset} (log ${physicalOffset})`;
        return `message ${number}, acknowledged by ${broker} at ${atMs.toFixed(1)} as ${place}, ${outcome}`;
      });
    return [...firstFew(lost), ...firstFew(holes)];
  },
};
