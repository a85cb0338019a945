import type { Credentials } from '@batonmq/remoting';
import { userOf, type Call } from '../call';
import type { Telemetry } from '../clients/telemetry';
import { StatusError, statusOf } from '../errors';
import { requestsByCall } from './call-permissions';
import type { ProxyAccess } from './proxy-access';

type Serve = (request: never, call: Call, write: never) => unknown;

/** Wraps gRPC handlers with authorization. */
export class CallAuthorizer {
  constructor(private readonly access: Pick<ProxyAccess, 'authorize'>) {}

  /** @param all handlers by RPC name */
  wrap<T extends Readonly<Record<string, Serve>>>(all: T): T {
    const wrapped = Object.entries(all).map(([name, serve]): [string, Serve] => [
      name,
      async (request, call, write) => serve(request, signedBy(call, await this.authorize(name, request, call)), write),
    ]);
    return Object.fromEntries(wrapped) as T;
  }

  wrapTelemetry(telemetry: Pick<Telemetry, 'take'>): Pick<Telemetry, 'take'> {
    return {
      take: async (command, call, channel) => {
        try {
          await this.authorize('Telemetry', command, call);
        } catch (error) {
          // An error status fails the client's startup; after a plain stream error it reconnects forever (proxy.md
          // 5.1).
          channel.send({ status: statusOf(error) });
          channel.end();
          throw error;
        }
        return telemetry.take(command, call, channel);
      },
    };
  }

  private authorize(name: string, request: object, call: Call): Promise<Credentials | undefined> {
    const requestsOf = requestsByCall[name];
    if (requestsOf === undefined) throw new StatusError('FORBIDDEN', `no permission is defined for ${name}`);
    return this.access.authorize(call, requestsOf(request as never));
  }
}

const signedBy = (call: Call, credentials: Credentials | undefined): Call =>
  credentials === call.credentials ? call : new CallWithCredentials(call, credentials);

/** A class, because object literals with getters are slow (decision 21). */
class CallWithCredentials implements Call {
  readonly clientId: string;
  readonly user: string | undefined;
  readonly clientCredentials: Credentials | undefined;
  readonly language: string;
  readonly version: string;
  readonly remote: string;
  readonly deadlineMs: number;
  readonly memory: Call['memory'];

  constructor(
    private readonly call: Call,
    readonly credentials: Credentials | undefined,
  ) {
    this.clientId = call.clientId;
    this.user = userOf(call);
    this.clientCredentials = call.credentials;
    this.language = call.language;
    this.version = call.version;
    this.remote = call.remote;
    this.deadlineMs = call.deadlineMs;
    this.memory = call.memory;
  }

  get transport(): Call['transport'] {
    return this.call.transport;
  }

  get cancelled(): boolean {
    return this.call.cancelled;
  }
}
