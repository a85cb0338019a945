import { copyString } from '@batonmq/host/internals';
import { ResponseCode, type Response } from '@batonmq/remoting';

/** Room for the routes of 100,000 topics in three groups. */
const MAX_BYTES = 128 * 1024 * 1024;
/** The objects around a body. */
const OVERHEAD_BYTES = 400;

/** Caches encoded route responses until the route changes. A full cache starts again empty. */
export class RouteCache {
  /** By topic and zone. */
  private readonly responses = new Map<string, Map<string | undefined, Response & { readonly body: Buffer }>>();
  private bytes = 0;

  constructor(private readonly maxBytes = MAX_BYTES) {}

  /**
   * @param zone undefined for the whole route
   * @param encode the body, undefined when there is no such topic
   */
  get(topic: string, zone: string | undefined, encode: (topic: string) => Buffer | undefined): Response | undefined {
    const cached = this.responses.get(topic)?.get(zone);
    if (cached !== undefined) return cached;
    const body = encode(topic);
    if (body === undefined) return undefined;
    if (this.bytes + body.length + OVERHEAD_BYTES > this.maxBytes) this.clear();
    this.bytes += body.length + OVERHEAD_BYTES;
    const response = { code: ResponseCode.SUCCESS, body };
    const zones = this.responses.get(topic);
    if (zones !== undefined) zones.set(zone, response);
    // The name may be a slice that keeps a whole request header alive.
    else this.responses.set(copyString(topic), new Map([[zone, response]]));
    return response;
  }

  drop(topic: string): void {
    for (const { body } of this.responses.get(topic)?.values() ?? []) this.bytes -= body.length + OVERHEAD_BYTES;
    this.responses.delete(topic);
  }

  clear(): void {
    this.responses.clear();
    this.bytes = 0;
  }
}
