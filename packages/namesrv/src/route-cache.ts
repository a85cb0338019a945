import { copyString, unshared } from '@batonmq/host/internals';
import { ResponseCode, type Response } from '@batonmq/remoting';
import { LRUCache } from '@batonmq/host/lru-cache';

/** Room for the routes of 100,000 topics in three groups. */
const MAX_BYTES = 128 * 1024 * 1024;
/** The objects around a body. */
const OVERHEAD_BYTES = 400;

/** The responses for one topic, by zone. */
interface Entry {
  readonly zones: Map<string | undefined, Response>;
  readonly bytes: number;
}

/** Caches encoded route responses until the route changes. */
export class RouteCache {
  private readonly topics: LRUCache<string, Entry>;

  constructor(maxBytes = MAX_BYTES) {
    this.topics = new LRUCache({ maxSize: maxBytes, sizeCalculation: ({ bytes }) => bytes });
  }

  /**
   * @param zone undefined for the whole route
   * @param encode the body, undefined when there is no such topic
   */
  get(topic: string, zone: string | undefined, encode: (topic: string) => Buffer | undefined): Response | undefined {
    const entry = this.topics.get(topic);
    const cached = entry?.zones.get(zone);
    if (cached !== undefined) return cached;
    const body = encode(topic);
    if (body === undefined) return undefined;
    const response = { code: ResponseCode.SUCCESS, body: unshared(body) };
    const zones = (entry?.zones ?? new Map<string | undefined, Response>()).set(zone, response);
    // The name may be a slice that keeps a whole request header alive.
    this.topics.set(copyString(topic), { zones, bytes: (entry?.bytes ?? 0) + body.length + OVERHEAD_BYTES });
    return response;
  }

  drop(topic: string): void {
    this.topics.delete(topic);
  }

  clear(): void {
    this.topics.clear();
  }
}
