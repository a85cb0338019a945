import type { Network, Timers } from '@batonmq/host';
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

/** Owns the time of connections without a user. */
export const ANONYMOUS = Symbol('anonymous');

/** The bodies of one user that are being parsed, or wait for it. */
interface Backlog {
  readonly scheduler: TaskScheduler;
  bytes: number;
}

/**
 * Parses large JSON request bodies before dispatch, one per user at a time and in that user's turns, so that they do not block the
 * event loop. Handlers still call `readJson`.
 */
export class LargeBodyParser {
  private waitingBytes = 0;
  private readonly backlogs = new Map<string | undefined, Backlog>();

  constructor(
    private readonly host: { readonly timers: Pick<Timers, 'after'>; readonly network: Pick<Network, 'timeShares'> },
    private readonly maxWaitingBytes = 128 * 1024 * 1024,
  ) {}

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
    const { timers, network } = this.host;
    const backlog = this.backlogs.get(user) ?? {
      scheduler: new TaskScheduler(timers, { network, owner: user ?? ANONYMOUS }),
      bytes: 0,
    };
    if (backlog.bytes + body.length > this.maxWaitingBytes - this.waitingBytes - body.length) {
      throw new RequestRejected(ResponseCode.SYSTEM_BUSY, `${this.waitingBytes} B of other requests are being read`);
    }
    this.count(user, backlog, body.length);
    const steps = preparseJson(body, codec?.maxMembers ?? MAX_MEMBERS);
    return backlog.scheduler.run(steps, isWanted).finally(() => this.count(user, backlog, -body.length));
  }

  private count(user: string | undefined, backlog: Backlog, bytes: number): void {
    backlog.bytes += bytes;
    if (backlog.bytes === 0) this.backlogs.delete(user);
    else this.backlogs.set(user, backlog);
    this.waitingBytes += bytes;
  }
}
