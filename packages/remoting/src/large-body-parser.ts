import type { Timers } from '@batonmq/host';
import { TaskScheduler } from '@batonmq/host/internals';
import type { RemotingCommand } from './command';
import { RequestRejected } from './errors';
import { MAX_SYNC_JSON_BYTES, looksLikeJson, preparseJson } from './json';
import type { BodyCodec } from './request-type';
import { ResponseCode } from './response-code';

/**
 * Maximum members per array or object in a request body. Handlers process them in one event-loop tick, which should
 * stay under 50 ms; `node tools/bench/largest-requests.mjs` measures this.
 */
const MAX_MEMBERS = 10_000;

/**
 * Parses large JSON request bodies before dispatch, one at a time and incrementally, so that they do not block the
 * event loop. Handlers still call `readJson`.
 */
export class LargeBodyParser {
  private readonly scheduler: TaskScheduler;
  private waitingBytes = 0;
  private readonly waitingByUser = new Map<string | undefined, number>();

  constructor(
    timers: Pick<Timers, 'after'>,
    private readonly maxWaitingBytes = 128 * 1024 * 1024,
  ) {
    this.scheduler = new TaskScheduler(timers);
  }

  /**
   * @param isWanted returns false to cancel parsing
   * @param user of the connection. A user may queue only as much as remains free; connections without one share that limit
   * @returns undefined if the request can be dispatched immediately
   * @throws RequestRejected SYSTEM_BUSY if too many bytes are queued
   */
  read(
    request: RemotingCommand,
    isWanted: () => boolean,
    codec?: BodyCodec<unknown>,
    user?: string,
  ): Promise<void> | undefined {
    const body = codec?.opaque ? undefined : request.body;
    if (body === undefined || body.length <= MAX_SYNC_JSON_BYTES || !looksLikeJson(body)) {
      return undefined;
    }
    if ((this.waitingByUser.get(user) ?? 0) + body.length > this.maxWaitingBytes - this.waitingBytes - body.length) {
      throw new RequestRejected(ResponseCode.SYSTEM_BUSY, `${this.waitingBytes} B of other requests are being read`);
    }
    this.count(user, body.length);
    const steps = preparseJson(body, codec?.maxMembers ?? MAX_MEMBERS);
    return this.scheduler.run(steps, isWanted).finally(() => this.count(user, -body.length));
  }

  private count(user: string | undefined, bytes: number): void {
    const own = (this.waitingByUser.get(user) ?? 0) + bytes;
    if (own === 0) this.waitingByUser.delete(user);
    else this.waitingByUser.set(user, own);
    this.waitingBytes += bytes;
  }
}
