import type { Credentials } from '@batonmq/remoting';
import type { Call } from '../call';
import type { Sessions } from '../clients/sessions';
import type { Telemetry } from '../clients/telemetry';
import { Refusal, statusOf } from '../errors';
import { requestsByCall } from './call-needs';
import type { ProxyAccess } from './proxy-access';

type Serve = (request: never, call: Call, write: never) => unknown;

/** Puts access control before what serves the calls of 5.x clients. */
export class GuardedCalls {
  constructor(
    private readonly access: Pick<ProxyAccess, 'judge'>,
    private readonly sessions: Pick<Sessions, 'checkOwner'>,
  ) {}

  /** @param all by the names of their calls */
  before<T extends Readonly<Record<string, Serve>>>(all: T): T {
    const guarded = Object.entries(all).map(([name, serve]): [string, Serve] => [
      name,
      async (request, call, write) => serve(request, signedBy(call, await this.judge(name, request, call)), write),
    ]);
    return Object.fromEntries(guarded) as T;
  }

  beforeTelemetry(telemetry: Pick<Telemetry, 'take'>): Pick<Telemetry, 'take'> {
    return {
      take: async (command, call, line) => {
        try {
          await this.judge('Telemetry', command, call);
        } catch (error) {
          // By a status clients fail to start; a stream that only breaks they open again for ever (proxy.md 5.1).
          line.send({ status: statusOf(error) });
          line.end();
          throw error;
        }
        return telemetry.take(command, call, line);
      },
    };
  }

  private judge(name: string, request: object, call: Call): Promise<Credentials | undefined> {
    const requestsOf = requestsByCall[name];
    if (requestsOf === undefined) throw new Refusal('FORBIDDEN', `no right allows ${name}`);
    this.sessions.checkOwner(call);
    return this.access.judge(call, requestsOf(request as never));
  }
}

const signedBy = (call: Call, credentials: Credentials | undefined): Call =>
  credentials === call.credentials ? call : new SignedByAnother(call, credentials);

/** No object literal, since it has a getter (decision 21). */
class SignedByAnother implements Call {
  readonly clientId: string;
  readonly language: string;
  readonly version: string;
  readonly remote: string;
  readonly deadlineMs: number;

  constructor(
    private readonly call: Call,
    readonly credentials: Credentials | undefined,
  ) {
    this.clientId = call.clientId;
    this.language = call.language;
    this.version = call.version;
    this.remote = call.remote;
    this.deadlineMs = call.deadlineMs;
  }

  get cancelled(): boolean {
    return this.call.cancelled;
  }
}
