import { Requests, listedAccounts } from '@batonmq/protocol';
import { decodeReply, type OutgoingRequest, type RemotingCommand, type RequestType } from '@batonmq/remoting';
import type { UserSource } from './cluster-users';
import { readAccount } from './directory';
import { expireMissed } from './group-users';

const PERIOD_MS = 10_000;
const TIMEOUT_MS = 3000;
/** A cluster without a registered broker may only be restarting. If it was retired, its users cannot be revoked. */
const UNLISTED_MS = 600_000;

type Invoke = (address: string, request: OutgoingRequest, timeoutMs: number) => Promise<RemotingCommand>;

/**
 * How name servers and proxies get their users: all of them, every ten seconds (requests 3005 and 3010).
 * @param invoke signs as a Super user
 * @param withPolicies whether to fetch ACLs too. Java brokers without an ACL store fail that request
 */
export function brokerUsers(invoke: Invoke, groups: UserSource['groups'], withPolicies = true): UserSource {
  const list = async <T>(address: string, type: RequestType<object, unknown, unknown, T>): Promise<T> =>
    decodeReply(type, await invoke(address, type.request({}), TIMEOUT_MS)).body;
  return {
    periodMs: PERIOD_MS,
    unlistedMs: UNLISTED_MS,
    retention: expireMissed,
    groups,
    async fetch(address) {
      const [users, acls] = await Promise.all([
        list(address, Requests.AuthListUser),
        withPolicies ? list(address, Requests.AuthListAcl) : [],
      ]);
      return () => listedAccounts(users, acls).map(readAccount);
    },
  };
}
