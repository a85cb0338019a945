import { Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode, readJson, writeJson } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import type { RemotingCommand, Response } from '@batonmq/remoting';
import { ABOUT_CLIENTS, type OperatorRequests } from './operator-requests';

/** The other proxies behind the same ports. Each responds with undefined if a request is not about its clients. */
export interface SiblingProxies {
  /** Sets the handler for their requests, which they have already authorized. */
  serve(handler: (request: RemotingCommand) => Promise<Response | undefined>): void;
  /** Sends a request to all of them. Rejects if one fails. */
  invoke(request: RemotingCommand): Promise<(Response | undefined)[]>;
}

/** Serves admin requests about the 5.x clients of all workers, because a tool cannot choose the worker that it reaches. */
export class SiblingRequests {
  constructor(
    private readonly own: Pick<OperatorRequests, 'handle'>,
    private readonly siblings: SiblingProxies,
  ) {
    siblings.serve(async (request) => own.handle(request));
  }

  /** Returns undefined for other kinds of request, and resolves to undefined if no worker has such a client. */
  handle(request: RemotingCommand): Promise<Response | undefined> | undefined {
    if (!ABOUT_CLIENTS.has(request.code)) return undefined;
    if (request.code === RequestCode.GET_CONSUMER_CONNECTION_LIST) return this.connections(request);
    return this.own.handle(request) ?? this.siblings.invoke(request).then((all) => all.find(Boolean));
  }

  /** Whether another worker has a consumer of the group. */
  async haveConsumers(consumerGroup: string): Promise<boolean> {
    const request = commandOf(Requests.GetConsumerConnectionList.request({ consumerGroup }));
    return (await this.siblings.invoke(request)).some(Boolean);
  }

  private async connections(request: RemotingCommand): Promise<Response | undefined> {
    const [own, others] = await Promise.all([this.own.handle(request), this.siblings.invoke(request)]);
    const lists = [own, ...others].flatMap((one) => (one ? [readJson(one.body as Buffer) as ConnectionList] : []));
    if (lists.length === 0) return undefined;
    // After a reconnect, a client's session remains in its previous worker until it expires.
    const connections = new Map(lists.flatMap(({ connectionSet }) => connectionSet.map((one) => [one.clientId, one])));
    const subscriptionTable = Object.fromEntries(lists.flatMap((one) => Object.entries(one.subscriptionTable)));
    const body = writeJson({ ...lists[0], connectionSet: [...connections.values()], subscriptionTable });
    return { code: ResponseCode.SUCCESS, body };
  }
}

interface ConnectionList {
  readonly connectionSet: readonly { readonly clientId: string }[];
  readonly subscriptionTable: object;
}
