import { Requests, type RequestDeclaration } from '@batonmq/protocol';
import { ForwardingHeader } from '@batonmq/protocol/internals';
import type { Peer, RemotingCommand, RequestHandler, RequestInterceptor, Response } from '@batonmq/remoting';
import { onlyDeclared, relayedRequest } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../core/core';
import { masterOnly } from '../../handlers/topic-requests';
import type { UserTable } from './user-table';

export const userQueries = [Requests.AuthGetUser, Requests.AuthListUser, Requests.AuthGetAcl, Requests.AuthListAcl];
export const userChanges = [
  Requests.AuthCreateUser,
  Requests.AuthUpdateUser,
  Requests.AuthDeleteUser,
  Requests.AuthCreateAcl,
  Requests.AuthUpdateAcl,
  Requests.AuthDeleteAcl,
];

const TIMEOUT_MS = 4500;

/**
 * Handles requests 3001 to 3010 in a replica group. RocketMQ's tools send a change to every broker, including slaves. A
 * slave forwards it with the cluster's credentials, and the master applies the duplicate idempotently.
 */
export class UserChanges {
  readonly handlers: Readonly<Record<number, RequestHandler>>;

  constructor(
    private readonly core: Pick<BrokerCore, 'role' | 'remoting' | 'metadataLog'>,
    localHandlers: Readonly<Record<number, (...request: Parameters<RequestHandler>) => Response>>,
    private readonly users: UserTable,
  ) {
    const handlers = Object.entries(localHandlers).map(([code, handler]): [string, RequestHandler] => {
      const type = userChanges.find((one) => one.code === Number(code));
      return [code, type === undefined ? handler : this.change(handler)];
    });
    this.handlers = Object.fromEntries(handlers);
  }

  /** Forwards in an interceptor, like all forwarding, so that only the master writes an audit record. */
  readonly intercept: RequestInterceptor = (request, peer) => {
    const { isMaster, masterAddress } = this.core.role;
    if (isMaster || masterAddress === '') return undefined;
    const type = userChanges.find(({ code }) => code === request.code);
    return type && this.forward(type, request, peer);
  };

  private async forward(type: RequestDeclaration, request: RemotingCommand, peer: Peer): Promise<Response> {
    const { role, remoting } = this.core;
    const origin = ForwardingHeader.encodeSome({ sentBy: request.author?.user, bornAt: peer.remote });
    const query = relayedRequest(onlyDeclared(request, type.header), origin);
    const { code, remark } = await remoting.invoke(role.masterAddress, query, TIMEOUT_MS);
    return { code, ...(remark === undefined ? {} : { remark }) };
  }

  private change(handler: (...request: Parameters<RequestHandler>) => Response): RequestHandler {
    return async (request, peer) => {
      masterOnly(this.core.role);
      const { result: response, changes } = this.users.stage(() => handler(request, peer));
      if (response.code === 0) await this.core.metadataLog.commit(changes);
      return response;
    };
  }
}
