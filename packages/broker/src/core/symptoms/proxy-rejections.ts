import { parseAddress, type Clock, type RejectionSummary } from '@batonmq/host';
import { MAX_REPORTED_REJECTIONS, copyString } from '@batonmq/host/internals';
import { validNames } from '@batonmq/protocol';
import type { Peer } from '@batonmq/remoting';
import { LRUCache } from '@batonmq/host/lru-cache';

/** Three of a proxy's reports. */
const KEEP_MS = 15_000;
const MAX_PROXIES = 64;
/** The names of request codes, gRPC methods and response codes. */
const CODE_NAME = /^\w{1,64}$/;

/** What proxies keep rejecting. They register nowhere, so `doctor` learns it from the brokers. */
export class ProxyRejections {
  /** By connection. */
  private readonly reports = new LRUCache<number, { atMs: number; rejections: RejectionSummary[] }>({
    max: MAX_PROXIES,
  });

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  /** Replaces what a connection has reported. */
  report(peer: Pick<Peer, 'id' | 'remote'>, reported: readonly RejectionSummary[]): void {
    const proxy = parseAddress(peer.remote)?.host ?? peer.remote;
    const rejections = reported
      .slice(0, MAX_REPORTED_REJECTIONS)
      .filter(({ request, code }) => CODE_NAME.test(request) && CODE_NAME.test(code))
      .map(({ request, code, topic, group, count, spanMs }) => {
        // The texts are copied, because a slice would keep the whole body of its request.
        const names = validNames(topic && copyString(topic), group && copyString(group));
        return { request: copyString(request), code: copyString(code), ...names, count, spanMs, proxy };
      });
    this.reports.set(peer.id, { atMs: this.clock.monotonicMs(), rejections });
  }

  /** The most frequent ones of the recent reports. */
  recent(): RejectionSummary[] {
    const sinceMs = this.clock.monotonicMs() - KEEP_MS;
    return [...this.reports.values()]
      .flatMap(({ atMs, rejections }) => (atMs > sinceMs ? rejections : []))
      .sort((a, b) => b.count - a.count)
      .slice(0, MAX_REPORTED_REJECTIONS);
  }
}
