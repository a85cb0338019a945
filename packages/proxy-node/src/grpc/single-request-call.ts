import type { Cancel, Timers } from '@batonmq/host';
import { GrpcStatus, type GrpcMethod } from '@batonmq/proxy';
import { GrpcError } from './framing';
import type { MemoryBudget } from './memory-budget';
import { CALL_BYTES, ServerCall, type CallOwner, type IncomingCall } from './server-call';

/** A unary or server-streaming call. The method runs only once the request is complete. */
export class SingleRequestCall extends ServerCall {
  protected requestBytes = 0;
  private request: Buffer | undefined = undefined;
  private cancelTimer: Cancel | undefined = undefined;
  private readonly headerBytes: number;
  /** Memory that the running method holds; 0 for a small request, whose number the method limits itself. */
  private methodBytes = 0;
  /** Set if the call closes while its method runs: who is charged for `methodBytes` from then on. */
  private abandonedBy: { readonly user: string | undefined } | undefined = undefined;

  constructor(
    owner: CallOwner,
    incoming: IncomingCall,
    private readonly method: GrpcMethod & { readonly requestStream: false },
    private readonly budget: Pick<MemoryBudget, 'addAbandoned' | 'isExhaustedFor'>,
  ) {
    super(owner, incoming);
    this.headerBytes = incoming.headerBytes;
  }

  /** Ends the call with DEADLINE_EXCEEDED after `timeoutMs`. */
  expireAfter(timers: Timers, timeoutMs: number): void {
    if (timeoutMs === Infinity) return;
    const expire = (): void => this.end(GrpcStatus.DEADLINE_EXCEEDED, 'the deadline has passed');
    this.cancelTimer = timers.after(Math.ceil(timeoutMs), expire);
  }

  receive(message: Buffer): void {
    if (this.request !== undefined) throw new GrpcError('UNIMPLEMENTED', 'expected one request message, found more');
    this.request = message;
    this.requestBytes = message.length;
  }

  protected halfClosed(): void {
    const { request } = this;
    if (request === undefined) throw new GrpcError('UNIMPLEMENTED', 'expected one request message, found none');
    this.request = undefined;
    const bytes = this.headerBytes + request.length;
    if (bytes > CALL_BYTES) {
      if (this.budget.isExhaustedFor(this.owner.user))
        throw new GrpcError('RESOURCE_EXHAUSTED', 'cancelled calls hold too much memory', { hint: 'retry later' });
      this.methodBytes = bytes;
    }
    void this.respond(request);
  }

  private async respond(request: Buffer): Promise<void> {
    try {
      this.end(GrpcStatus.OK, '', await this.method.respond(this, request));
    } catch (error) {
      this.fail(error);
    }
    if (this.abandonedBy !== undefined) this.budget.addAbandoned(this.abandonedBy.user, -this.methodBytes);
    this.methodBytes = 0;
  }

  protected override closed(): void {
    this.cancelTimer?.();
    if (this.methodBytes > 0) {
      this.abandonedBy = { user: this.owner.user };
      this.budget.addAbandoned(this.owner.user, this.methodBytes);
    }
    super.closed();
  }
}
