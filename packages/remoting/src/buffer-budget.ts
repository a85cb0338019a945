import type { Limits } from '@batonmq/host';
import type { LimitName } from '@batonmq/host/internals';
import { RemotingError } from './errors';

/** A connection that buffers a partial frame, or unread output. It can be aborted when the budget is exceeded. */
export interface FrameHolder {
  /** Undefined until the connection has sent an authenticated request. */
  readonly user?: string | undefined;
  /** `ip:port` */
  readonly remote?: string;
  abort(reason: RemotingError): void;
}

/** The buffers of one user, or of all anonymous connections. */
interface Share {
  readonly user: string | undefined;
  /** Oldest first. */
  readonly frames: Map<FrameHolder, number>;
  bytes: number;
}

/** Anonymous connections are aborted first while they hold more than this part. */
const ANONYMOUS_SHARE = 1 / 8;
/** Relative to the average frame of the same user. */
const SMALL_FRAME = 1 / 16;

/**
 * Limits buffers that pausing a connection cannot shrink, such as unread output. When the limit is exceeded, anonymous
 * connections or those of the user that holds most are aborted with FRAME_UNFINISHED, oldest first: a well-behaved peer
 * empties its buffer quickly.
 */
export class BufferBudget {
  private readonly shares = new Map<string | undefined, Share>();
  private readonly shareOf = new Map<FrameHolder, Share>();
  private total = 0;

  constructor(
    private readonly limits: Limits,
    private readonly name: LimitName,
    private readonly maxBytes: number,
  ) {}

  /** Bytes currently charged to all holders. */
  get used(): number {
    return this.total;
  }

  /** Whether the holder's user has so much that it should stop adding to it. */
  isLarge({ user }: FrameHolder): boolean {
    return this.total > 0 && (this.shares.get(user)?.bytes ?? 0) > this.maxBytes * ANONYMOUS_SHARE;
  }

  /** Sets a holder's usage to `bytes`. May abort any holder, including this one. */
  hold(holder: FrameHolder, bytes: number): void {
    const { user } = holder;
    const share = this.shareOf.get(holder) ??
      this.shares.get(user) ?? { user, frames: new Map<FrameHolder, number>(), bytes: 0 };
    const growth = bytes - (share.frames.get(holder) ?? 0);
    this.shares.set(share.user, share);
    this.shareOf.set(holder, share);
    share.frames.set(holder, bytes);
    share.bytes += growth;
    this.total += growth;
    while (this.total > this.maxBytes) {
      const evicted = this.nextToAbort();
      this.release(evicted);
      const reason = `closing the connection of ${evicted.remote}, because the buffers of all hold more than ${this.maxBytes} B`;
      evicted.abort(new RemotingError('FRAME_UNFINISHED', this.limits.reached(this.name, evicted.user, reason)));
    }
  }

  /** Returns all of a holder's bytes to the budget. Does nothing for an unknown holder. */
  release(holder: FrameHolder): void {
    const share = this.shareOf.get(holder);
    if (share === undefined) return;
    const bytes = share.frames.get(holder) ?? 0;
    share.bytes -= bytes;
    this.total -= bytes;
    share.frames.delete(holder);
    this.shareOf.delete(holder);
    if (share.frames.size === 0) this.shares.delete(share.user);
  }

  private anonymousExcess(): Share | undefined {
    const share = this.shares.get(undefined);
    return share !== undefined && share.bytes > this.maxBytes * ANONYMOUS_SHARE ? share : undefined;
  }

  /** Spares small frames, such as the first request of a connection: aborting them frees little. */
  private nextToAbort(): FrameHolder {
    const { frames, bytes } =
      this.anonymousExcess() ?? [...this.shares.values()].reduce((most, one) => (one.bytes > most.bytes ? one : most));
    for (const [holder, held] of frames) if (held >= (SMALL_FRAME * bytes) / frames.size) return holder;
    throw new Error('all frames are below their average size');
  }
}
