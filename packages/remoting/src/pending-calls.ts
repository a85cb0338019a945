import type { Cancel, Clock, Timers } from '@batonmq/host';
import { InFlight } from '@batonmq/host/internals';
import type { RemotingCommand } from './command';
import type { PeerOptions } from './peer';
import { ResponseCode } from './response-code';
import { withUnknownAsUnsupported } from './unknown-requests';

/** The caller of one request. Exactly one of the three functions is called. */
export interface Caller {
  resolve(response: RemotingCommand): void;
  reject(error: Error): void;
  onTimeout(): void;
}

interface PendingCall {
  readonly caller: Caller;
  /** Its place in the pipeline, from 1; 0 for other requests. */
  readonly place: number;
  cancelTimer: Cancel;
}

/** The requests of one connection that await a response, by their `opaque`, and their timeouts. */
export class PendingCalls {
  private readonly calls = new InFlight<PendingCall>();
  /** The last place in the pipeline that was given out, and the place and time of the latest success. */
  private lastPlace = 0;
  private servedPlace = 0;
  private servedMs = -Infinity;

  constructor(
    private readonly host: { readonly clock: Clock; readonly timers: Timers },
    private readonly options: Pick<PeerOptions, 'pipeline'>,
  ) {}

  get size(): number {
    return this.calls.size;
  }

  /** An `opaque` that no pending call has. */
  nextOpaque(): number {
    return this.calls.nextId();
  }

  /** Starts to wait for the response to a request with this code. @returns the request's `opaque` */
  add(code: number, timeoutMs: number, caller: Caller): number {
    const opaque = this.nextOpaque();
    const place = this.options.pipeline?.has(code) ? this.nextPlace() : 0;

    const expire = (): void => {
      const leftMs = this.timeLeftAt(place);
      if (leftMs > 0) {
        call.cancelTimer = this.host.timers.after(leftMs, expire);
        return;
      }
      this.calls.take(opaque);
      caller.onTimeout();
    };

    const call: PendingCall = { caller, place, cancelTimer: this.host.timers.after(timeoutMs, expire) };
    this.calls.add(call, opaque);
    return opaque;
  }

  /** @param receivedMs monotonic */
  resolve(response: RemotingCommand, receivedMs: number): void {
    const call = this.take(response.opaque);
    // An unmatched response is not an error: the request may have timed out.
    if (call === undefined) return;

    if (call.place > 0 && response.code === ResponseCode.SUCCESS) {
      this.servedPlace = call.place;
      this.servedMs = receivedMs;
    }
    call.caller.resolve(withUnknownAsUnsupported(response));
  }

  reject(opaque: number, error: Error): void {
    this.take(opaque)?.caller.reject(error);
  }

  rejectAll(error: Error): void {
    for (const opaque of this.calls.ids()) this.reject(opaque, error);
  }

  private nextPlace(): number {
    this.lastPlace += 1;
    return this.lastPlace;
  }

  /** How much longer a request may wait after its timeout; see `PeerOptions.pipeline`. */
  private timeLeftAt(place: number): number {
    if (place <= this.servedPlace) return 0;
    const stepMs = this.options.pipeline?.stepMs ?? 0;
    return Math.floor(this.servedMs + stepMs - this.host.clock.monotonicMs());
  }

  private take(opaque: number): PendingCall | undefined {
    const call = this.calls.take(opaque);
    call?.cancelTimer();
    return call;
  }
}
