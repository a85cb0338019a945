import { isLmqTopic, type QueueEnd } from '@batonmq/broker-store/internals';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { BrokerCore } from '../core/core';

/** Queues examined per request, and ends per response. */
const PAGE_QUEUES = 20_000;
const PAGE_ENDS = 4000;
/** The slave creates a file for each queue other than an LMQ. */
const PAGE_FILES = 200;
/** Listings in progress; the oldest is dropped. */
const MAX_LISTINGS = 16;

/** Serves other replicas the ends of the queues that have no record in their log. */
export function routeQueueEndRequests({
  requests,
  store,
  role,
}: Pick<BrokerCore, 'requests' | 'store' | 'role'>): void {
  /** By connection. */
  const listings = new LRUCache<
    number,
    { readonly page: number; readonly queues: Iterator<QueueEnd | undefined, void> }
  >({ max: MAX_LISTINGS });
  requests.handle(Requests.GetQueueEnds, ({ header: { logStart, page, forRepair }, peer }) => {
    if (!role.isMaster && forRepair !== true) {
      throw new RequestRejected(ResponseCode.SERVICE_NOT_AVAILABLE, 'this broker is not the master');
    }
    const listing = page === 0 ? { page, queues: store.queueEndsBelow(logStart) } : listings.get(peer.id);
    listings.delete(peer.id);
    if (listing?.page !== page) {
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `page ${page} is out of sequence; start again at page 0`);
    }
    const ends: QueueEnd[] = [];
    let more = true;
    for (let seen = 0, files = 0; more && seen < PAGE_QUEUES && ends.length < PAGE_ENDS && files < PAGE_FILES; seen++) {
      const next = listing.queues.next();
      if (next.done === true) {
        more = false;
      } else if (next.value !== undefined) {
        ends.push(next.value);
        if (!isLmqTopic(next.value.topic)) files++;
      }
    }
    if (more) listings.set(peer.id, { ...listing, page: page + 1 });
    return Requests.GetQueueEnds.reply({}, { ends, more, logEnd: store.dispatchedOffset() });
  });
}
