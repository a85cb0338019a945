import type { KeyQueryResult } from '@batonmq/broker-store';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type RequestRouter, type Response } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';

/** Messages by id and by key (broker.md 11). @source QueryMessageProcessor */
export function routeQueryRequests(
  router: RequestRouter,
  { store, queues, config, loadWaits }: Pick<BrokerCore, 'loadWaits' | 'store' | 'queues' | 'config'>,
): void {
  router.handle(Requests.ViewMessageById, (incoming) =>
    loadWaits.readThrough(incoming, () => {
      const { offset, forRepair } = incoming.header;
      // A repair also needs the records of deleted topics, and the blank record at the end of each file. The bytes are
      // only returned, to a caller that may read every topic.
      const unindexed = forRepair ? (store.recordAtTrustedOffset(Number(offset)) ?? store.blankAt(offset)) : undefined;
      const record = unindexed ?? queues.messageAt(offset, incoming.request);
      if (record === undefined) {
        throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `can not find message by offset: ${offset}`);
      }
      return { code: ResponseCode.SUCCESS, body: record };
    }),
  );

  router.handle(Requests.QueryMessage, ({ header, request, peer, reply }) => {
    const { topic, key, maxNum, beginTimestamp: beginMs, endTimestamp: endMs, byUniqueKey, indexType } = header;
    const limit = byUniqueKey ? config.defaultQueryMaxNum : maxNum;
    const kind = indexType === 'T' ? 'tag' : 'key';
    const query = { topic, key, kind, isUnique: byUniqueKey === true, maxNum: limit, beginMs, endMs } as const;
    const result = queues.queryByKey({ ...query, user: peer.user }, request, peer);

    const responseOf = (found: KeyQueryResult): Response => {
      const { indexLastUpdateTimestamp, indexLastUpdatePhyoffset } = found;
      const count = found.records.length;
      const isCut = found.isTruncated || (count < limit && count >= store.options.maxMsgsNumBatch);
      const response = reply({ indexLastUpdateTimestamp, indexLastUpdatePhyoffset, isCut: isCut || undefined });
      // No client shows the remark of a successful response, so only an error can say that matches may be missing.
      if (found.isIndexIncomplete && !(query.isUnique && found.records.length > 0)) {
        throw new RequestRejected(
          ResponseCode.SYSTEM_ERROR,
          'the key index is being rebuilt, so the result may be incomplete; try again later, or ask another replica',
        );
      }

      if (found.records.length > 0) return { ...response, body: found.records };
      if (found.isTruncated) {
        throw new RequestRejected(
          ResponseCode.SYSTEM_ERROR,
          'the search is incomplete because too many keys collide with this one; narrow the time range, or query by offset id',
        );
      }
      return {
        ...response,
        code: ResponseCode.QUERY_NOT_FOUND,
        remark: 'can not find message, maybe time range not correct',
      };
    };

    return result instanceof Promise ? result.then(responseOf) : responseOf(result);
  });
}
