import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand, type RequestHandler, type Response } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import type { MetadataChange } from '../../core/metadata/metadata-table';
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
 * @param noUsersRemark the temporary error while this broker does not have the users
 */
export function routeUserRequests(
  { requests, role, metadataLog, tenants }: Pick<BrokerCore, 'requests' | 'role' | 'metadataLog' | 'tenants'>,
  localHandlers: Readonly<Record<number, LocalHandler>>,
  users: UserTable,
  noUsersRemark: () => string | undefined,
): void {
  for (const { code } of userQueries) {
    const handler = localHandlers[code] as LocalHandler;
    requests.handle(code, (request, peer) => {
      // A name server or proxy would take an empty list for the deletion of all users.
      const remark = noUsersRemark();
      return remark === undefined ? handler(request, peer) : { code: ResponseCode.SERVICE_NOT_AVAILABLE, remark };
    });
  }

  const consequencesOf = (request: RemotingCommand): MetadataChange[] => {
    if (request.code !== Requests.AuthDeleteUser.code) return [];
    const { username } = Requests.AuthDeleteUser.header.of(request);
    return tenants.userDeletions.flatMap((changesOf) => changesOf(username));
  };

  for (const { code } of userChanges) {
    const handler = localHandlers[code] as LocalHandler;
    requests.handle(code, async (request, peer) => {
      masterOnly(role);
      const { result: response, changes } = users.stage(() => handler(request, peer));
      if (response.code === 0) await metadataLog.commit([...changes, ...consequencesOf(request)]);
      return response;
    });
  }
}
