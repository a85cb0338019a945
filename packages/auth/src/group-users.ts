import type { ControlledGroup } from './cluster-scope';
import type { Account } from './directory';

/** So many masters of a cluster are asked at once, and further ones only if none of them responds. */
export const MAX_MASTERS = 8;
/** How long the users of a replaced master are kept: enough for another periodic fetch. */
const FORMER_MS = 13_000;
/** The maximum age of an unreachable group's users. Sessions are checked every 10 s, and a revocation may take 30 s. */
const MAX_AGE_MS = 18_000;

/** The users of one replica group. Times are monotonic. */
export interface GroupUsers {
  readonly brokerName: string;
  /** The master that they came from. */
  readonly address: string;
  readonly accounts: ReadonlyMap<string, Account>;
  /** When the fetch began. */
  readonly askedMs: number;
  /** How long it took to build the accounts. */
  readonly loadMs: number;
  /** Finite once the table may be missing revocations. */
  readonly expiresMs: number;
}

/** The outcome of a fetch from one cluster. */
interface Fetch {
  readonly previous: readonly GroupUsers[];
  /** Of the masters that responded. */
  readonly fetched: readonly GroupUsers[];
  readonly groups: readonly ControlledGroup[];
  readonly askedMs: number;
}

/** Decides what happens to the groups that a fetch has missed. @returns the cluster's tables, in the order of lookup */
export type Retention = (fetch: Fetch) => readonly GroupUsers[];

/**
 * The rule of name servers and proxies. A missed group's users expire if they can have been revoked meanwhile: at
 * another group, or at a new master. While the whole cluster is unreachable they are kept, because an outage would
 * otherwise also lock out the consumers that read from slaves.
 */
export const expireMissed: Retention = (fetch) => {
  const { fetched, groups, askedMs } = fetch;
  const missed = missedBy(fetch).map((table) => {
    const master = groups.find(({ brokerName }) => brokerName === table.brokerName)?.masterAddress ?? table.address;
    const ifReplaced = master === table.address ? Infinity : askedMs + FORMER_MS;
    const ifOthersRespond = fetched.length === 0 ? Infinity : table.askedMs + MAX_AGE_MS;
    return { ...table, expiresMs: Math.min(table.expiresMs, ifReplaced, ifOthersRespond) };
  });
  return [...fetched, ...missed.filter(({ expiresMs }) => expiresMs > askedMs)];
};

/**
 * The rule of controllers. A missed group's users must stay, because the other groups may never have had them, and a
 * group without a master needs its operator. But such a group cannot receive a revocation either, so it loses every
 * user that has changed at another group. Where groups differ, the oldest counts: a new group creates the configured
 * administrator again.
 */
export const keepMissed: Retention = (fetch) => {
  const { previous, fetched, groups } = fetch;
  if (fetched.length === 0) return previous;
  const changed = new Set(
    previous.flatMap((before) => {
      const after = fetched.find(({ brokerName }) => brokerName === before.brokerName) ?? before;
      return [...namesNotIn(before, after), ...namesNotIn(after, before)];
    }),
  );
  const carried = missedBy(fetch).map((table) => ({
    ...table,
    accounts: new Map([...table.accounts].filter(([username]) => !changed.has(username))),
  }));
  return groups.flatMap(({ brokerName }, position) => {
    // A later group is not asked regularly, so its table would never be brought up to date.
    const known = position < MAX_MASTERS ? [...fetched, ...carried] : fetched;
    return known.filter((table) => table.brokerName === brokerName);
  });
};

const missedBy = ({ previous, fetched }: Fetch): GroupUsers[] =>
  previous.filter((table) => !fetched.some(({ brokerName }) => brokerName === table.brokerName));

/** The names of the users of `table` that `other` lacks, or has with another password. */
function namesNotIn(table: GroupUsers, other: GroupUsers): string[] {
  return [...table.accounts]
    .filter(([username, { user }]) => other.accounts.get(username)?.user.password !== user.password)
    .map(([username]) => username);
}
