import type { Host } from '@batonmq/host';
import { SharedCount } from '@batonmq/remoting/internals';
import type { ClientAuthenticator } from '../access/client-authenticator';
import type { Call } from '../call';
import { StatusError } from '../errors';
import { Caller } from './caller';
import type { RequestReader } from './service';
import type { GrpcCall } from './transport';

const MAX_DECODED_BYTES = 256 * 1024 * 1024;
/** Enough for the acks of one receive. */
const SMALL_REQUEST_BYTES = 40 * 1024;

/** Authenticates calls, limits their concurrency and runs them in their user's turn. No user may run more calls than remain free. */
export class AdmissionControl {
  rejections = 0;
  private readonly running = new SharedCount();
  private readonly commands = new SharedCount();
  private readonly parallelEntries = new SharedCount();
  private readonly decodedBytes = new SharedCount();

  constructor(
    readonly host: Pick<Host, 'clock' | 'log' | 'network'>,
    /** Undefined if authentication is off. */
    private readonly identity: Pick<ClientAuthenticator, 'check'> | undefined,
    private readonly maxRunning: number,
    /** This much of each decoded request is limited by `maxRunning` alone. */
    private readonly unchargedBytes = SMALL_REQUEST_BYTES,
  ) {}

  /** @throws StatusError TOO_MANY_REQUESTS, CLIENT_ID_REQUIRED, UNAUTHORIZED, and what `serve` throws */
  async admit<T>(call: GrpcCall, serve: (call: Call) => Promise<T>, maxMs = Infinity): Promise<T> {
    // Counted only afterwards: calls with a wrong signature must not take the places of others.
    const caller = this.identity === undefined ? new Caller(call, this.host.clock) : await this.authenticate(call);
    caller.deadlineMs = Math.min(caller.deadlineMs, this.host.clock.monotonicMs() + maxMs);
    caller.parallelEntries = this.parallelEntries;
    caller.running = this.running;
    return this.run(this.running, caller, serve);
  }

  /** Like `admit`, for one command of an authenticated stream. They are counted apart, so that calls cannot displace them. */
  admitCommand(caller: Call, serve: () => Promise<void>): Promise<void> {
    return this.run(this.commands, caller, serve);
  }

  private async run<T>(running: SharedCount, caller: Call, serve: (call: Call) => Promise<T>): Promise<T> {
    const user = caller.credentials?.accessKey;
    if (!running.allows(user, this.maxRunning)) {
      this.rejections++;
      throw new StatusError('TOO_MANY_REQUESTS', `${running.total} calls are already in progress`, {
        hint: 'add another proxy',
      });
    }
    running.add(user, 1);
    try {
      if (caller.nextTurn !== undefined) await caller.nextTurn();
      return await serve(caller);
    } finally {
      running.add(user, -1);
    }
  }

  /**
   * Decodes a request and charges its memory until `serve` has finished, even if the call is cancelled. The transport counts only
   * the encoded size, which can be a thousand times less.
   * @throws StatusError BAD_REQUEST, TOO_MANY_REQUESTS, and what `serve` throws
   */
  decode<Q, T>(caller: Call, read: RequestReader<Q>, encoded: Buffer, serve: (request: Q) => Promise<T>): Promise<T> {
    let bytes = 0;
    const request = read(encoded, (decodedBytes) => (bytes = decodedBytes));
    return bytes <= this.unchargedBytes ? serve(request) : this.holding(caller, bytes, () => serve(request));
  }

  private async holding<T>({ credentials }: Call, bytes: number, serve: () => Promise<T>): Promise<T> {
    const user = credentials?.accessKey;
    const charged = bytes - this.unchargedBytes;
    if (!this.decodedBytes.allows(user, MAX_DECODED_BYTES, charged)) {
      this.rejections++;
      throw new StatusError('TOO_MANY_REQUESTS', `there is no room for a request that decodes to ${bytes} B`, {
        hint: 'send fewer or smaller batches at once',
      });
    }
    this.decodedBytes.add(user, charged);
    try {
      return await serve();
    } finally {
      this.decodedBytes.add(user, -charged);
    }
  }

  /** See `GrpcMethod.identify`. A failure is reported when the call is admitted. */
  readonly identify = (call: GrpcCall): void => {
    if (this.identity !== undefined) this.authenticate(call).catch(() => {});
  };

  /** Authenticates without counting towards the limit, as long-lived streams need. */
  async authenticate(call: GrpcCall): Promise<Caller> {
    const caller = new Caller(call, this.host.clock);
    if (this.identity !== undefined) {
      caller.credentials = await this.identity.check(caller.header('authorization'), caller.header('x-mq-date-time'));
      const { accessKey } = caller.credentials;
      const shares = this.host.network.timeShares;
      caller.nextTurn = shares?.turn.bind(shares, accessKey);
      call.authenticated?.(accessKey);
    }
    return caller;
  }
}
