import type { Cancel, Host } from '@batonmq/host';
import { GrpcStatus, type GrpcMethod } from '@batonmq/proxy';
import { GrpcError } from './framing';
import { ServerCall, type CallOwner, type IncomingCall } from './server-call';

/**
 * Any number of calls can have the same deadline, and Node.js closes their streams later, outside the turn. Each expiry
 * is therefore charged as a fixed part of a turn.
 */
const EXPIRIES_PER_TURN = 100;
const ANONYMOUS = Symbol('anonymous deadlines');

/**
 * Ends a call at its deadline. With access control, it does so in the turn of the connection's user.
 *
 * A task that waits for its turn cannot be withdrawn. If it referred to the call or its connection, it would keep them
 * in memory after they have closed and are no longer charged. So it refers only to this object, which `cancel` empties.
 */
class Expiry {
  private readonly timeShares: Host['network']['timeShares'];
  private readonly cancelTimer: Cancel;

  constructor(
    host: Pick<Host, 'timers' | 'network'>,
    timeoutMs: number,
    private target: { readonly call: ServerCall; readonly connection: CallOwner } | undefined,
  ) {
    this.timeShares = host.network.timeShares;
    this.cancelTimer = host.timers.after(Math.ceil(timeoutMs), () => this.expireInTurn());
  }

  cancel(): void {
    this.cancelTimer();
    this.target = undefined;
  }

  private expireInTurn(): void {
    if (this.timeShares === undefined) this.expire();
    else this.timeShares.run(this.target?.connection.user ?? ANONYMOUS, () => this.expire());
  }

  private expire(): void {
    if (this.target === undefined) return;
    this.timeShares?.charge(1 / EXPIRIES_PER_TURN);
    this.target.call.end(GrpcStatus.DEADLINE_EXCEEDED, 'the deadline has passed');
  }
}

/** A unary or server-streaming call. The method runs only once the request is complete. */
export class SingleRequestCall extends ServerCall {
  protected requestBytes = 0;
  private request: Buffer | undefined = undefined;
  private expiry: Expiry | undefined = undefined;

  constructor(
    owner: CallOwner,
    incoming: IncomingCall,
    private readonly method: GrpcMethod & { readonly requestStream: false },
  ) {
    super(owner, incoming);
  }

  /** Ends the call with DEADLINE_EXCEEDED after `timeoutMs`. */
  expireAfter(host: Pick<Host, 'timers' | 'network'>, timeoutMs: number): void {
    if (timeoutMs !== Infinity) this.expiry = new Expiry(host, timeoutMs, { call: this, connection: this.owner });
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
    this.requestBytes = 0;
    this.methodStarts(request, this.method.isControl);
    this.meter();
    this.owner.startMethod(() => void this.respond(request));
  }

  private async respond(request: Buffer): Promise<void> {
    try {
      this.end(GrpcStatus.OK, '', await this.method.respond(this, request));
    } catch (error) {
      this.fail(error);
    }
    this.methodReturned();
  }

  protected override closed(): void {
    this.expiry?.cancel();
    super.closed();
  }
}
