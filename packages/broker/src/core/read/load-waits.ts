import { type BackgroundReads, NotCached, NotLoaded } from '@batonmq/broker-store/internals';
import type { Clock, Timers } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type Peer, type RemotingCommand, type Response } from '@batonmq/remoting';
import { entryBytes, type Payer } from '@batonmq/remoting/internals';

/** Each attempt follows a successful load, so this is reached only if the archive's cache is far too small. */
const MAX_ARCHIVE_LOADS = 32;
/**
 * A load from the disk is small: a lite topic needs one for each message, and a pop may lose its messages to others.
 */
const MAX_LOADS = 4096;
/** How long a loaded request waits for its client to read earlier responses, and how often that is checked. */
const BUSY_PEER_MS = 10_000;
const POLL_MS = 5;

/** The owner of the loads for requests without a consumer group, such as commits of transactions and queries. */
export const OTHER_REQUESTS = Symbol('requests without a consumer group');

type Outcome = Response | undefined | Promise<Response>;

/** A request that may have to wait for a load. */
interface Read {
  readonly peer: Peer;
  readonly request: RemotingCommand;
}

/** A request that can continue as soon as its connection has room for the response. */
interface Ready {
  readonly deadlineMs: number;
  readonly run: () => void;
}

const busy = (): Response => ({ code: ResponseCode.SYSTEM_BUSY, remark: 'the messages are being loaded; try again' });

/**
 * Holds the requests whose data is being loaded, from the disk or from the archive, and charges their memory to their
 * senders. A wait ends in one of these ways:
 *
 * - The load ends, and the connection has room for the response. The request is repeated.
 * - The connection closes, or has no room for `BUSY_PEER_MS`, or the request needs too many loads. The client is told
 *   to try again.
 * - The load fails. The request fails with its error.
 */
export class LoadWaits {
  /**
   * Oldest first. A request keeps its place while its connection is busy. If it had to be sent again, the same queues
   * of a consumer on a slow link could lose their turn every time.
   */
  private readonly readyByPeer = new Map<Peer, Ready[]>();
  /** Resolves when the last report of each user has ended. Without access control, each connection counts as one. */
  private readonly reportsByUser = new Map<string | Peer, Promise<unknown>>();

  constructor(
    private readonly host: {
      readonly clock: Pick<Clock, 'monotonicMs'>;
      readonly timers: Pick<Timers, 'after' | 'endOfTick'>;
    },
    private readonly reads: Pick<BackgroundReads, 'onBehalfOf'>,
    private readonly waitPayerOf: (request: RemotingCommand) => Payer,
  ) {}

  /**
   * Handles a request, and repeats that after each load that it needs. A request that needs none is handled in the same
   * tick, which the backpressure of its connection relies on. Interceptors do not run again.
   * @param handle must be safe to repeat after it has thrown NotLoaded
   * @param tryAgain the response that tells the client to try again; SYSTEM_BUSY by default
   * @returns undefined if the response, or the error of a failed load, is sent later
   * @throws RequestRejected SYSTEM_BUSY if the sender has no memory left for waiting requests
   */
  readThrough(read: Read, handle: (isRepeat: boolean) => Outcome, tryAgain = busy): Outcome {
    const { peer } = read;
    return this.repeating(read, handle, (repeat) =>
      this.whenWritable(peer, () => repeat(peer.closed || peer.busy ? tryAgain : undefined)),
    );
  }

  /**
   * Like `readThrough`, for a request that changes something and has a small response. It takes effect even if its
   * connection has closed or is full, because the sender of a one-way commit would never learn that it must try again.
   */
  writeThrough(read: Read, handle: () => Outcome): Outcome {
    return this.repeating(read, handle, (repeat) => repeat());
  }

