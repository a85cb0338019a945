import type { Cancel, Host } from '@batonmq/host';
import { GrpcStatus, type GrpcMethod } from '@batonmq/proxy';
import { GrpcError } from './framing';
import { ServerCall, type CallOwner, type IncomingCall } from './server-call';

/** Any number of calls can have the same deadline, and Node.js closes their streams later, outside the turn. */
const EXPIRIES_PER_TURN = 100;
const ANONYMOUS = Symbol('anonymous deadlines');

function scheduleExpiry(
  { timers, network: { timeShares } }: Pick<Host, 'timers' | 'network'>,
  timeoutMs: number,
  owner: CallOwner | undefined,
  call: ServerCall | undefined,
): Cancel {
  const expire = (): void => {
    if (call === undefined) return;
    timeShares?.charge(1 / EXPIRIES_PER_TURN);
    call.end(GrpcStatus.DEADLINE_EXCEEDED, 'the deadline has passed');
  };
  const cancel = timers.after(Math.ceil(timeoutMs), () =>
    timeShares === undefined ? expire() : timeShares.run(owner?.user ?? ANONYMOUS, expire),
  );
  return () => {
    cancel();
    // A task that waits for its turn would keep their memory after the budget has released it.
    call = undefined;
    owner = undefined;
  };
}

/** A unary or server-streaming call. The method runs only once the request is complete. */
export class SingleRequestCall extends ServerCall {
  protected requestBytes = 0;
  private request: Buffer | undefined = undefined;
  private cancelTimer: Cancel | undefined = undefined;

  constructor(
    owner: CallOwner,
    incoming: IncomingCall,
    private readonly method: GrpcMethod & { readonly requestStream: false },
  ) {
    super(owner, incoming);
  }

  /** Ends the call with DEADLINE_EXCEEDED after `timeoutMs`. */
  expireAfter(host: Pick<Host, 'timers' | 'network'>, timeoutMs: number): void {
    if (timeoutMs !== Infinity) this.cancelTimer = scheduleExpiry(host, timeoutMs, this.owner, this);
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
    this.cancelTimer?.();
    super.closed();
  }
}
