import type { Host } from '@batonmq/host';
import { RequestCode, RequestRejected, ResponseCode, readJson, writeJson } from '@batonmq/remoting';
import type { RemotingCommand, Response } from '@batonmq/remoting';
import { MAX_FRAME_BYTES, commandOf, relayedRequest, retainedBytes } from '@batonmq/remoting/internals';
import { turnOf } from '../call';
import type { Sessions } from '../clients/sessions';
import { QueryLanes } from '../cluster/query-lanes';
import { ABOUT_CLIENTS, type OperatorRequests } from './operator-requests';

/** The channel to the workers also hands over new connections. Bodies are not passed on. */
const MAX_HEADER_BYTES = 64 << 10;

/** What one proxy asks the others for a user. */
interface SiblingQuery {
  /** Undefined without access control. */
  readonly user: string | undefined;
  /** An admin request, or the name of a group to learn whether it has consumers. */
  readonly about: RemotingCommand | string;
}

/** The other proxies behind the same ports. Each responds with undefined if a request is not about its clients. */
export interface SiblingProxies {
  /** The number of workers, including this one. They divide the local ports between them. Default 1. */
  readonly workerCount?: number;
  /** Sets the handler for their requests, which they have already authorized. */
  serve(handler: (query: SiblingQuery) => Promise<Response | undefined>): void;
  /** Sends a request to all of them. Rejects if one fails. */
  invoke(query: SiblingQuery): Promise<(Response | undefined)[]>;
}

/** Serves admin requests about the 5.x clients of all workers, because a tool cannot choose the worker that it reaches. */
export class SiblingRequests {
  /** By request code; undefined for the question whether a group has consumers. */
  private readonly lanes = new Map<number | undefined, QueryLanes>();

  constructor(
    private readonly host: Pick<Host, 'clock' | 'network'>,
    sessions: Pick<Sessions, 'hasConsumers'>,
    private readonly own: Pick<OperatorRequests, 'handle'>,
    private readonly siblings: SiblingProxies,
  ) {
    siblings.serve(async ({ user, about }) => {
      await turnOf(host, user);
      if (typeof about !== 'string') return own.handle(about);
      return sessions.hasConsumers(about) ? { code: ResponseCode.SUCCESS } : undefined;
    });
  }

  /** Returns undefined for other kinds of request, and resolves to undefined if no worker has such a client. */
  handle(received: RemotingCommand, user: string | undefined): Promise<Response | undefined> | undefined {
    if (!ABOUT_CLIENTS.has(received.code)) return undefined;
    const request = commandOf({ code: received.code, header: relayedRequest(received).header ?? {} });
    if (retainedBytes(request) > MAX_HEADER_BYTES)
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `the header takes more than ${MAX_HEADER_BYTES} B`);
    if (request.code === RequestCode.GET_CONSUMER_CONNECTION_LIST) return this.connections(request, user);
    return this.own.handle(request) ?? this.ask(request, user).then((all) => all.find(Boolean));
  }

  /** Whether another worker has a consumer of the group. */
  async haveConsumers(group: string, user: string | undefined): Promise<boolean> {
    return (await this.ask(group, user)).some(Boolean);
  }

  /** All users share the channel to the workers, so each has one query of a kind on it. Resolves in the user's turn. */
  private ask(about: SiblingQuery['about'], user: string | undefined): Promise<(Response | undefined)[]> {
    if (user === undefined) return this.siblings.invoke({ user, about });
    const { host } = this;
    const kind = typeof about === 'string' ? undefined : about.code;
    const lanes =
      this.lanes.get(kind) ?? new QueryLanes({ clock: host.clock, turnOf: (name) => turnOf(host, name) }, { count: 1 });
    this.lanes.set(kind, lanes);
    return lanes.run(user, () => this.siblings.invoke({ user, about }).finally(() => turnOf(host, user)));
  }

  private async connections(request: RemotingCommand, user: string | undefined): Promise<Response | undefined> {
    const others = await this.ask(request, user);
    const own = await this.own.handle(request);
    const lists = [own, ...others].flatMap((one) => (one ? [readJson(one.body as Buffer) as ConnectionList] : []));
    if (lists.length === 0) return undefined;
    // After a reconnect, a client's session remains in its previous worker until it expires.
    const connections = new Map(lists.flatMap(({ connectionSet }) => connectionSet.map((one) => [one.clientId, one])));
    const subscriptionTable = Object.fromEntries(lists.flatMap((one) => Object.entries(one.subscriptionTable)));
    const body = writeJson(
      { ...lists[0], connectionSet: [...connections.values()], subscriptionTable },
      MAX_FRAME_BYTES,
    );
    return { code: ResponseCode.SUCCESS, body };
  }
}

interface ConnectionList {
  readonly connectionSet: readonly { readonly clientId: string }[];
  readonly subscriptionTable: object;
}
