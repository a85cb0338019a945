import type { DiagnosticsReport, Host, LogSummary } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { diagnosticsField, readDiagnostics } from '@batonmq/protocol';
import {
  RequestCode,
  RequestRejected,
  ResponseCode,
  readJson,
  writeJson,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { MAX_FRAME_BYTES, commandOf, relayedRequest, retainedBytes } from '@batonmq/remoting/internals';
import type { Sessions } from '../clients/sessions';
import { ABOUT_CLIENTS, type OperatorRequests } from './operator-requests';

/** The channel to the workers also hands over new connections. Bodies are not passed on. */
const MAX_HEADER_BYTES = 64 << 10;
/** A worker that hangs must not make the whole proxy look down. */
const DIAGNOSTICS_WAIT_MS = 500;

/** What one proxy asks the others. */
interface SiblingQuery {
  /** An admin request, or the name of a group to learn whether it has consumers. */
  readonly about: RemotingCommand | string;
}

/** The other proxies behind the same ports. Each responds with undefined if a request is not about its clients. */
export interface SiblingProxies {
  /** Sets the handler for their requests, which they have already authorized. */
  serve(handler: (query: SiblingQuery) => Promise<Response | undefined>): void;
  /** Sends a request to all of them. Rejects if one fails. */
  invoke(query: SiblingQuery): Promise<(Response | undefined)[]>;
}

/**
 * Serves admin requests about the 5.x clients of all workers, because a tool cannot choose the worker that it reaches.
 */
export class SiblingRequests {
  /** A list of connections can have megabytes, so only one at a time is on the channel to the workers. */
  private lastListing: Promise<unknown> = Promise.resolve();
  private diagnosticsQuery: Promise<(Response | undefined)[]> | undefined;

  constructor(
    private readonly host: Pick<Host, 'diagnostics' | 'timers'>,
    sessions: Pick<Sessions, 'hasConsumers'>,
    private readonly own: Pick<OperatorRequests, 'handle'>,
    private readonly siblings: SiblingProxies,
  ) {
    siblings.serve(async ({ about }) => {
      if (typeof about === 'string') return sessions.hasConsumers(about) ? { code: ResponseCode.SUCCESS } : undefined;
      if (about.code !== RequestCode.GET_BROKER_CLUSTER_INFO) return own.handle(about);
      return { code: ResponseCode.SUCCESS, remark: diagnosticsField(host.diagnostics.report()).batonmqDiagnostics };
    });
  }

  /** The diagnostics of all workers, or only of this one if another does not respond. */
  async diagnostics(): Promise<DiagnosticsReport> {
    // Concurrent requests share one query, so that they cannot fill the channel to the workers.
    this.diagnosticsQuery ??= this.siblings
      .invoke({ about: commandOf({ code: RequestCode.GET_BROKER_CLUSTER_INFO }) })
      .catch(() => [])
      .finally(() => {
        this.diagnosticsQuery = undefined;
      });
    const timeout = sleep(this.host.timers, DIAGNOSTICS_WAIT_MS).then(() => []);
    const others = await Promise.race([this.diagnosticsQuery, timeout]);
    const own = this.host.diagnostics.report();
    const all = [own, ...others.map((one) => readDiagnostics(one?.remark))];
    return {
      config: own.config,
      log: addUp(all.flatMap(({ log }) => log)),
      rejections: all.flatMap(({ rejections }) => rejections),
    };
  }

  /** Returns undefined for other kinds of request, and resolves to undefined if no worker has such a client. */
  handle(received: RemotingCommand): Promise<Response | undefined> | undefined {
    if (!ABOUT_CLIENTS.has(received.code)) return undefined;
    const request = commandOf({ code: received.code, header: relayedRequest(received).header ?? {} });
    if (retainedBytes(request) > MAX_HEADER_BYTES) {
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `the header takes more than ${MAX_HEADER_BYTES} B`);
    }
    if (request.code === RequestCode.GET_CONSUMER_CONNECTION_LIST) return this.connections(request);
    return this.own.handle(request) ?? this.siblings.invoke({ about: request }).then((all) => all.find(Boolean));
  }

  /** Whether another worker has a consumer of the group. */
  async haveConsumers(group: string): Promise<boolean> {
    return (await this.siblings.invoke({ about: group })).some(Boolean);
  }

  private async connections(request: RemotingCommand): Promise<Response | undefined> {
    const listing = this.lastListing.then(() => this.siblings.invoke({ about: request }));
    this.lastListing = listing.catch(() => {});
    const others = await listing;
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

function addUp(summaries: readonly LogSummary[]): LogSummary[] {
  const sums = new Map<string, LogSummary>();
  for (const one of summaries) {
    const key = `${one.level} ${one.code} ${one.text}`;
    const sum = sums.get(key) ?? { ...one, count: 0 };
    sums.set(key, {
      ...one,
      count: sum.count + one.count,
      agoMs: Math.min(sum.agoMs, one.agoMs),
      isRecurring: sum.isRecurring || one.isRecurring,
    });
  }
  return [...sums.values()];
}

interface ConnectionList {
  readonly connectionSet: readonly { readonly clientId: string }[];
  readonly subscriptionTable: object;
}
