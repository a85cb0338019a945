import { AuthError } from './errors';

/** Super users bypass authorization. */
export type UserType = 'Super' | 'Normal';
/** A disabled user fails authentication. */
export type UserStatus = 'enable' | 'disable';

/**
 * A user that can sign requests. As in RocketMQ, the password is stored in plain text: verifying an HMAC needs the
 * secret.
 */
export interface User {
  readonly username: string;
  readonly password: string;
  /** Normal users are limited by their policies. */
  readonly userType: UserType;
  readonly userStatus: UserStatus;
}

/**
 * The user fields of a request. Omitted fields keep their value on update and get the default on creation.
 * @source UserInfo
 */
export interface UserInfo {
  readonly password?: string;
  readonly userType?: UserType;
  readonly userStatus?: UserStatus;
}

const MAX_NAME = 255;

/** @throws AuthError BAD_USER */
export function readUserInfo(json: unknown): UserInfo {
  const fields = (json ?? {}) as Readonly<Record<string, unknown>>;
  const password = fields['password'];
  const userType = word(fields, 'userType', ['Super', 'Normal']);
  const userStatus = word(fields, 'userStatus', ['enable', 'disable']);
  return {
    ...(typeof password === 'string' && password.trim() !== '' ? { password } : {}),
    ...(userType === undefined ? {} : { userType }),
    ...(userStatus === undefined ? {} : { userStatus }),
  };
}

/** Rejects unknown values. RocketMQ ignores them, which silently leaves the user Normal or enabled. */
function word<T extends string>(
  fields: Readonly<Record<string, unknown>>,
  name: string,
  words: readonly T[],
): T | undefined {
  const value = fields[name];
  if (value === undefined || value === null || value === '') return undefined;
  const found = words.find((one) => one.toLowerCase() === String(value).toLowerCase());
  if (found === undefined) {
    throw new AuthError('BAD_USER', `${name} is "${String(value)}", expected ${words.join(' or ')}`);
  }
  return found;
}

/** @throws AuthError BAD_USER */
export function newUser(username: string, info: UserInfo): User {
  if (username.trim() === '' || username.length > MAX_NAME) {
    throw new AuthError('BAD_USER', `a user name must have 1 to ${MAX_NAME} characters`);
  }
  if (info.password === undefined) throw new AuthError('BAD_USER', 'password can not be blank');
  return {
    username,
    password: info.password,
    userType: info.userType ?? 'Normal',
    userStatus: info.userStatus ?? 'enable',
  };
}
