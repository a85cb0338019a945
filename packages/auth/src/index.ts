export { AccessInterceptor, type AccessInterceptorOptions, type Principal } from './access-interceptor';
export { Directory, type AccountStore, type Account } from './directory';
export { controllerAccess, nameServerAccess, type ServerAccess, type ServerAccessKeys } from './server-access';
export { userRequests } from './user-requests';
export { PlainAcl } from './plain-acl';
export { readAuthSettings, type AuthSettings } from './settings';
export { AuthError, type AuthErrorCode } from './errors';
export type { ControlledGroup, GuardedNameServer } from './cluster-scope';
export type { GuardedController } from './controller-users';
