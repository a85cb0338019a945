import { Requests, type RequestDeclaration } from '@batonmq/protocol';
import type { RequestHandler, Response } from '@batonmq/remoting';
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
      return [code, type === undefined ? handler : this.change(type, handler)];
    });
    this.handlers = Object.fromEntries(handlers);
  }

  private change(
    type: RequestDeclaration,
    handler: (...request: Parameters<RequestHandler>) => Response,
  ): RequestHandler {
    return async (request, peer) => {
      const { role, remoting } = this.core;
      if (role.isMaster) {
        const { result: response, changes } = this.users.stage(() => handler(request, peer));
        if (response.code === 0) await this.core.metadataLog.commit(changes);
        return response;
      }
      if (role.masterAddress === '') masterOnly(role);
      const query = relayedRequest(onlyDeclared(request, type.header));
      const { code: result, remark } = await remoting.invoke(role.masterAddress, query, TIMEOUT_MS);
      return { code: result, ...(remark === undefined ? {} : { remark }) };
    };
  }
}
