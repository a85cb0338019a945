import type { Credentials } from '@batonmq/remoting';
import { AuthError } from './errors';

/**
 * RocketMQ's access control configuration keys, unparsed. Whitelists are comma-separated request codes; credentials are
 * JSON.
 */
export interface AuthKeys {
  /** Enables ACL 1.0, which reads accounts from plain_acl.yml. */
  readonly aclEnable?: boolean | undefined;
  readonly authenticationEnabled: boolean;
  readonly authorizationEnabled: boolean;
  readonly authenticationWhitelist?: string | undefined;
  readonly authorizationWhitelist?: string | undefined;
  readonly initAuthenticationUser?: string | undefined;
  readonly innerClientAuthenticationCredentials?: string | undefined;
  readonly innerClientAcceptedCredentials?: string | undefined;
  /** Also log granted requests. */
  readonly auditGrants?: boolean | undefined;
}

/** Validated access control settings; the result of `readAuthSettings`. */
export interface AuthSettings {
  /** Whether requests are checked at all. */
  readonly isOn: boolean;
  /** Whether the accounts and whitelists of `plain_acl.yml` apply. */
  readonly readsAclFiles: boolean;
  readonly authorizationEnabled: boolean;
  readonly authenticationWhitelist: ReadonlySet<number>;
  readonly authorizationWhitelist: ReadonlySet<number>;
  readonly auditGrants: boolean;
  /** Created as a Super user at startup, unless a user of that name exists. */
  readonly firstUser: { readonly username: string; readonly password: string } | undefined;
  /** Credentials for requests between nodes: used to sign, and accepted as a Super user. */
  readonly inner: Credentials | undefined;
  /** Accepted like `inner`, but not used to sign: the next or the previous credentials during a rotation. */
  readonly accepted: Credentials | undefined;
}

/**
 * Parses and validates the access control keys.
 * @throws AuthError BAD_SETTING for a malformed value, or authorization without authentication
 */
export function readAuthSettings(keys: AuthKeys): AuthSettings {
  const { authenticationEnabled, authorizationEnabled, aclEnable = false } = keys;
  if (authorizationEnabled && !authenticationEnabled && !aclEnable) {
    throw new AuthError('BAD_SETTING', 'authorizationEnabled is on and authenticationEnabled is not', {
      hint: 'any client could impersonate any user: set authenticationEnabled=true too',
    });
  }
  const first = readPair(keys, 'initAuthenticationUser', 'username', 'password');
  const inner = readPair(keys, 'innerClientAuthenticationCredentials', 'accessKey', 'secretKey');
  const accepted = readPair(keys, 'innerClientAcceptedCredentials', 'accessKey', 'secretKey');
  return {
    isOn: authenticationEnabled || aclEnable,
    readsAclFiles: aclEnable,
    authorizationEnabled: authorizationEnabled || aclEnable,
    authenticationWhitelist: readCodes(keys, 'authenticationWhitelist'),
    authorizationWhitelist: readCodes(keys, 'authorizationWhitelist'),
    auditGrants: keys.auditGrants ?? false,
    firstUser: first && { username: first[0], password: first[1] },
    inner: inner && { accessKey: inner[0], secretKey: inner[1] },
    accepted: accepted && { accessKey: accepted[0], secretKey: accepted[1] },
  };
}

function readCodes(keys: AuthKeys, key: 'authenticationWhitelist' | 'authorizationWhitelist'): ReadonlySet<number> {
  const words = (keys[key] ?? '').split(',').map((word) => word.trim());
  const codes = words.filter((word) => word !== '').map((word) => (/^\d+$/.test(word) ? Number(word) : NaN));
  if (codes.includes(NaN)) {
    throw new AuthError('BAD_SETTING', `${key} is "${keys[key]}", expected comma-separated request codes`);
  }
  return new Set(codes);
}

/** Errors never include the value, because it contains a secret. */
function readPair(
  keys: AuthKeys,
  key: 'initAuthenticationUser' | 'innerClientAuthenticationCredentials' | 'innerClientAcceptedCredentials',
  name: string,
  secret: string,
): [string, string] | undefined {
  const text = keys[key];
  if (text === undefined || text.trim() === '') return undefined;
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    json = undefined;
  }
  const fields = (json ?? {}) as Readonly<Record<string, unknown>>;
  const values = [fields[name], fields[secret]];
  if (values.some((value) => typeof value !== 'string' || value.trim() === '')) {
    throw new AuthError('BAD_SETTING', `${key} is not JSON like {"${name}":"...","${secret}":"..."}`);
  }
  return values as [string, string];
}
