import { Requests } from '@batonmq/protocol';
import type { RequestHandler, Response } from '@batonmq/remoting';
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

type LocalHandler = (...request: Parameters<RequestHandler>) => Response;

/**
 * Handles requests 3001 to 3010 in a replica group.
 * @param localHandlers by request code. They work on the directory of `users`; what they change there is committed
 */
export function routeUserRequests(
  { requests, role, metadataLog }: Pick<BrokerCore, 'requests' | 'role' | 'metadataLog'>,
  localHandlers: Readonly<Record<number, LocalHandler>>,
  users: UserTable,
): void {
  for (const { code } of userQueries) requests.handle(code, localHandlers[code] as LocalHandler);

  for (const { code } of userChanges) {
    const handler = localHandlers[code] as LocalHandler;
    requests.handle(code, async (request, peer) => {
      masterOnly(role);
      const { result: response, changes } = users.stage(() => handler(request, peer));
      if (response.code === 0) await metadataLog.commit(changes);
      return response;
    });
  }
}
