export {
  AccessInterceptor,
  type AccessInterceptorOptions,
  type Principal,
  type Publishers,
} from './access-interceptor';
export {
  Directory,
  accountJson,
  findAlternative,
  noUsersRemark,
  readAccount,
  type AccountStore,
  type Account,
  type Accounts,
} from './directory';
export { controllerAccess, nameServerAccess, type ServerAccess, type ServerAccessKeys } from './server-access';
export { userRequests } from './user-requests';
export { PlainAcl } from './plain-acl';
export { readAuthSettings, type AuthSettings, type AuthKeys } from './settings';
export { AuthError, type AuthErrorCode } from './errors';
export type { ControlledGroup, GuardedNameServer } from './cluster-scope';
export type { GuardedController } from './controller-users';
export { aclDirectory, hasAclFiles, readAclFiles } from './acl-files';
export { actionNames } from './action';
export { trustedAddresses } from './addresses';
export { brokerUsers } from './broker-users';
export { ClusterUsers } from './cluster-users';
export { examplePolicies, exampleRequest } from './example-request';
export { NodeAccess } from './node-access';
export { lmqNamesOf } from './lmq-names';
export { Audit } from './audit';
export { nodeSigner } from './node-signer';
export { checkListedAccount } from './check-listed-account';
export { readYamlMap } from './read-yaml';
