import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type RequestRouter } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';

/** Each range takes a search of every queue. */
const MAX_LISTED_RANGES = 16;

/**
 * Lists and gives up the damage in this broker's commit log, compacted queues and kept files
 * (docs/decisions/0034-damage.md).
 */
export function routeDamageRequests(router: RequestRouter, core: Pick<BrokerCore, 'store' | 'damagedQueues'>): void {
  const { damage } = core.store;
  router.handle(Requests.GetDamage, ({ reply }) => {
    const ranges = damage.ranges.slice(0, MAX_LISTED_RANGES);
    const queues = core.damagedQueues.list().map(({ topic, queueId, to }) => ({ topic, queueId, to }));
    return reply({}, { ranges: ranges.map((range) => ({ ...range, messages: damage.messagesIn(range) })), queues });
  });

  router.handle(Requests.GiveUpDamage, async ({ header: { offset, topic, queueId } }) => {
    if (offset === undefined) {
      const queue = core.damagedQueues.list().find((one) => one.topic === topic && one.queueId === queueId);
      if (queue === undefined) {
        throw new RequestRejected(
          ResponseCode.SYSTEM_ERROR,
          `${topic}:${queueId} is not a damaged compacted queue or kept file`,
        );
      }
      await queue.giveUp();
      return { code: ResponseCode.SUCCESS };
    }
    const range = damage.ranges.find(({ from }) => from === offset);
    if (range === undefined) {
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `no damaged range begins at ${offset}; it may be repaired`);
    }
    await damage.giveUp(range);
    return { code: ResponseCode.SUCCESS };
  });
}
