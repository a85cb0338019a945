import type { Clock, Logger } from '@batonmq/host';
import type { ClientAuthenticator } from '../access/client-authenticator';
import type { Call } from '../call';
import { StatusError } from '../errors';
import { Caller } from './caller';
import type { GrpcCall } from './transport';

/** Authenticates calls and limits their concurrency. No user may run more calls than remain free. */
export class AdmissionControl {
  private running = 0;
  private readonly runningByUser = new Map<string, number>();

  constructor(
    private readonly host: { readonly clock: Clock; readonly log: Logger },
    /** Undefined if authentication is off. */
    private readonly identity: Pick<ClientAuthenticator, 'check'> | undefined,
    private readonly maxRunning: number,
  ) {}

  get log(): Logger {
    return this.host.log;
  }

  /** @throws StatusError TOO_MANY_REQUESTS, CLIENT_ID_REQUIRED, UNAUTHORIZED, and what `serve` throws */
  async admit<T>(call: GrpcCall, serve: (call: Call) => Promise<T>): Promise<T> {
    if (this.running >= this.maxRunning) {
      throw new StatusError('TOO_MANY_REQUESTS', `${this.running} calls are already in progress`, {
        hint: 'add another proxy',
      });
    }
    this.running += 1;
    try {
      return await (this.identity === undefined
        ? serve(new Caller(call, this.host.clock))
        : this.withinShare(await this.authenticate(call), serve));
    } finally {
      this.running -= 1;
    }
  }

  /** Authenticates without counting towards the limit, as long-lived streams need. */
  async authenticate(call: GrpcCall): Promise<Call> {
    const caller = new Caller(call, this.host.clock);
    if (this.identity !== undefined) {
      caller.credentials = await this.identity.check(caller.header('authorization'), caller.header('x-mq-date-time'));
    }
    return caller;
  }

  private async withinShare<T>(call: Call, serve: (call: Call) => Promise<T>): Promise<T> {
    const { runningByUser } = this;
    const user = call.credentials?.accessKey ?? '';
    const held = runningByUser.get(user) ?? 0;
    if (held > 0 && held >= this.maxRunning - this.running) {
      throw new StatusError('TOO_MANY_REQUESTS', `${held} calls of ${user} are already in progress`, {
        hint: 'add another proxy',
      });
    }
    runningByUser.set(user, held + 1);
    try {
      return await serve(call);
    } finally {
      const left = (runningByUser.get(user) ?? 0) - 1;
      if (left > 0) runningByUser.set(user, left);
      else runningByUser.delete(user);
    }
  }
}
