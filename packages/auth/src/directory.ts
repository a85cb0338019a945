import { unshared } from '@batonmq/host/internals';
import { merged, NO_POLICIES, without, type Policies, type PolicyType } from './acl';
import { policiesJson, readPolicies } from './acl-json';
import { AuthError } from './errors';
import type { Resource } from './resource';
import { AclIndex } from './acl-index';
import { newUser, readUserInfo, type User, type UserInfo } from './user';

/** A user with the data needed to authenticate and authorize requests. */
export interface Account {
  readonly user: User;
  /** The password's bytes. */
  readonly secret: Buffer;
  readonly policies: Policies;
  readonly acl: AclIndex;
  /** A Super user whose policies still decide what it may send and consume: an ACL 1.0 admin with named rules. */
  readonly isLimitedAdmin?: boolean;
  /** It has the cluster credentials, so it is believed when it names the user for whom it forwards a change. */
  readonly isNode?: boolean;
  /** Another account of the same name, which is tried if a signature does not match this one. */
  readonly alternative?: Account | undefined;
  /** The cluster that it was fetched from. Undefined for an account of the node itself. */
  readonly cluster?: string;
}

/** Looks up accounts by user name (access key). */
export interface Accounts {
  account(username: string): Account | undefined;
  /** Reloads users from a remote source. Returns undefined if there is nothing to reload. */
  refresh?(): Promise<void> | undefined;
  /**
   * Why this source does not have its users yet; undefined once it has them. Until then, a signature that matches no
   * account may still be valid. Clients that are not authenticated read the text, so it must name nothing.
   */
  whyNoUsers?(): string | undefined;
}

/**
 * The temporary error for a signature that matches none of `accounts`. It is the same for every signature, so it
 * reveals no user name.
 * @returns undefined if the users are known, and the signature is therefore wrong
 */
export function noUsersRemark(accounts: Accounts): string | undefined {
  const reason = accounts.whyNoUsers?.();
  if (reason === undefined) return undefined;
  return `service not available now: this server does not have the users yet, because ${reason}; until then, only its cluster credentials (innerClientAuthenticationCredentials) work, and this signature does not match them`;
}

/** Combines account sources. The first source that has the user wins. */
export function accountsOf(...sources: readonly Accounts[]): Accounts {
  return {
    account: (username) => {
      for (const source of sources) {
        const account = source.account(username);
        if (account !== undefined) return account;
      }
      return undefined;
    },
    refresh: () => {
      const waits = sources.map((source) => source.refresh?.()).filter((wait) => wait !== undefined);
      return waits.length === 0 ? undefined : Promise.all(waits).then(() => undefined);
    },
    whyNoUsers: () => sources.map((source) => source.whyNoUsers?.()).find((reason) => reason !== undefined),
  };
}

/** Bounds the memory that clients with user management permission can consume. */
const MAX_USERS = 10_000;
const MAX_ENTRIES = 10_000;

/** Builds an account and indexes its policies. */
export function accountOf(user: User, policies: Policies): Account {
  return { user, secret: unshared(Buffer.from(user.password)), policies, acl: new AclIndex(policies) };
}

/** Builds the account of an enabled Super user. */
export const superAccount = (username: string, password: string): Account =>
  accountOf({ username, password, userType: 'Super', userStatus: 'enable' }, NO_POLICIES);

/** Indexes accounts by name. Those of one name become alternatives, in their order. */
export function byName(accounts: readonly Account[]): ReadonlyMap<string, Account> {
  const index = new Map<string, Account>();
  for (const account of [...accounts].reverse()) {
    const { username } = account.user;
    index.set(username, { ...account, alternative: index.get(username) });
  }
  return index;
}

/** Returns the first of an account and its alternatives that passes `test`. */
export function findAlternative(account: Account | undefined, test: (one: Account) => boolean): Account | undefined {
  return account === undefined || test(account) ? account : findAlternative(account.alternative, test);
}

/** Serializes an account for {@link readAccount}. Contains the plain-text password. */
export const accountJson = ({ user, policies }: Account): object => ({ ...user, policies: policiesJson(policies) });

/** @throws AuthError BAD_USER, BAD_POLICY */
export function readAccount(json: unknown): Account {
  const one = json as Record<string, unknown>;
  const user = newUser(String(one['username'] ?? ''), readUserInfo(one));
  const hasPolicies = Array.isArray(one['policies']) && one['policies'].length > 0;
  return accountOf(user, hasPolicies ? readPolicies(one) : NO_POLICIES);
}