  /** @param schedule is called after each load. It calls `repeat`, with a response if the request is given up */
  private repeating(
    read: Read,
    handle: (isRepeat: boolean) => Outcome,
    schedule: (repeat: (giveUp?: () => Response) => void) => void,
  ): Outcome {
    const { peer, request } = read;
    // Pulls, pops and peeks name their group in the same field.
    const owner = Requests.PullMessage.header.field(request, 'consumerGroup') ?? OTHER_REQUESTS;

    let loads = 0;
    let archiveLoads = 0;
    const attempt = (): Outcome => {
      try {
        return this.reads.onBehalfOf(owner, () => handle(loads > 0));
      } catch (error) {
        if (!(error instanceof NotLoaded)) throw error;
        error.user = peer.user;
        if (++loads >= MAX_LOADS || (!(error instanceof NotCached) && ++archiveLoads >= MAX_ARCHIVE_LOADS)) {
          return busy();
        }

        const held = this.waitPayerOf(request).reserve(entryBytes(request));
        const repeat = (giveUp?: () => Response): void => {
          held.release();
          respond(read, giveUp ?? attempt);
        };
        const fail = (failure: unknown): void => {
          held.release();
          peer.fail(request, failure);
        };
        error.loaded.then(() => schedule(repeat), fail);
        return undefined;
      }
    };

    return attempt();
  }

  /** Resumes a suspended request through `readThrough`, and sends its response, if any, or its error. */
  resume(read: Read, handle: () => Outcome, tryAgain = busy): void {
    read.request.wasSuspended = true;
    respond(read, () => this.readThrough(read, handle, tryAgain));
  }

  /**
   * Returns a handler that builds its response over several ticks, such as a report on all queues. The reports of one
   * user are built one after another, because each holds much more memory than its request.
   */
  reporting<R extends Read>(build: (read: R) => Promise<Response>): (read: R) => undefined {
    return (read) => this.report(read, () => build(read));
  }

  private report({ peer, request }: Read, build: () => Promise<Response>): undefined {
    const user = peer.user ?? peer;
    const held = this.waitPayerOf(request).reserve(entryBytes(request));
    const ended: Promise<unknown> = Promise.resolve(this.reportsByUser.get(user))
      .then(() => (peer.closed || peer.busy ? undefined : build()))
      .then((response) => {
        if (response !== undefined) return peer.respond(request, response);
        // The other connections of this user need not wait for this one.
        const repeat = (): Outcome => (peer.closed || peer.busy ? busy() : this.report({ peer, request }, build));
        return this.whenWritable(peer, () => respond({ peer, request }, repeat));
      })
      .catch((error: unknown) => peer.fail(request, error))
      .finally(async () => {
        held.release();
        await yieldToEventLoop(this.host.timers);
        if (this.reportsByUser.get(user) === ended) this.reportsByUser.delete(user);
      });
    this.reportsByUser.set(user, ended);
  }

  private whenWritable(peer: Peer, run: () => void): void {
    const ready = this.readyByPeer.get(peer) ?? [];
    ready.push({ deadlineMs: this.host.clock.monotonicMs() + BUSY_PEER_MS, run });
    if (!this.readyByPeer.has(peer)) this.runReady(peer, ready);
  }

  private runReady(peer: Peer, ready: Ready[]): void {
    const { clock, timers } = this.host;
    for (let [first] = ready; first !== undefined; [first] = ready) {
      if (peer.busy && !peer.closed && clock.monotonicMs() < first.deadlineMs) {
        this.readyByPeer.set(peer, ready);
        timers.after(POLL_MS, () => this.runReady(peer, ready));
        return;
      }
      ready.shift();
      first.run();
    }
    this.readyByPeer.delete(peer);
  }
}

function respond({ peer, request }: Read, handle: () => Outcome): void {
  const send = (response: Response | undefined): void => response && peer.respond(request, response);
  const fail = (error: unknown): void => peer.fail(request, error);
  try {
    const outcome = handle();
    if (outcome instanceof Promise) outcome.then(send).catch(fail);
    else send(outcome);
  } catch (error) {
    fail(error);
  }
}
