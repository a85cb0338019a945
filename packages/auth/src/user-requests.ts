import { codeOf, textOf } from '@batonmq/host';
import { Requests, whyNeverMatches, type ExistingNames } from '@batonmq/protocol';
import { RequestCode, ResponseCode, writeJson, type RemotingCommand, type Response } from '@batonmq/remoting';
import { isEmpty, type Policies } from './acl';
import { policiesJson, readPolicies, readPolicyType } from './acl-json';
import type { Account, Directory } from './directory';
import { AuthError } from './errors';
import { checkNewUser, readRequestedInfo, type NodeCredentials } from './requested-user';
import { readResource, resourceKey } from './resource';

type Handler = (request: RemotingCommand) => Response;

const SUBJECT = 'User:';
const done: Response = { code: ResponseCode.SUCCESS };

/**
 * Creates the handlers for requests 3001 to 3010, which mqadmin's user and ACL commands send. An AuthError becomes an
 * INVALID_PARAMETER or NO_PERMISSION response.
 * @param isSuper whether a Super user signed the request; only then are passwords returned
 * @param namesOf the broker's cluster, topics and groups, for policies on names that cannot be created any more
 * @param nodes the cluster credentials, whose name no other user may have
 * @returns handlers by request code
 * @source AdminBrokerProcessor, UserInfo, AclInfo
 */
export function userRequests(
  directory: Directory,
  isSuper: (request: RemotingCommand) => boolean,
  namesOf?: ExistingNames,
  nodes?: NodeCredentials,
): Readonly<Record<number, Handler>> {
  // Not in `readPolicies`, which also reads the stored ones.
  const newPolicies = (json: unknown): Policies => {
    const policies = readPolicies(json);
    for (const { resource, actions, allow } of [...policies.Custom, ...policies.Default]) {
      const problem = whyNeverMatches(
        { resource: resourceKey(resource), actions, decision: allow ? 'Allow' : 'Deny' },
        namesOf,
      );
      if (problem !== undefined) throw new AuthError('BAD_POLICY', problem);
    }
    return policies;
  };
  const userJson = ({ user }: Account, shown: boolean): object => ({
    ...user,
    password: shown ? user.password : undefined,
  });
  const handlers: Record<number, Handler> = {
    [RequestCode.AUTH_CREATE_USER]: (request) => {
      const username = usernameOf(request);
      const info = readRequestedInfo(Requests.AuthCreateUser.body.of(request));
      checkNewUser(username, info, nodes);
      directory.createUser(username, info);
      return done;
    },
    [RequestCode.AUTH_UPDATE_USER]: (request) => {
      directory.updateUser(usernameOf(request), readRequestedInfo(Requests.AuthUpdateUser.body.of(request)));
      return done;
    },
    [RequestCode.AUTH_DELETE_USER]: (request) => {
      directory.deleteUser(usernameOf(request));
      return done;
    },
    [RequestCode.AUTH_GET_USER]: (request) => {
      const account = directory.account(usernameOf(request));
      return account === undefined ? done : { ...done, body: writeJson(userJson(account, isSuper(request))) };
    },
    [RequestCode.AUTH_LIST_USER]: (request) => {
      const shown = isSuper(request);
      const users = directory
        .list(Requests.AuthListUser.header.of(request).filter)
        .map((account) => userJson(account, shown));
      return users.length === 0 ? done : { ...done, body: writeJson(users) };
    },
    [RequestCode.AUTH_CREATE_ACL]: (request) => {
      directory.addPolicies(subjectOf(request), newPolicies(Requests.AuthCreateAcl.body.of(request)));
      return done;
    },
    [RequestCode.AUTH_UPDATE_ACL]: (request) => {
      directory.addPolicies(subjectOf(request), newPolicies(Requests.AuthUpdateAcl.body.of(request)));
      return done;
    },
    [RequestCode.AUTH_DELETE_ACL]: (request) => {
      const { resource: key, policyType } = Requests.AuthDeleteAcl.header.of(request);
      const resource = key ? readResource(key) : undefined;
      if (key && resource === undefined) throw new AuthError('BAD_POLICY', `invalid resource "${key}"`);
      directory.deletePolicies(subjectOf(request), readPolicyType(policyType), resource);
      return done;
    },
    [RequestCode.AUTH_GET_ACL]: (request) => {
      const username = subjectOf(request);
      const account = directory.account(username);
      if (account === undefined) throw new AuthError('USER_NOT_FOUND', 'The subject is not exist.');
      return isEmpty(account.policies) ? done : { ...done, body: writeJson(aclJson(username, account.policies)) };
    },
    [RequestCode.AUTH_LIST_ACL]: (request) => {
      const { subjectFilter = '', resourceFilter = '' } = Requests.AuthListAcl.header.of(request);
      const acls = directory
        .list()
        .filter(({ user }) => `${SUBJECT}${user.username}`.includes(subjectFilter))
        .map(({ user, policies }) => ({ user, policies: filterByResource(policies, resourceFilter) }))
        .filter(({ policies }) => !isEmpty(policies))
        .map(({ user, policies }) => aclJson(user.username, policies));
      return acls.length === 0 ? done : { ...done, body: writeJson(acls) };
    },
  };
  return Object.fromEntries(Object.entries(handlers).map(([code, handler]) => [code, withErrors(handler)]));
}

const aclJson = (username: string, policies: Policies): object => ({
  subject: `${SUBJECT}${username}`,
  policies: policiesJson(policies),
});

function filterByResource(policies: Policies, filter: string): Policies {
  const keep = (type: 'Custom' | 'Default'): Policies['Custom'] =>
    policies[type].filter((entry) => resourceKey(entry.resource).includes(filter));
  return { Custom: keep('Custom'), Default: keep('Default') };
}

function usernameOf(request: RemotingCommand): string {
  const { username } = Requests.AuthGetUser.header.of(request);
  if (!username.trim()) throw new AuthError('BAD_USER', 'The username is blank');
  return username;
}

function subjectOf(request: RemotingCommand): string {
  const { subject } = Requests.AuthGetAcl.header.of(request);
  if (!subject.startsWith(SUBJECT)) {
    throw new AuthError('BAD_POLICY', `invalid subject "${subject}", expected ${SUBJECT}name`);
  }
  return subject.slice(SUBJECT.length);
}

/** RocketMQ's tools expect these requests to fail with code 16 (NO_PERMISSION). */
function withErrors(handler: Handler): Handler {
  return (request) => {
    try {
      return handler(request);
    } catch (error) {
      if (!(error instanceof AuthError)) throw error;
      const isBad = codeOf(error) === 'BAD_USER' || codeOf(error) === 'BAD_POLICY';
      return { code: isBad ? ResponseCode.INVALID_PARAMETER : ResponseCode.NO_PERMISSION, remark: textOf(error) };
    }
  };
}
