/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export type { Publishers } from './access-interceptor';
export { aclDirectory, hasAclFiles, readAclFiles } from './acl-files';
export { actionNames } from './action';
export { trustedAddresses } from './addresses';
export { brokerUsers } from './broker-users';
export { ClusterUsers } from './cluster-users';
export { accountJson, findAlternative, noUsersRemark, readAccount, type Accounts } from './directory';
export { examplePolicies, exampleRequest } from './example-request';
export { NodeAccess } from './node-access';
export { readAuthSettings, type AuthKeys } from './settings';
export { lmqNamesOf } from './lmq-names';
export { Audit } from './audit';
export { nodeSigner } from './node-signer';
export { checkListedAccount } from './check-listed-account';
