import type { Host } from '@batonmq/host';
import { REQUEST_BYTES, clientMemoryOf } from '@batonmq/remoting/internals';
import type { ClientAuthenticator } from '../access/client-authenticator';
import { POLL_BYTES, type Call } from '../call';
import { Caller } from './caller';
import type { RequestReader } from './service';
import type { GrpcCall } from './transport';

/**
 * A `control` call may use the reserved memory. A `poll` counts as state, so that idle consumers cannot displace sends.
 */
type CallKind = 'ordinary' | 'control' | 'poll';

/** Authenticates the calls of one kind, and reserves their memory. */
export class AdmissionControl {
  private readonly memory: ReturnType<typeof clientMemoryOf>;

  constructor(
    readonly host: Pick<Host, 'clock' | 'log' | 'limits' | 'diagnostics'>,
    /** Undefined if authentication is off. */
    private readonly identity: Pick<ClientAuthenticator, 'check'> | undefined,
    readonly kind: CallKind,
  ) {
    this.memory = clientMemoryOf(host);
  }

  /**
   * @param maxMs shortens the call's deadline
   * @returns a promise only if the call must be authenticated
   * @throws StatusError CLIENT_ID_REQUIRED, UNAUTHORIZED
   */
  admit(call: GrpcCall, maxMs = Infinity): Call | Promise<Call> {
    if (this.identity === undefined) return this.limit(new Caller(call, this.host.clock), maxMs);
    return this.authenticate(call).then((caller) => this.limit(caller, maxMs));
  }

  private limit(caller: Caller, maxMs: number): Call {
    caller.deadlineMs = Math.min(caller.deadlineMs, this.host.clock.monotonicMs() + maxMs);
    caller.memory = this.memory.requests;
    return caller;
  }

  /**
   * Decodes a request and charges its memory until `serve` has finished, even if the call is cancelled. The transport
   * counts only the encoded size, which can be a thousand times less.
   * @throws StatusError BAD_REQUEST; RequestRejected SYSTEM_BUSY; what `serve` throws
   */
  async decode<Q, T>(
    caller: Call,
    read: RequestReader<Q>,
    encoded: Buffer,
    serve: (request: Q, caller: Call) => Promise<T>,
  ): Promise<T> {
    const { kind, memory } = this;
    let bytes = kind === 'poll' ? POLL_BYTES : REQUEST_BYTES;
    const request = read(encoded, (decodedBytes) => {
      bytes += decodedBytes;
    });
    const pool = kind === 'poll' ? memory.state : memory.requests;
    const reservation = pool.payer(caller.credentials?.accessKey, kind === 'control').reserve(bytes);
    try {
      return await serve(request, caller);
    } finally {
      reservation.release();
    }
  }

  /** See `GrpcMethod.identify`. A failure is reported when the call is admitted. */
  readonly identify = (call: GrpcCall): void => {
    if (this.identity !== undefined) this.authenticate(call, false).catch(() => {});
  };

  /** Authenticates a call or a long-lived stream. */
  async authenticate(call: GrpcCall, logsFailure = true): Promise<Caller> {
    const caller = new Caller(call, this.host.clock);
    if (this.identity !== undefined) {
      const from = logsFailure ? caller.remote : undefined;
      caller.credentials = await this.identity.check(
        caller.header('authorization'),
        caller.header('x-mq-date-time'),
        from,
      );
      const { accessKey } = caller.credentials;
      call.authenticated?.(accessKey);
    }
    return caller;
  }
}
