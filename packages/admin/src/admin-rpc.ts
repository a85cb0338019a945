import type { Session } from '@batonmq/client/internals';
import { succeeded } from '@batonmq/cluster-client';
import {
  decodeReply,
  type OutgoingRequest,
  type RemotingCommand,
  type Reply,
  type RequestType,
  type RequestBody,
  type RequestHeader,
} from '@batonmq/remoting';
import { changeEach } from './change-each';
import { Denials } from './denials';

export interface AdminRequest extends OutgoingRequest {
  readonly timeoutMs?: number;
}

const TIMEOUT_MS = 5000;

/** Sends admin requests and names the failed operation in errors. */
export class AdminRpc {
  readonly denials: Denials;
  /** The replica groups that a list of masters has left out, because they had only slaves at that moment. */
  readonly skippedGroups = new Set<string>();

  /** @param cluster the one to which the session is limited, if any */
  constructor(
    readonly session: Session,
    readonly cluster?: string,
  ) {
    this.denials = new Denials(session.host.clock);
  }

  /**
   * @param what the operation, for the error message
   * @throws ClientError REQUEST_FAILED, RemotingError
   */
  async invoke(address: string, what: string, request: AdminRequest): Promise<RemotingCommand> {
    const { timeoutMs = TIMEOUT_MS } = request;
    return succeeded(await this.session.invoke(address, request, timeoutMs), `${what} at ${address}`);
  }

  /** Sends a request and returns the validated body of its response. */
  async json<T extends RequestType>(
    address: string,
    what: string,
    type: T,
    header: RequestHeader<T>,
    { body, timeoutMs }: { body?: RequestBody<T>; timeoutMs?: number } = {},
  ): Promise<Reply<T>['body']> {
    return decodeReply(type, await this.invoke(address, what, { ...type.request(header, body), timeoutMs })).body;
  }

  /**
   * Sends to the first reachable name server.
   * @throws ClientError NO_NAME_SERVER, REQUEST_FAILED
   */
  async invokeNameServer(what: string, request: AdminRequest): Promise<RemotingCommand> {
    const { timeoutMs = TIMEOUT_MS } = request;
    return succeeded(await this.session.nameServers.invoke(request, timeoutMs), what);
  }

  async nameServerJson<T extends RequestType>(
    what: string,
    type: T,
    header: RequestHeader<T>,
  ): Promise<Reply<T>['body']> {
    return decodeReply(type, await this.invokeNameServer(what, type.request(header))).body;
  }

  /**
   * Sends to every name server, because they do not replicate changes. See `changeEach` for `doneBefore` and errors.
   */
  async invokeAllNameServers(
    what: string,
    request: AdminRequest,
    doneBefore?: readonly string[],
  ): Promise<Map<string, RemotingCommand>> {
    const servers = this.session.nameServers.all.map((address) => ({ address }));
    return new Map(
      await changeEach(
        servers,
        async ({ address }) => [address, await this.invoke(address, what, request)] as const,
        doneBefore,
      ),
    );
  }
}
