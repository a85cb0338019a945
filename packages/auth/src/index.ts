export {
  AccessInterceptor,
  type AccessInterceptorOptions,
  type Principal,
  type Publishers,
  type TrustedAddresses,
} from './access-interceptor';
export { NodeAccess, type NodeAccessOptions } from './node-access';
export { BrokerUsers } from './broker-users';
export { AclFiles, readAclFiles } from './acl-files';
export {
  Directory,
  accountJson,
  accountOf,
  readAccount,
  type AccountStore,
  type Account,
  type Accounts,
} from './directory';
export { userRequests } from './user-requests';
export { PlainAcl } from './plain-acl';
export { readAuthSettings, type AuthKeys, type AuthSettings } from './settings';
export { examplePolicies, exampleRequest, type ExampleRequest } from './example-request';
export { trustedAddresses } from './addresses';
export { actionNames } from './action';
export { AuthError, type AuthErrorCode } from './errors';
export type { User, UserInfo, UserStatus, UserType } from './user';
export type { Policies, PolicyEntry, PolicyType } from './acl';
export type { Resource, ResourceType } from './resource';
