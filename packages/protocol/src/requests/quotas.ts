import { RequestCode, int64, optional, text } from '@batonmq/remoting';
import { jsonBody } from '../bodies/codecs';
import { userQuota } from '../bodies/quota';
import { list } from '../bodies/schemas';
import { defineRequest } from '../define-request';
import { readCluster } from '../permissions';

// The rate quotas of users. BatonMQ extensions.

const rate = optional(int64());

/** Changes the given rates of a user, and keeps the others. -1 removes a rate, so that the default applies again. */
export const UpdateQuota = defineRequest({
  code: RequestCode.UPDATE_QUOTA,
  header: { username: text(), sentMessages: rate, sentBytes: rate, readBytes: rate, changes: rate },
  servedBy: 'master',
  retry: 'never',
  permissions: 'super',
  audit: ({ username, ...details }) => ({ resource: `User:${username}`, details }),
});

export const DeleteQuota = defineRequest({
  code: RequestCode.DELETE_QUOTA,
  header: { username: text() },
  servedBy: 'master',
  retry: 'never',
  permissions: 'super',
  audit: ({ username }) => ({ resource: `User:${username}` }),
});

export const ListQuota = defineRequest({
  code: RequestCode.LIST_QUOTA,
  response: { body: jsonBody(list(userQuota)) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});
