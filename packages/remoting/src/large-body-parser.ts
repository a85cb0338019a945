import type { Host } from '@batonmq/host';
import { TaskScheduler } from '@batonmq/host/internals';
import { payerOfInput } from './client-memory';
import type { RemotingCommand } from './command';
import { MAX_SYNC_JSON_BYTES, looksLikeJson, preparseJson } from './json';
import type { BodyCodec } from './request-type';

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
 * Parses large JSON request bodies before dispatch, one per user at a time and in that user's turns, so that they do
 * not block the event loop. Handlers still call `readJson`.
 */
export class LargeBodyParser {
  private readonly backlogs = new Map<string | undefined, Backlog>();

  constructor(private readonly host: Pick<Host, 'timers' | 'network' | 'limits'>) {}

  /**
   * @param isWanted returns false to cancel parsing
   * @param user of the connection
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
    // A heartbeat can be this large, so it may use the reserve.
    const reservation = payerOfInput(this.host, user, true).reserve(body.length);
    this.count(user, backlog, body.length);
    const steps = preparseJson(body, codec?.maxMembers ?? MAX_MEMBERS);
    return backlog.scheduler.run(steps, isWanted).finally(() => {
      reservation.release();
      this.count(user, backlog, -body.length);
    });
  }

  private count(user: string | undefined, backlog: Backlog, bytes: number): void {
    backlog.bytes += bytes;
    if (backlog.bytes === 0) this.backlogs.delete(user);
    else this.backlogs.set(user, backlog);
  }
}
