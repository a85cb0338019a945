import type { User } from './user';

/** A user as a controller keeps it. Only an enabled Super user has its password here. */
interface KeptUser {
  readonly username: string;
  readonly password?: string;
}

/** The users of one replica group. */
export interface GroupUsers {
  readonly brokerName: string;
  readonly users: readonly KeptUser[];
}

export interface Login {
  readonly username: string;
  readonly password: string;
}

export const keptUser = ({ username, password, userType, userStatus }: User): KeptUser =>
  userType === 'Super' && userStatus === 'enable' ? { username, password } : { username };

/**
 * Returns the tables of the groups that are missing from a fetch. Their users must stay, because the other groups may
 * never have had them, and a group without a master needs its operator. But such a group cannot receive a revocation
 * either, so it loses every user that has changed at another group.
 */
export function carriedOver(previous: readonly GroupUsers[], fetched: readonly GroupUsers[]): GroupUsers[] {
  const current = new Map(fetched.map(({ brokerName, users }) => [brokerName, users]));
  const missing = previous.filter(({ brokerName }) => !current.has(brokerName));
  if (missing.length === 0) return [];
  const changed = new Set(
    previous.flatMap(({ brokerName, users: before }) => {
      const after = current.get(brokerName) ?? before;
      return [...namesNotIn(before, after), ...namesNotIn(after, before)];
    }),
  );
  return missing.map((table) => ({ ...table, users: table.users.filter(({ username }) => !changed.has(username)) }));
}

/** The names of the `users` that `others` lacks, or has with another password. */
function namesNotIn(users: readonly KeptUser[], others: readonly KeptUser[]): string[] {
  const passwords = new Map(others.map(({ username, password }) => [username, password]));
  return users
    .filter(({ username, password }) => !passwords.has(username) || passwords.get(username) !== password)
    .map(({ username }) => username);
}

/**
 * The Super users of a cluster. Where groups differ, the oldest counts: a new group creates the configured
 * administrator again.
 * @param tables oldest first
 */
export function superLogins(tables: readonly GroupUsers[]): Login[] {
  const oldestLast = tables.flatMap(({ users }) => users).reverse();
  const passwords = new Map(oldestLast.map(({ username, password }) => [username, password]));
  return [...passwords].flatMap(([username, password]) => (password === undefined ? [] : [{ username, password }]));
}
