import type { Connection } from '@batonmq/host';
import type { FrameHolder } from './buffer-budget';
import { MAX_FRAME_BYTES } from './frame';
import type { PeerOptions } from './peer';
import type { Reservation } from './pool';

const DEFAULT_HIGH_WATER_BYTES = 4 * 1024 * 1024;
/** One connection's limit in `pushBudget`. */
const MAX_UNREAD_PUSH_BYTES = 2 * MAX_FRAME_BYTES;
/** Less output is not charged to a budget. It is also the high-water mark of a user who has much unread output. */
const SMALL_OUTPUT_BYTES = 32 * 1024;

/**
 * Accounts for the output of one connection that the other end has not read. Each kind of output has a budget, which
 * is shared with other connections:
 * - Responses are charged to `outputBudget` after they were written. The connection stops reading while it is `isFull`.
 * - A server's requests to its clients reserve room in `pushBudget` before they are written. Other connections cause
 *   them, so it would not help to stop reading.
 * - A client's requests are charged to `requestBudget` after they were written.
 */
export class UnreadOutput {
  /** The requests in the output buffer, at most. */
  private pushes: { readonly bytes: number; readonly reservation: Reservation } | undefined;

  /** @param holder pays for the output, and is aborted if a budget is exceeded */
  constructor(
    private readonly connection: Pick<Connection, 'bufferedBytes'>,
    private readonly holder: FrameHolder,
    private readonly options: Pick<PeerOptions, 'highWaterBytes' | 'outputBudget' | 'pushBudget' | 'requestBudget'>,
  ) {}

  /** Whether the connection, or its user, has so much unread output that no more should be added. */
  get isFull(): boolean {
    const { bufferedBytes } = this.connection;
    if (bufferedBytes > (this.options.highWaterBytes ?? DEFAULT_HIGH_WATER_BYTES)) return true;
    return bufferedBytes > SMALL_OUTPUT_BYTES && this.options.outputBudget?.isLarge(this.holder) === true;
  }

  /** Call after a response has been written. */
  chargeResponses(): void {
    const { bufferedBytes } = this.connection;
    if (bufferedBytes > SMALL_OUTPUT_BYTES) this.options.outputBudget?.hold(this.holder, bufferedBytes);
  }

  /** Call after a request has been written. */
  chargeRequests(): void {
    const { bufferedBytes } = this.connection;
    if (bufferedBytes > SMALL_OUTPUT_BYTES) this.options.requestBudget?.hold(this.holder, bufferedBytes);
  }

  /**
   * Call before the parts of a request's frame are written.
   * @returns false if `pushBudget` has no room. The connection stays open, because its client may be the victim of the
   * flood and not its cause
   */
  reservePush(parts: readonly Buffer[]): boolean {
    const { pushBudget } = this.options;
    if (pushBudget === undefined) return true;

    const { user, remote } = this.holder;
    const earlier = Math.min(this.pushes?.bytes ?? 0, this.connection.bufferedBytes);
    const bytes = parts.reduce((sum, part) => sum + part.length, earlier);
    if (bytes > MAX_UNREAD_PUSH_BYTES) return pushBudget.refuse(user, `${remote} has not read ${earlier} B`);

    const reservation = pushBudget.payer(user).tryReserve(bytes, this.pushes?.reservation);
    if (reservation === undefined) return false;
    this.pushes = { bytes, reservation };
    return true;
  }

  /** Call when the output buffer is empty, or the connection has closed. */
  release(): void {
    this.options.outputBudget?.release(this.holder);
    this.options.requestBudget?.release(this.holder);
    this.pushes?.reservation.release();
    this.pushes = undefined;
  }
}
