import type { Host } from '@batonmq/host';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { LRUCache } from '@batonmq/host/lru-cache';

/** A reader can stop at any page, so the report that has waited longest makes room. */
const MAX_UNFINISHED = 64;

/** The reports that have been sent in part. A token is valid once, so that a repeated request cannot skip a page. */
export class UnfinishedReports<Report extends object> {
  private readonly byToken = new LRUCache<string, Report>({ max: MAX_UNFINISHED });

  constructor(private readonly random: Host['random']) {}

  /** @returns the token of the next page */
  keep(report: Report): string {
    const token = this.random.bytes(16).toString('hex');
    this.byToken.set(token, report);
    return token;
  }

  /** @throws RequestRejected */
  take(token: string): Report {
    const report = this.byToken.get(token);
    if (this.byToken.delete(token) && report !== undefined) return report;
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'this broker no longer has that report; ask again');
  }
}
