import { RequestCode, optional, orElse, text } from '@batonmq/remoting';
import { jsonBody } from '../bodies/codecs';
import { aclInfo, groupConfig, topicConfig, userInfo, type AclInfo, type UserInfo } from '../bodies/metadata';
import { boolean, list, maybe, number, object, string, table, unknown } from '../bodies/schemas';
import { defineRequest } from '../define-request';
import { readCluster, updateCluster } from '../permissions';

// Users and their policies. Their changes have no `kind`, so that no quota or backlog delays a revocation.

const userChange = ({ username }: { username: string }, { userType, userStatus, password }: UserInfo) => ({
  resource: `User:${username}`,
  details: { userType, userStatus, setsPassword: Boolean(password) },
});

const aclChange = ({ subject }: { subject: string }, { policies }: AclInfo) => ({
  resource: subject,
  details: { policies },
});

export const AuthCreateUser = defineRequest({
  code: RequestCode.AUTH_CREATE_USER,
  header: { username: orElse(text(), '') },
  body: jsonBody(userInfo),
  servedBy: 'master',
  retry: 'never',
  permissions: [updateCluster],
  audit: userChange,
});

export const AuthUpdateUser = defineRequest({
  code: RequestCode.AUTH_UPDATE_USER,
  header: { username: orElse(text(), '') },
  body: jsonBody(userInfo),
  servedBy: 'master',
  retry: 'never',
  permissions: [updateCluster],
  audit: userChange,
});

export const AuthDeleteUser = defineRequest({
  code: RequestCode.AUTH_DELETE_USER,
  header: { username: orElse(text(), '') },
  servedBy: 'master',
  retry: 'never',
  permissions: [updateCluster],
  audit: ({ username }) => ({ resource: `User:${username}` }),
});

export const AuthGetUser = defineRequest({
  code: RequestCode.AUTH_GET_USER,
  header: { username: orElse(text(), '') },
  response: { body: jsonBody(maybe(userInfo)) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const AuthListUser = defineRequest({
  code: RequestCode.AUTH_LIST_USER,
  header: { filter: optional(text()) },
  response: { body: jsonBody(list(userInfo)) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const AuthCreateAcl = defineRequest({
  code: RequestCode.AUTH_CREATE_ACL,
  header: { subject: orElse(text(), '') },
  body: jsonBody(aclInfo),
  servedBy: 'master',
  retry: 'never',
  permissions: [updateCluster],
  audit: aclChange,
});

export const AuthUpdateAcl = defineRequest({
  code: RequestCode.AUTH_UPDATE_ACL,
  header: { subject: orElse(text(), '') },
  body: jsonBody(aclInfo),
  servedBy: 'master',
  retry: 'never',
  permissions: [updateCluster],
  audit: aclChange,
});

export const AuthDeleteAcl = defineRequest({
  code: RequestCode.AUTH_DELETE_ACL,
  header: { subject: orElse(text(), ''), resource: optional(text()), policyType: optional(text()) },
  servedBy: 'master',
  retry: 'never',
  permissions: [updateCluster],
  audit: ({ subject, ...details }) => ({ resource: subject, details }),
});

export const AuthGetAcl = defineRequest({
  code: RequestCode.AUTH_GET_ACL,
  header: { subject: orElse(text(), '') },
  response: { body: jsonBody(maybe(aclInfo)) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const AuthListAcl = defineRequest({
  code: RequestCode.AUTH_LIST_ACL,
  header: { subjectFilter: optional(text()), resourceFilter: optional(text()) },
  response: { body: jsonBody(list(aclInfo)) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const AuthGetTable = defineRequest({
  code: RequestCode.AUTH_GET_TABLE,
  response: { body: jsonBody(object({ users: unknown })) },
  servedBy: 'broker',
  retry: 'idempotent',
  // The response contains all passwords.
  permissions: 'super',
  nodesOnly: true,
});

/** BatonMQ extension, for previews: whether the sender may send the request with this code and header. */
export const CheckPermission = defineRequest({
  code: RequestCode.CHECK_PERMISSION,
  body: jsonBody(object({ code: number, header: table(string) })),
  response: { body: jsonBody(object({ isAllowed: boolean })) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: 'authenticated',
});

/** BatonMQ extension: the topics and groups on which the sender has Get. */
export const GetPermittedConfigs = defineRequest({
  code: RequestCode.GET_PERMITTED_CONFIGS,
  response: { body: jsonBody(object({ topics: list(topicConfig), groups: list(groupConfig) })) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: 'authenticated',
});
