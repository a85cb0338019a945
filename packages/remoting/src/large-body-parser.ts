import type { Host } from '@batonmq/host';
import { TaskScheduler, sleep, type Steps } from '@batonmq/host/internals';
import { payerOfInput } from './client-memory';
import { isResponse, whenAnswered, type RemotingCommand } from './command';
import { MAX_SYNC_JSON_BYTES, looksLikeJson, preparseJson } from './json';
import { Pool, type Reservation } from './pool';
import type { BodyCodec } from './request-type';

/**
 * Maximum members per array or object in a request body. Handlers process them in one event-loop tick, which should
 * stay under 50 ms.
 */
const MAX_MEMBERS = 10_000;

/** Owns the time of connections without a user. */
export const ANONYMOUS = Symbol('anonymous');

/** While a user's handlers hold more than this part of `memory.parsed`, its next body waits for them. */
const BUSY_SHARE = 1 / 8;
const WAIT_MS = 20;
const MAX_WAIT_MS = 5000;

/** Some requests get no response, so the charge for a parsed body also ends with its connection, or after this time. */
const MAX_HOLD_MS = 30_000;
const CHECK_HOLD_MS = 250;

/** Whether a request has a body that {@link LargeBodyParser} must parse before it is dispatched. */
export function hasLargeJson(request: RemotingCommand, codec: BodyCodec<unknown> | undefined): boolean {
  const body = codec?.opaque ? undefined : request.body;
  return body !== undefined && body.length > MAX_SYNC_JSON_BYTES && looksLikeJson(body);
}

/**
 * Parses large JSON request bodies before dispatch, one per user at a time and in that user's turns, so that they do
 * not block the event loop. Handlers still call `readJson`. A parsed body can take a hundred times its size, so it is
 * charged to `memory.parsed` as it grows, and until its request is answered.
 */
export class LargeBodyParser {
  /** By user: resolves when the last of its queued bodies has been parsed or rejected. */
  private readonly queues = new Map<string | undefined, Promise<void>>();
  private readonly memory: Pool;

  constructor(private readonly host: Pick<Host, 'timers' | 'network' | 'limits'>) {
    const { limits } = host;
    this.memory = limits.budget('memory.parsed', (name, bytes) => new Pool(limits, name, bytes));
  }

  /**
   * @param isWanted returns false to cancel parsing
   * @param user of the connection
   * @returns undefined if the request can be dispatched immediately. Rejects with SYSTEM_BUSY if the parsed body does
   * not fit into `memory.parsed`
   * @throws RequestRejected SYSTEM_BUSY if too many bytes are queued
   */
  read(
    request: RemotingCommand,
    isWanted: () => boolean,
    codec?: BodyCodec<unknown>,
    user?: string,
  ): Promise<void> | undefined {
    if (!hasLargeJson(request, codec)) return undefined;
    // A heartbeat can be this large, so it may use the reserve.
    const queued = payerOfInput(this.host, user, true).reserve((request.body as Buffer).length);
    const earlier = this.queues.get(user) ?? Promise.resolve();
    const parsed = earlier.then(() => this.parse(request, isWanted, codec?.maxMembers ?? MAX_MEMBERS, user));
    const dequeue = (): void => {
      queued.release();
      if (this.queues.get(user) === settled) this.queues.delete(user);
    };
    const settled = parsed.then(dequeue, dequeue);
    this.queues.set(user, settled);
    return parsed;
  }

  private async parse(
    request: RemotingCommand,
    isWanted: () => boolean,
    maxMembers: number,
    user?: string,
  ): Promise<void> {
    const { timers, network } = this.host;
    await this.waitForHandlers(user, isWanted);
    const payer = this.memory.payer(user);
    let charge = payer.reserve(0);
    function* steps(): Steps<true> {
      for (const bytes of preparseJson(request.body as Buffer, maxMembers)) {
        charge = payer.reserve(bytes, charge);
        yield;
      }
      return true;
    }
    let isParsed: true | undefined;
    try {
      isParsed = await new TaskScheduler(timers, { network, owner: user ?? ANONYMOUS }).run(steps(), isWanted);
    } finally {
      if (isParsed && !isResponse(request)) this.holdUntilAnswered(request, charge, isWanted);
      else charge.release();
    }
  }

  /** Brokers that register at the same time all succeed, even if there is room for only one registration. */
  private async waitForHandlers(user: string | undefined, isWanted: () => boolean): Promise<void> {
    const { memory, host } = this;
    for (let waitedMs = 0; waitedMs < MAX_WAIT_MS && isWanted(); waitedMs += WAIT_MS) {
      if (memory.usedBy(user) <= BUSY_SHARE * memory.capacity) return;
      await sleep(host.timers, WAIT_MS);
    }
  }

  private holdUntilAnswered(request: RemotingCommand, charge: Reservation, isWanted: () => boolean): void {
    let heldMs = 0;
    const release = (): void => {
      cancel();
      charge.release();
    };
    const cancel = this.host.timers.every(CHECK_HOLD_MS, () => {
      heldMs += CHECK_HOLD_MS;
      if (heldMs >= MAX_HOLD_MS || !isWanted()) release();
    });
    whenAnswered(request, release);
  }
}
