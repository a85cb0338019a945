import type { Cancel, Host } from '@batonmq/host';
import { BufferBudget, type FrameHolder } from './buffer-budget';
import { RemotingError } from './errors';

/** A connection that is receiving a frame. */
export interface FrameReceiver extends FrameHolder {
  /** Whether this side has stopped reading, for any reason. */
  readonly isPaused: boolean;
  /** Stops reading until the result is called. */
  pause(): Cancel;
}

interface Frame {
  readonly user: string | undefined;
  bytes: number;
  /** Its size and the monotonic time when it last made progress, or was resumed. */
  progress: { readonly bytes: number; readonly ms: number };
}

/**
 * One read from a socket. A frame of this size is never paused, and a larger one makes progress by growing this much.
 */
const READ_BYTES = 64 << 10;
const STALLED_MS = 5000;
const CHECK_MS = 1000;
/**
 * So many frames are read to their end although the budget is full. If all were paused, none would ever free its
 * memory.
 */
const MAX_FINISHING = 4;

/**
 * Limits the memory of partial frames, and of complete requests that wait to be handled. While it is full, connections
 * that are receiving a large frame are paused and finish a few at a time. Only stalled and unauthenticated ones are
 * closed.
 */
export class InputBudget {
  private readonly frames = new Map<FrameReceiver, Frame>();
  /** Oldest first, each with the function that resumes it. */
  private readonly paused = new Map<FrameReceiver, Cancel>();
  private readonly finishing = new Set<FrameReceiver>();
  private readonly bytesByUser = new Map<string | undefined, number>();
  private readonly unauthenticated: BufferBudget;
  private total = 0;
  private waitingBytes = 0;
  private isCheckScheduled = false;

  constructor(
    private readonly host: Pick<Host, 'limits' | 'clock' | 'timers' | 'network'>,
    private readonly maxBytes: number,
  ) {
    this.unauthenticated = new BufferBudget(host.limits, 'memory.anonymous', maxBytes);
  }

  /** The bytes of all frames and waiting requests. */
  get used(): number {
    return this.total + this.unauthenticated.used;
  }

  /** Sets the size of a connection's partial frame. May pause the connection, or close any unauthenticated one. */
  hold(receiver: FrameReceiver, bytes: number): void {
    const { user } = receiver;
    const { hasAccessControl } = this.host.network;
    if (user === undefined && hasAccessControl) return this.unauthenticated.hold(receiver, bytes);
    const frame = this.frames.get(receiver) ?? { user, bytes: 0, progress: this.progressAt(bytes) };
    this.frames.set(receiver, frame);
    this.add(frame.user, bytes - frame.bytes);
    frame.bytes = bytes;
    if (bytes - frame.progress.bytes >= READ_BYTES) frame.progress = this.progressAt(bytes);
    if (this.total <= this.maxBytes) return;
    this.scheduleCheck();
    const isAboveAverage = (this.bytesByUser.get(user) ?? 0) * this.bytesByUser.size >= this.total;
    if (bytes <= READ_BYTES || !isAboveAverage || this.finishing.has(receiver) || this.paused.has(receiver)) return;
    this.host.limits.reached('memory.input', user, 'pausing a connection until other large requests have been read');
    this.paused.set(receiver, receiver.pause());
    this.resumeSome();
  }

  /** Call when a connection's frame is complete, or the connection has closed. */
  release(receiver: FrameReceiver): void {
    this.unauthenticated.release(receiver);
    const frame = this.frames.get(receiver);
    if (frame === undefined) return;
    this.resume(receiver);
    this.frames.delete(receiver);
    this.finishing.delete(receiver);
    this.add(frame.user, -frame.bytes);
    this.resumeSome();
  }

  /** Counts a complete request that waits to be handled. @param bytes negative when its wait ends */
  addWaiting(user: string | undefined, bytes: number): void {
    this.waitingBytes += bytes;
    this.add(user, bytes);
    this.resumeSome();
  }

  /** Whether so many complete requests wait that connections should not add to them. */
  get hasBacklog(): boolean {
    return this.waitingBytes > this.maxBytes / 2;
  }

  private resumeSome(): void {
    for (const receiver of this.paused.keys()) {
      if (this.total > this.maxBytes) {
        if (this.hasBacklog || this.finishing.size >= MAX_FINISHING) return;
        this.finishing.add(receiver);
      }
      this.resume(receiver);
    }
  }

  private resume(receiver: FrameReceiver): void {
    const resume = this.paused.get(receiver);
    const frame = this.frames.get(receiver);
    if (resume === undefined || frame === undefined) return;
    this.paused.delete(receiver);
    frame.progress = this.progressAt(frame.bytes);
    resume();
  }

  private scheduleCheck(): void {
    if (this.isCheckScheduled) return;
    this.isCheckScheduled = true;
    this.host.timers.after(CHECK_MS, () => {
      this.isCheckScheduled = false;
      this.closeStalled();
      if (this.total > this.maxBytes) this.scheduleCheck();
    });
  }

  private closeStalled(): void {
    for (const [receiver, frame] of this.frames) {
      if (this.total <= this.maxBytes) return;
      // A client is not to blame for the time in which this server does not read.
      if (receiver.isPaused) frame.progress = this.progressAt(frame.bytes);
      if (this.host.clock.monotonicMs() - frame.progress.ms < STALLED_MS) continue;
      const text = this.host.limits.reached('memory.input', frame.user, 'closing a connection whose frame has stalled');
      this.release(receiver);
      receiver.abort(new RemotingError('FRAME_UNFINISHED', text));
    }
  }

  private progressAt(bytes: number): Frame['progress'] {
    return { bytes, ms: this.host.clock.monotonicMs() };
  }

  private add(user: string | undefined, bytes: number): void {
    const held = (this.bytesByUser.get(user) ?? 0) + bytes;
    if (held === 0) this.bytesByUser.delete(user);
    else this.bytesByUser.set(user, held);
    this.total += bytes;
  }
}
