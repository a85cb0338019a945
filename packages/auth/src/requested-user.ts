import { AuthError } from './errors';
import { readUserInfo, type UserInfo } from './user';

/** The credentials with which the nodes of a cluster sign. */
export interface NodeCredentials {
  readonly accessKey: string;
  readonly secretKey: string;
}

// These rules are not in `user.ts`, which also reads the stored users.

/** @throws AuthError BAD_USER, also for a password of white space, which would change nothing */
export function readRequestedInfo(json: unknown): UserInfo {
  const info = readUserInfo(json);
  const { password } = (json ?? {}) as { password?: unknown };
  if (password && info.password === undefined) {
    throw new AuthError('BAD_USER', 'expected a password, found only white space');
  }
  return info;
}

/** @throws AuthError BAD_USER for a name that would be confused with another, or whose password would never count */
export function checkNewUser(username: string, { password }: UserInfo, nodes: NodeCredentials | undefined): void {
  if (username !== username.trim()) {
    throw new AuthError('BAD_USER', `the user name "${username}" begins or ends with white space: remove it`);
  }
  if (username === '*') throw new AuthError('BAD_USER', 'the name * stands for every user in quotas: choose another');
  // RocketMQ keeps the cluster credentials as a user, so its exports have them.
  if (username === nodes?.accessKey && password !== nodes.secretKey) {
    throw new AuthError(
      'BAD_USER',
      `${username} is the user of innerClientAuthenticationCredentials: choose another name`,
    );
  }
}
