import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type RequestRouter } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';

/** Each range takes a search of every queue. */
const MAX_LISTED_RANGES = 16;

/** Lists and gives up the damage in this broker's commit log (docs/decisions/0034-damage.md). */
export function routeDamageRequests(router: RequestRouter, { store: { damage } }: Pick<BrokerCore, 'store'>): void {
  router.handle(Requests.GetDamage, ({ reply }) => {
    const ranges = damage.ranges.slice(0, MAX_LISTED_RANGES);
    return reply({}, { ranges: ranges.map((range) => ({ ...range, messages: damage.messagesIn(range) })) });
  });

  router.handle(Requests.GiveUpDamage, async ({ header: { offset } }) => {
    const range = damage.ranges.find(({ from }) => from === offset);
    if (range === undefined)
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `no damaged range begins at ${offset}; it may be repaired`);
    await damage.giveUp(range);
    return { code: ResponseCode.SUCCESS };
  });
}
