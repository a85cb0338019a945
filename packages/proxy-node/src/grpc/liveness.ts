import type { Http2Session } from 'node:http2';
import type { Cancel, Clock, Timers } from '@batonmq/host';
import type { ResponseTracker } from '@batonmq/proxy';

/** The pause between two confirmations of a busy connection, which bounds their cost. */
const CONFIRMATION_GAP_MS = 100;

/** The answer to a ping proves that the client's transport has read all that was written before that ping. */
interface Confirmation {
  /** Monotonic; undefined while there is no answer. */
  answeredMs: number | undefined;
}

/**
 * Whether a connection still reaches its client. The messages that a proxy renews refer to it, so it does not retain a
 * connection that has closed.
 */
export class Liveness {
  /** When the unanswered ping was sent. */
  private pingedMs: number | undefined = undefined;
  /** Shared by the responses that were written since the last confirmation was requested. */
  private nextConfirmation: Confirmation | undefined = undefined;
  private isConfirming = false;
  private cancelGap: Cancel | undefined = undefined;

  constructor(
    private readonly host: { readonly clock: Clock; readonly timers: Timers },
    private session: Pick<Http2Session, 'destroyed' | 'ping'> | undefined,
  ) {}

  get isClosed(): boolean {
    return this.session?.destroyed ?? true;
  }

  close(): void {
    this.session = undefined;
    this.cancelGap?.();
  }

  /** See {@link ResponseTracker.ping}. */
  ping(): number {
    const nowMs = this.host.clock.monotonicMs();
    if (this.pingedMs !== undefined) return nowMs - this.pingedMs;
    if (this.isClosed) return 0;
    this.pingedMs = nowMs;
    this.session?.ping(() => {
      this.pingedMs = undefined;
    });
    return 0;
  }

  /** Asks the client to confirm all that has been written so far. */
  confirm(): Confirmation {
    const confirmation = this.nextConfirmation ?? { answeredMs: undefined };
    this.nextConfirmation = confirmation;
    if (!this.isConfirming) this.requestConfirmation();
    return confirmation;
  }

  private requestConfirmation(): void {
    const confirmation = this.nextConfirmation;
    this.nextConfirmation = undefined;
    this.isConfirming = confirmation !== undefined;
    if (confirmation === undefined || this.isClosed) return;

    this.session?.ping((error) => {
      if (this.isClosed) return;
      if (!error) confirmation.answeredMs = this.host.clock.monotonicMs();
      this.cancelGap = this.host.timers.after(CONFIRMATION_GAP_MS, () => this.requestConfirmation());
    });
  }
}

/**
 * The response of one call.
 *
 * A client discards a response that arrives after its deadline, as one does that a network has held up. The server
 * sees no reset then, because the stream has closed as soon as the kernel had the response. So a response is in doubt
 * if the client has confirmed it only after the deadline.
 *
 * It is not in doubt while that answer is outstanding, because a handler that blocks its process delays the answer too.
 * Such a handler acknowledges its message as soon as it ends, which is within the last renewal. If the answer never
 * comes, the keepalive closes the connection.
 */
export class TrackedResponse implements ResponseTracker {
  private wasReset = false;
  private confirmation: Confirmation | undefined = undefined;

  /** @param deadlineMs of the call; monotonic */
  constructor(
    private readonly connection: Liveness,
    private readonly deadlineMs: number,
  ) {}

  get mayBeLost(): boolean {
    return this.wasReset || this.connection.isClosed || this.wasLate;
  }

  get wasWritten(): boolean {
    return this.confirmation !== undefined && !this.wasLate;
  }

  private get wasLate(): boolean {
    return (this.confirmation?.answeredMs ?? -Infinity) > this.deadlineMs;
  }

  /** @param wasReset the call was reset while its response was waiting to be sent */
  onStreamClosed(wasReset: boolean): void {
    this.wasReset = wasReset;
    if (!wasReset) this.confirmation = this.connection.confirm();
  }

  ping(): number {
    return this.connection.ping();
  }
}