/** Where a directory keeps its accounts, by user name. */
export interface AccountStore {
  readonly size: number;
  keys(): Iterable<string>;
  get(username: string): Account | undefined;
  set(username: string, account: Account): unknown;
  delete(username: string): unknown;
}

/**
 * The table of users and policies: up to 10,000 users with 10,000 entries each.
 * @source AuthenticationMetadataManagerImpl, AuthorizationMetadataManagerImpl
 */
export class Directory implements Accounts {
  constructor(private accounts: AccountStore = new Map<string, Account>()) {}

  /** Number of users. */
  get size(): number {
    return this.accounts.size;
  }

  /** The user's account; undefined for an unknown user. */
  account(username: string): Account | undefined {
    return this.accounts.get(username);
  }

  /** Returns the accounts whose name contains `filter`, sorted by name. */
  list(filter = ''): Account[] {
    const names = [...this.accounts.keys()].filter((name) => name.includes(filter)).sort();
    return names.map((name) => this.accounts.get(name) as Account);
  }

  /**
   * Creates a user. Succeeds without effect if an identical user exists: tools send the request to every replica, and
   * the first request has already been replicated.
   * @throws AuthError USER_EXISTS, BAD_USER, TOO_MANY
   */
  createUser(username: string, info: UserInfo): void {
    const known = this.accounts.get(username);
    if (known !== undefined) {
      const wanted = newUser(username, info);
      if ((Object.keys(wanted) as (keyof User)[]).every((key) => wanted[key] === known.user[key])) {
        return this.put(known.user, known.policies);
      }
      throw new AuthError('USER_EXISTS', 'The user is existed');
    }
    if (this.accounts.size >= MAX_USERS) throw new AuthError('TOO_MANY', `there are ${MAX_USERS} users already`);
    this.put(newUser(username, info), NO_POLICIES);
  }

  /**
   * Updates the fields that are present in `info`.
   * @throws AuthError USER_NOT_FOUND
   */
  updateUser(username: string, info: UserInfo): void {
    const { user, policies } = this.existing(username);
    this.put({ ...user, ...info }, policies);
  }

  /** Deletes a user and its policies. Ignores an unknown user. */
  deleteUser(username: string): void {
    this.accounts.delete(username);
  }

  /**
   * Adds entries, replacing existing entries for the same resource.
   * @throws AuthError USER_NOT_FOUND, TOO_MANY
   */
  addPolicies(username: string, more: Policies): void {
    const { user, policies } = this.existing(username);
    const all = merged(policies, more);
    if (all.Custom.length + all.Default.length > MAX_ENTRIES) {
      throw new AuthError('TOO_MANY', `a user has ${MAX_ENTRIES} policy entries at most`);
    }
    this.put(user, all);
  }

  /**
   * Deletes the entry for `resource` if it exists, or all of the user's entries if `resource` is omitted.
   * @throws AuthError USER_NOT_FOUND
   */
  deletePolicies(username: string, type: PolicyType, resource?: Resource): void {
    const { user, policies } = this.existing(username);
    this.put(user, resource === undefined ? NO_POLICIES : without(policies, type, resource));
  }

  /** Imports accounts. Existing users are not overwritten. */
  adopt(accounts: Iterable<Account>): void {
    for (const { user, policies } of accounts) if (this.account(user.username) === undefined) this.put(user, policies);
  }

  /** Serializes the table for `load`. Contains plain-text passwords. */
  toJson(): object {
    return { users: this.list().map(accountJson) };
  }

  /**
   * Replaces the whole table with one in memory.
   * @throws AuthError BAD_USER, BAD_POLICY
   */
  load(json: unknown): void {
    const accounts = ((json as { users?: unknown[] } | undefined)?.users ?? []).map(readAccount);
    this.accounts = new Map(accounts.map((account) => [account.user.username, account]));
  }

  private put(user: User, policies: Policies): void {
    this.accounts.set(user.username, accountOf(user, policies));
  }

  private existing(username: string): Account {
    const account = this.accounts.get(username);
    if (account === undefined) throw new AuthError('USER_NOT_FOUND', 'The user is not exist');
    return account;
  }
}
