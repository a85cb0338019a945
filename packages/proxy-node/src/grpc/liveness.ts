import type { Http2Session } from 'node:http2';
import type { Clock } from '@batonmq/host';
import type { ResponseTracker } from '@batonmq/proxy';

/**
 * Whether a connection still reaches its client. The messages that a proxy renews refer to it, so it does not retain a
 * connection that has closed.
 */
export class Liveness {
  /** When the unanswered ping was sent. */
  private pingedMs: number | undefined = undefined;

  constructor(
    private readonly clock: Clock,
    private session: Pick<Http2Session, 'destroyed' | 'ping'> | undefined,
  ) {}

  get isClosed(): boolean {
    return this.session?.destroyed ?? true;
  }

  close(): void {
    this.session = undefined;
  }

  /** See {@link ResponseTracker.ping}. */
  ping(): number {
    const nowMs = this.clock.monotonicMs();
    if (this.pingedMs !== undefined) return nowMs - this.pingedMs;
    if (this.isClosed) return 0;
    this.pingedMs = nowMs;
    this.session?.ping(() => {
      this.pingedMs = undefined;
    });
    return 0;
  }
}

/** The response of one call. */
export class TrackedResponse implements ResponseTracker {
  /** The call was reset, for example at the client's deadline, while its response was waiting to be sent. */
  wasReset = false;

  constructor(private readonly connection: Liveness) {}

  get mayBeLost(): boolean {
    return this.wasReset || this.connection.isClosed;
  }

  ping(): number {
    return this.connection.ping();
  }
}
